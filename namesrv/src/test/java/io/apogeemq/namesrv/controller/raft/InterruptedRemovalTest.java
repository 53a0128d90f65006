package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** A member is removed. Until that is committed, the next leader may need its vote. */
@Live
class InterruptedRemovalTest extends RaftGroupFixture {
    private String first; // the leader at the start
    private String second;

    private void startGroupOf(int size) {
        choosePorts(size);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        first = leaderId();
        second = first.equals("n0") ? "n1" : "n0";
    }

    @Test
    void bothRestartWhenOnlyOneHasLoggedTheRemovalOfTheLeader() {
        startGroupOf(2);
        var logged =
                CompletableFuture.anyOf(
                        running.get(first).withhold((to, entry) -> beginsChange(entry)),
                        running.get(second).withhold((to, entry) -> beginsChange(entry)));
        askToRemove(first, logged::isDone);

        stopAll();
        peers.keySet().forEach(this::start);

        awaitOnly(second);
    }

    @Test
    void theLeavingMemberWaitsForALeaderThatRestarts() {
        startGroupOf(2);
        RaftNode leaving = running.get(second).node;
        running.get(first).lose(to -> false, to -> leaving.members().size() == 1);
        askToRemove(second, () -> leaving.members().size() == 1);

        stop(first);
        await().atMost(LONG).until(() -> leaving.division().getInfo().isCandidate());
        start(first);

        awaitOnly(first);
        await().atMost(LONG).until(leaving.ended()::isDone);
        assertFalse(leaving.ended().isCompletedExceptionally());
    }

    /** After a power cut of the leader it would have the longest log, and could not stand for election. */
    @Test
    @GateOnly
    void theLeavingMemberGetsNoRemovalThatTheLeaderHasNotFlushed() {
        startGroupOf(2);
        RaftNode leaving = running.get(second).node;
        RaftMember staying = running.get(first);
        // Ratis logs a change before it knows the new members.
        RaftLog log = staying.node.division().getRaftLog();
        staying.holdFlushesWhile(
                () ->
                        beginsChange(assertDoesNotThrow(() -> log.get(log.getNextIndex() - 1)))
                                || staying.node.members().size() == 1);
        askToRemove(second, () -> staying.node.members().size() == 1);

        await().during(Duration.ofSeconds(1))
                .atMost(LONG)
                .until(() -> leaving.members().size() == 2);

        staying.holdFlushesWhile(() -> false);
        awaitOnly(first);
    }

    @Test
    @GateOnly
    void threeOfFourElectWhenTheRemovalHasReachedNoneThatStays() {
        startGroupOf(4);
        RaftMember leader = running.get(first);
        var withheld = new AtomicInteger();
        leader.withhold(
                (to, entry) ->
                        beginsChange(entry)
                                && !to.equals(peers.get(second))
                                && withheld.incrementAndGet() > 0);
        askToRemove(second, () -> !leader.node.members().containsKey(second));
        // Each call is repeated, so the leaving member has had its turn after this many.
        await().atMost(LONG).until(() -> withheld.get() > 20 || !leader.node.isLeading());

        stop(first);

        commit("b");
        assertEquals(Set.of("a", "b"), confirmedState().groups().keySet());
    }

    private static boolean beginsChange(LogEntryProto entry) {
        return entry.getConfigurationEntry().getOldPeersCount() > 0;
    }

    /** Asks both, since the fault may leave no leader to wait for. */
    private void askToRemove(String id, Callable<Boolean> isFarEnough) {
        await().atMost(LONG)
                .until(
                        () -> {
                            running.values().forEach(it -> it.node.removeMember(id));
                            return isFarEnough.call();
                        });
    }

    private void awaitOnly(String id) {
        commit("b");
        RaftNode staying = running.get(id).node;
        await().atMost(LONG)
                .until(() -> staying.division().getRaftConf().getAllPeers().size() == 1);
        assertEquals(Set.of(id), staying.members().keySet());
        assertEquals(Set.of("a", "b"), confirmedState().groups().keySet());
    }
}
