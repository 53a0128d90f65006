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
    VOTE,
    APPEND,
    SNAPSHOT,
    START_ELECTION;

    /** Passes the request to this member's server and returns the response. */
    CompletableFuture<? extends MessageLite> serve(
            RaftServer server, Newcomer newcomer, byte[] request) throws IOException {
        return switch (this) {
            case VOTE ->
                    CompletableFuture.completedFuture(
                            server.requestVote(RequestVoteRequestProto.parseFrom(request)));
            case APPEND -> {
                var entries = AppendEntriesRequestProto.parseFrom(request);
                newcomer.onAppend(entries);
                yield server.appendEntriesAsync(entries);
            }
            case SNAPSHOT ->
                    CompletableFuture.completedFuture(
                            server.installSnapshot(InstallSnapshotRequestProto.parseFrom(request)));
            case START_ELECTION ->
                    CompletableFuture.completedFuture(
                            server.startLeaderElection(
                                    StartLeaderElectionRequestProto.parseFrom(request)));
        };
    }

    boolean isFromLeader() {
        return this != VOTE;
    }
}
