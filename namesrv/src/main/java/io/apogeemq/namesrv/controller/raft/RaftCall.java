package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;

/** The calls between members, by their names on the wire. */
enum RaftCall {
    VOTE {
        @Override
        CompletableFuture<? extends MessageLite> serve(
                RaftServer server, Newcomer newcomer, byte[] request) throws IOException {
            return CompletableFuture.completedFuture(
                    server.requestVote(RequestVoteRequestProto.parseFrom(request)));
        }
    },
    APPEND {
        @Override
        CompletableFuture<? extends MessageLite> serve(
                RaftServer server, Newcomer newcomer, byte[] request) throws IOException {
            var entries = AppendEntriesRequestProto.parseFrom(request);
            newcomer.onAppend(entries);
            return server.appendEntriesAsync(entries);
        }
    },
    SNAPSHOT {
        @Override
        CompletableFuture<? extends MessageLite> serve(
                RaftServer server, Newcomer newcomer, byte[] request) throws IOException {
            return CompletableFuture.completedFuture(
                    server.installSnapshot(InstallSnapshotRequestProto.parseFrom(request)));
        }
    },
    START_ELECTION {
        @Override
        CompletableFuture<? extends MessageLite> serve(
                RaftServer server, Newcomer newcomer, byte[] request) throws IOException {
            return CompletableFuture.completedFuture(
                    server.startLeaderElection(StartLeaderElectionRequestProto.parseFrom(request)));
        }
    };

    /** Passes the request to this member's server and returns the response. */
    abstract CompletableFuture<? extends MessageLite> serve(
            RaftServer server, Newcomer newcomer, byte[] request) throws IOException;

    boolean isFromLeader() {
        return this != VOTE;
    }
}
