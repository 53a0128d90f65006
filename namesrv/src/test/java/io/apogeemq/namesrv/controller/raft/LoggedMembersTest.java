package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower that knew other members than its log would count the wrong majority. */
@Live
class LoggedMembersTest extends RaftGroupFixture {
    private RaftMember follower;

    @BeforeEach
    void startOneOfThree() {
        choosePorts(3);
        start("n0");
        follower = running.get("n0");
    }

    @Test
    void aChangeHoldsThatComesWithATruncation() {
        hear(1, plain(1, 0));

        hear(2, plain(2, 0), members(2, 1, 2));

        assertEquals(Set.of("n0", "n1"), follower.node.members().keySet());
    }

    @Test
    void aChangeHoldsWhenAnEarlierCallComesLate() {
        hear(1, plain(1, 0), members(1, 1, 2));

        hear(1, plain(1, 0));

        assertEquals(2, follower.node.division().getRaftLog().getNextIndex());
        assertEquals(Set.of("n0", "n1"), follower.node.members().keySet());
    }

    @Test
    void aTruncatedChangeIsForgotten() {
        hear(1, plain(1, 0), members(1, 1, 2));

        hear(2, plain(1, 0), plain(2, 1));

        assertEquals(peers, follower.node.members());
    }

    @Test
    void itBeginsNoElectionBeforeItKnowsTheChange() {
        hear(1, plain(1, 0));
        follower.holdFlushesWhile(() -> true);
        var heard = CompletableFuture.runAsync(() -> hear(2, plain(2, 0), members(2, 1, 2)));
        var self = follower.node.division();
        await().atMost(LONG).until(() -> self.getRaftLog().getNextIndex() == 2);
        start("n2");
        var vote =
                RequestVoteRequestProto.newBuilder()
                        .setServerRequest(running.get("n2").from("n0"))
                        .setPreVote(true)
                        .setCandidateTerm(2)
                        .setCandidateLastEntry(TermIndex.valueOf(2, 1).toProto())
                        .build();
        var link = self.getRaftServer().getServerRpc();

        assertMentions(
                "has not finished", assertThrows(IOException.class, () -> link.requestVote(vote)));

        follower.holdFlushesWhile(() -> false);
        heard.join();
        assertEquals(Set.of("n0", "n1"), follower.node.members().keySet());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aChangeHoldsWhenASnapshotComesLate(long leaderTerm) {
        hear(2, members(1, 0, 3), plain(1, 1), members(2, 2, 2));
        var included = TermIndex.valueOf(1, 1).toProto();
        follower.hear(
                "n1",
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(2)
                        .setPreviousLog(included)
                        .setLeaderCommit(1));
        var snapshot =
                InstallSnapshotRequestProto.newBuilder()
                        .setLeaderTerm(leaderTerm)
                        .setLastRaftConfigurationLogEntryProto(members(1, 0, 3));
        snapshot.getSnapshotChunkBuilder().setTermIndex(included).setDone(true);

        follower.hear("n1", snapshot);

        assertEquals(Set.of("n0", "n1"), follower.node.members().keySet());
    }

    private void hear(long term, LogEntryProto... entries) {
        follower.hear(
                "n1",
                AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(term)
                        .setLeaderCommit(-1)
                        .addAllEntries(List.of(entries)));
    }

    private static LogEntryProto plain(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private LogEntryProto members(long term, long index, int count) {
        var members = RaftConfigurationProto.newBuilder();
        Roster.peers(peers).stream()
                .limit(count)
                .forEach(it -> members.addPeers(it.getRaftPeerProto()));
        return plain(term, index).toBuilder().setConfigurationEntry(members).build();
    }
}
