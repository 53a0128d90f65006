package io.apogeemq.namesrv.controller.raft;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The disks or the calls of some members are slow. */
@Live
class RaftSlownessTest extends RaftGroupFixture {
    @BeforeEach
    void found() {
        startThree();
    }

    @Test
    void aLeaderWhoseDiskHangsIsReplacedAndFollowsLater() {
        String id = leaderId();
        RaftMember sick = running.get(id);
        sick.delayFlushes(Long.MAX_VALUE);

        commit("b");

        await().atMost(LONG).until(() -> !sick.node.leaderId().equals(Optional.of(id)));
        assertFalse(sick.node.isLeading());
        commit("c");
        sick.delayFlushes(0);
        awaitAgreement();
    }

    @Test
    @GateOnly
    void aFollowerWhoseDiskHangsDisturbsNobody() {
        running.get(leaderId().equals("n0") ? "n1" : "n0").delayFlushes(Long.MAX_VALUE);

        awaitSteadyTerm(Duration.ofSeconds(5));
    }

    @Test
    @GateOnly
    void theLeaderStaysIfAllDisksAreSlow() throws Exception {
        awaitSteadyTerm(Duration.ofSeconds(2));
        RaftMember leader = leader();
        long term = leader.node.term();
        running.values().forEach(it -> it.delayFlushes(2_500));
        leader.delayFlushes(3_000);

        for (String name : List.of("b", "c")) {
            var answer = leader.node.submit(new ApplyBrokerId("c", name, 1, "code"));
            leader.node.confirmedState().get();
            assertFalse(answer.isDone(), "a lease does not wait for a flush");
            assertTrue(answer.get(LONG.toSeconds(), TimeUnit.SECONDS).isSuccess());
        }

        assertEquals(term, leader.node.term());
    }

    @Test
    @GateOnly
    void aSlowLeaderHandsOverAndStillCounts() {
        String id = leaderId();
        RaftMember slow = running.get(id);
        slow.delayCalls(() -> 200);

        await().atMost(LONG)
                .until(
                        () -> {
                            slow.node.handOver();
                            return !leaderId().equals(id);
                        });

        awaitAgreement();
        running.values().forEach(it -> it.delayCalls(() -> 200)); // it is part of every call now
        stop(leaderId());
        awaitSteadyTerm(Duration.ofSeconds(3));
    }

    @ParameterizedTest
    @CsvSource({"500,2000,0", "2000,2000,0", "0,0,2000", "500,1500,1000"})
    @GateOnly
    void twoSlowMembersFindASteadyLeader(long minCall, long maxCall, long flush) {
        System.out.println("seed=" + TestSeed.get());
        var random = new Random(TestSeed.get());
        String first = leaderId();
        for (RaftMember member : running.values()) {
            member.delayCalls(() -> random.nextLong(minCall, maxCall + 1));
            member.delayFlushes(flush);
        }

        stop(first);

        leaderId();
        awaitSteadyTerm(Duration.ofSeconds(15));
    }

    /** Waits until one leader has decided and proved its lead for this long. */
    private void awaitSteadyTerm(Duration time) {
        await().atMost(LONG)
                .ignoreException(ExecutionException.class)
                .untilAsserted(
                        () -> {
                            RaftNode node = leader().node;
                            long term = node.term();
                            long end = System.nanoTime() + time.toNanos();
                            while (System.nanoTime() - end < 0) {
                                node.submit(new ApplyBrokerId("c", "a", 1, "code")).get();
                                node.confirmedState().get();
                            }
                            assertEquals(term, node.term());
                        });
    }
}
