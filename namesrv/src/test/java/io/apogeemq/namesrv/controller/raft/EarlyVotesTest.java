package io.apogeemq.namesrv.controller.raft;

import static io.apogeemq.namesrv.controller.raft.RaftConfig.Start.JOIN;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member votes while it is being added. */
@Live
class EarlyVotesTest extends RaftGroupFixture {
    /** Leaves n1 with the log of n0, which has not heard of that. */
    @BeforeEach
    void beginToJoin() throws IOException {
        choosePorts(1);
        start("n0");
        commit("a");
        peers.put("n1", "127.0.0.1:" + TestPorts.next());
        start("n1", JOIN);
        RaftServer.Division leader = leader().node.division();
        joiner().getRaftServer()
                .appendEntries(
                        AppendEntriesRequestProto.newBuilder()
                                .setServerRequest(running.get("n1").from("n0"))
                                .setLeaderTerm(leader.getInfo().getCurrentTerm())
                                .setInitializing(true)
                                .addEntries(leader.getRaftLog().get(0))
                                .build());
    }

    @Test
    void itFollowsTheWinnerAfterItsVoteForTheLoser() throws IOException {
        stop("n0");
        start("n0", JOIN);
        assertTrue(votesFor("loser", leader().node.term()));

        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .untilAsserted(() -> leader().node.setMembers(peers).get());

        commit("b");
        awaitAgreement();
    }

    @Test
    void itsVoteIsOnDisk() throws IOException {
        assertTrue(votesFor("first", 9));

        stop("n1");
        start("n1", JOIN);

        assertEquals(
                RaftStorageMetadata.valueOf(9, RaftPeerId.valueOf("first")),
                joiner().getRaftLog().loadMetadata());
        assertFalse(votesFor("second", 9));
    }

    private boolean votesFor(String candidate, long term) throws IOException {
        var vote =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(running.get("n1").from(candidate))
                        .setCandidateTerm(term)
                        .setCandidateLastEntry(TermIndex.valueOf(term - 1, 99).toProto());
        return new EarlyVotes(this::joiner).answer(vote.build()).getServerReply().getSuccess();
    }

    private RaftServer.Division joiner() {
        return running.get("n1").node.division();
    }
}
