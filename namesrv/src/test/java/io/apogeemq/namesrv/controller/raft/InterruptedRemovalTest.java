package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One of two members is removed. Until that is committed, no leader can be elected without it. */
@Live
class InterruptedRemovalTest extends RaftGroupFixture {
    private String first; // the leader at the start
    private String second;

    @BeforeEach
    void startTwo() {
        choosePorts(2);
        peers.keySet().forEach(this::start);
        commit("a");
        awaitVoters();
        first = leaderId();
        second = first.equals("n0") ? "n1" : "n0";
    }

    @Test
    void bothRestartWhenOnlyOneHasLoggedTheRemovalOfTheLeader() {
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
        RaftNode leaving = running.get(second).node;
        RaftMember staying = running.get(first);
        staying.holdFlushesWhile(() -> staying.node.members().size() == 1);
        askToRemove(second, () -> staying.node.members().size() == 1);

        await().during(Duration.ofSeconds(1))
                .atMost(LONG)
                .until(() -> leaving.members().size() == 2);

        staying.holdFlushesWhile(() -> false);
        awaitOnly(first);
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
