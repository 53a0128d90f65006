package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.remoting.client.Response;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

/** A member finishes one call before it judges the next. */
@Live
class CallTurnsTest extends RaftGroupFixture {
    private static final String LEADER = "n1";
    private static final String RIVAL = "n2";

    private RaftMember member;

    /** Leaves a member that has data, and hears only the test. */
    private void leaveOneOfThree() {
        startThree();
        awaitAgreement();
        member = running.get("n0");
        member.mute(true);
        List.of(LEADER, RIVAL).forEach(this::stop);
        await().atMost(LONG).until(() -> !member.node.division().getInfo().isLeader());
    }

    @Test
    void nobodyAcknowledgesAnEntryAndVotesForACandidateWithoutIt() throws IOException {
        leaveOneOfThree();
        for (int round = 0; round < 100; round++) {
            long term = member.node.term() + 1;
            var append = nextEntry(term);
            var vote = vote(term + 1);
            member.hear(LEADER, append.clone().clearEntries());

            var appended = member.deliver(RaftCall.APPEND, append);
            var voted = member.deliver(RaftCall.VOTE, vote);

            boolean isAcknowledged = isAcknowledged(appended.join());
            assertFalse(isGranted(voted.join()) && isAcknowledged, "round " + round);
        }
    }

    @Test
    void onlyTheHeartbeatsOfTheTermPassAFlush() throws IOException {
        leaveOneOfThree();
        long term = member.node.term() + 1;
        var append = nextEntry(term);
        member.holdFlushesWhile(() -> true);
        CompletableFuture<Response> appended = member.deliver(RaftCall.APPEND, append);
        await().atMost(LONG).until(() -> lastEntry().getTerm() == term);
        var heartbeat = append.clone().clearEntries();
        var snapshot =
                InstallSnapshotRequestProto.newBuilder()
                        .setServerRequest(member.from(LEADER))
                        .setLeaderTerm(term);
        var handOver =
                StartLeaderElectionRequestProto.newBuilder()
                        .setServerRequest(member.from(LEADER))
                        .setLeaderLastEntry(lastEntry().toProto());

        assertTrue(isAcknowledged(member.hear(LEADER, heartbeat)));
        for (var overlapping :
                List.of(
                        member.deliver(RaftCall.VOTE, vote(term + 1)),
                        member.deliver(RaftCall.APPEND, append),
                        member.deliver(RaftCall.APPEND, heartbeat.setLeaderTerm(term + 1)),
                        member.deliver(RaftCall.SNAPSHOT, snapshot),
                        member.deliver(RaftCall.START_ELECTION, handOver))) {
            assertEquals(
                    "this controller has not finished an earlier call",
                    overlapping.join().remark());
        }

        member.holdFlushesWhile(() -> false);
        assertTrue(isAcknowledged(appended.join()));
        assertTrue(isGranted(member.deliver(RaftCall.VOTE, vote(term + 1)).join()));
    }

    /** A hand-over has only one round of votes, which comes while the others flush the leader's last entry. */
    @Test
    void aCandidateAsksABusyMemberAgain() throws IOException {
        leaveOneOfThree();
        start(RIVAL);
        long term = member.node.term() + 10;
        member.holdFlushesWhile(() -> true);
        var appended = member.deliver(RaftCall.APPEND, nextEntry(term));
        await().atMost(LONG).until(() -> lastEntry().getTerm() == term);
        RaftMember rival = running.get(RIVAL);
        var vote = vote(term + 1).build();
        var asked = new AtomicInteger();
        rival.carryCallsBy(
                (to, request, send) -> {
                    if (Arrays.equals(request.bodyBytes(), vote.toByteArray())
                            && asked.incrementAndGet() == 2) {
                        member.holdFlushesWhile(() -> false);
                        appended.join();
                    }
                    send.run();
                });

        var reply = rival.node.division().getRaftServer().getServerRpc().requestVote(vote);

        assertTrue(reply.getServerReply().getSuccess());
    }

    @Test
    void aHandOverSucceedsWhileAllFlush() {
        startThree();
        running.values().forEach(it -> it.delayFlushes(100));
        String first = leaderId();
        RaftNode node = running.get(first).node;

        await().atMost(LONG)
                .until(
                        () -> {
                            node.submit(new ApplyBrokerId("c", "b", 1, "code"));
                            node.handOver();
                            return !leaderId().equals(first);
                        });

        commit("c");
        awaitAgreement();
    }

    private TermIndex lastEntry() {
        return member.node.division().getRaftLog().getLastEntryTermIndex();
    }

    private AppendEntriesRequestProto.Builder nextEntry(long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(member.from(LEADER))
                .setLeaderTerm(term)
                .setLeaderCommit(-1)
                .setPreviousLog(lastEntry().toProto())
                .addEntries(
                        LogEntryProto.newBuilder()
                                .setTerm(term)
                                .setIndex(lastEntry().getIndex() + 1)
                                .setMetadataEntry(MetadataProto.getDefaultInstance()));
    }

    /** Of a candidate whose log is like the member's is now. */
    private RequestVoteRequestProto.Builder vote(long term) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(member.from(RIVAL))
                .setCandidateTerm(term)
                .setCandidateLastEntry(lastEntry().toProto());
    }

    private static boolean isAcknowledged(Response response) throws IOException {
        return response.isSuccess()
                && AppendEntriesReplyProto.parseFrom(response.body()).getServerReply().getSuccess();
    }

    private static boolean isGranted(Response response) throws IOException {
        return response.isSuccess()
                && RequestVoteReplyProto.parseFrom(response.body()).getServerReply().getSuccess();
    }
}
