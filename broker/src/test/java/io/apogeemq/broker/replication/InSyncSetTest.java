package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.remoting.protocol.controller.ElectionReason;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreFixture;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which replicas a master waits for. */
class InSyncSetTest {
    private static final Duration MAX_LAG = Duration.ofSeconds(2);

    @TempDir private Path root;

    private final ManualClock clock = new ManualClock(0);
    private MessageStore store;
    private boolean hasLease = true;

    @BeforeEach
    void open() {
        store = StoreFixture.open(StoreFixture.config(root));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void aReplicaJoinsWhenItHasCaughtUp() {
        InSyncSet set = configured(1, false);
        long end = append();
        InSyncSet.Replica replica = set.add(1, "a", 0);

        replica.reported(0);
        assertEquals(0, set.size());
        assertFalse(set.have(end));

        replica.reported(end);
        assertEquals(1, set.size());
        assertTrue(set.have(end));
    }

    @Test
    void aCopyJoinsWhenItsGapStopsShrinking() {
        InSyncSet set = configured(1, false);
        long end = append();
        InSyncSet.Replica copy = set.add(1, "a", end - CopyPace.FAR_BYTES - 1);

        for (int messages : new int[] {100, 10, 1}) {
            long reached = end;
            for (int i = 0; i < messages; i++) {
                end = append();
            }
            copy.reported(reached);
            assertEquals(0, set.size());
            assertEquals(end, store.confirmed().value());
        }
        append();
        copy.reported(end);

        assertEquals(1, set.size());
    }

    @Test
    void aReplicaLeavesWhenItIsBehindForTooLong() {
        InSyncSet set = configured(1, false);
        InSyncSet.Replica replica = joined(set, 1);
        long end = append();
        assertTrue(store.confirmed().value() < end);

        clock.advance(MAX_LAG.minusMillis(1));
        set.expire();
        assertEquals(1, set.size());
        assertEquals(
                new HaStatus.Replica("replica-1", 0, end, 1999, true, 0),
                set.status().replicas().get(0));

        clock.advance(Duration.ofMillis(1));
        set.expire();
        assertEquals(0, set.size());
        assertEquals(end, store.confirmed().value());
        assertFalse(set.have(end));
        assertFalse(replica.isInSync());
    }

    @Test
    void theSlowestReplicaConfirms() {
        InSyncSet set = configured(1, false);
        InSyncSet.Replica fast = joined(set, 1);
        InSyncSet.Replica slow = joined(set, 2);
        long first = append();
        long second = append();

        fast.reported(second);
        slow.reported(first);
        assertEquals(first, store.confirmed().value());

        slow.reported(second);
        assertEquals(second, store.confirmed().value());
    }

    @Test
    void aClosedConnectionEndsTheWait() {
        InSyncSet set = configured(1, false);
        InSyncSet.Replica replica = joined(set, 1);
        long end = append();

        set.remove(replica, "closed");

        assertEquals(end, store.confirmed().value());
        assertFalse(set.have(end));
    }

    @Test
    void aReplicaThatConnectsAgainCountsOnlyWhenItReports() {
        InSyncSet set = configured(2, false);
        InSyncSet.Replica old = joined(set, 1);
        assertTrue(set.shortage().isEmpty());

        InSyncSet.Replica again = set.add(1, "a", 0);
        set.remove(old, "replaced");
        assertTrue(set.shortage().isPresent());

        set.remove(again, "closed");
        assertTrue(set.shortage().isPresent());
        assertFalse(set.areAwaited());
    }

    @Test
    void theMembersInSyncSufficeIfThatIsAllowed() {
        InSyncSet set = configured(1, true);
        assertTrue(set.have(append()));

        joined(set, 1);
        assertFalse(set.have(append()));
    }

    @Test
    void anElectedMasterWaitsForLostMembersUntilTheControllerAgrees() {
        InSyncSet set = elected(Set.of(2L));
        clock.advance(Duration.ofMinutes(1)); // a slow takeover
        set.open();
        long before = store.confirmed().value();
        long end = append();
        assertEquals(before, store.confirmed().value());
        assertFalse(set.have(end));
        assertTrue(set.mayDiscard(end));
        assertEquals(Set.of(2L), set.propose()); // it may come back

        clock.advance(ReplicationConfig.SILENCE);
        assertEquals(Set.of(), set.propose());
        assertFalse(set.have(end));

        set.grant(Set.of());
        assertEquals(end, store.confirmed().value());
        assertTrue(set.have(end));
    }

    @Test
    void anElectedMasterAloneNeedsItsLease() {
        InSyncSet set = elected(Set.of());
        InSyncSet.Replica replica = joined(set, 1);
        set.add(1, "a", 0); // has connected again, and never reports
        set.remove(replica, "replaced");
        long end = append();

        assertTrue(set.have(end));
        assertFalse(set.mayDiscard(end));
        hasLease = false;
        assertTrue(set.mayDiscard(end));
        assertFalse(set.have(end));
        assertTrue(set.shortage().isPresent());
    }

    @Test
    void aReplicaCanLeadOnlyWithAllThatWasAcknowledged() {
        InSyncSet set = elected(Set.of());
        long first = append();
        InSyncSet.Replica replica = set.add(1, "a", 0);
        replica.reported(0);
        long second = append(); // acknowledged by the master alone

        replica.reported(first);
        assertEquals(1, set.size());
        assertEquals(Set.of(), set.propose());

        replica.reported(second);
        assertEquals(Set.of(1L), set.propose());
    }

    @Test
    void aReplicaThatIsAlwaysAFewReportsBehindStays() {
        InSyncSet set = configured(1, false);
        InSyncSet.Replica replica = joined(set, 1);
        Deque<Long> underWay = new ArrayDeque<>(List.of(append(), append(), append()));

        for (int i = 0; i < 50; i++) {
            clock.advance(MAX_LAG.dividedBy(20));
            underWay.add(append());
            replica.reported(underWay.remove());
            set.expire();

            assertTrue(replica.isInSync());
        }
    }

    @Test
    void belowTheMinimumTheLastMemberStaysEligibleUntilAnotherJoins() {
        InSyncSet set =
                set(
                        2,
                        false,
                        new Leadership(
                                1,
                                ElectionReason.FIRST,
                                true,
                                Set.of(1L),
                                () -> true,
                                () -> false,
                                () -> {}));
        set.remove(joined(set, 1), "closed");
        clock.advance(ReplicationConfig.SILENCE);
        long end = append();

        set.grant(set.propose());
        assertEquals(Set.of(1L), set.eligible());
        assertTrue(store.confirmed().value() < end);

        joined(set, 2);
        set.grant(set.propose());
        assertEquals(Set.of(), set.eligible());
        assertTrue(set.have(end));
    }

    @Test
    void aSlowReplicaStaysOutUntilTheSetNeedsIt() {
        InSyncSet set = elected(Set.of(1L, 2L));
        InSyncSet.Replica fast = joined(set, 1);
        InSyncSet.Replica slow = joined(set, 2);
        for (int check = 0; check < 50; check++) {
            fast.reported(append());
            clock.advance(SlowSlaves.CHECK_INTERVAL);
            set.checkSpeed();
        }
        assertFalse(set.have(fast.end()), "it can be elected until the controller agrees");

        slow.reported(fast.end());
        assertEquals(Set.of(1L), set.propose());
        assertEquals(Set.of(2L), set.slow());

        set.remove(fast, "closed");
        assertTrue(slow.isInSync());
        assertEquals(Set.of(), set.slow());
    }

    @Test
    void aReplicaOnASickNodeLeavesOnlyIfAnotherIsInSync() {
        InSyncSet set = elected(Set.of(1L, 2L));
        set.avoid(Set.of(2L));
        InSyncSet.Replica sick = joined(set, 2);
        joined(set, 1);

        set.avoid(Set.of(2L));
        sick.reported(0);
        assertEquals(Set.of(1L), set.propose());

        set.avoid(Set.of());
        sick.reported(0);
        assertEquals(Set.of(1L, 2L), set.propose());
    }

    @Test
    void aReplicaIsWaitedForOnceItIsProposed() {
        InSyncSet set = elected(Set.of());
        InSyncSet.Replica replica = joined(set, 1);

        assertEquals(Set.of(1L), set.propose());
        set.remove(replica, "closed");

        assertFalse(set.have(append()));
    }

    @Test
    void aReportFromTheMiddleOfARecordShowsNothingOfIt() {
        InSyncSet.Replica replica = joined(configured(1, false), 1);
        long first = append();
        long second = append();

        replica.reported(second - 1); // as RocketMQ's slaves may
        store.dispatched().reach(first).join();
        assertEquals(1, store.maxOffset("t", 0));

        replica.reported(second);
        store.dispatched().reach(second).join();
        assertEquals(2, store.maxOffset("t", 0));
    }

    private InSyncSet.Replica joined(InSyncSet set, long id) {
        InSyncSet.Replica replica = set.add(id, "replica-" + id, 0);
        replica.reported(store.offsets().max());
        assertTrue(replica.isInSync());
        return replica;
    }

    private long append() {
        StoreFixture.appendWithoutWaiting(store, "t", 0, "x");
        return store.offsets().max();
    }

    private InSyncSet configured(int minCopies, boolean mayDegrade) {
        return set(minCopies, mayDegrade, Leadership.CONFIGURED);
    }

    private InSyncSet elected(Set<Long> others) {
        return set(
                1,
                false,
                new Leadership(
                        1,
                        ElectionReason.FIRST,
                        true,
                        others,
                        () -> hasLease,
                        () -> false,
                        () -> {}));
    }

    private InSyncSet set(int minCopies, boolean mayDegrade, Leadership leadership) {
        return new InSyncSet(
                new ReplicationConfig(true, 1, mayDegrade, MAX_LAG),
                () -> minCopies,
                leadership,
                store,
                address -> false,
                clock);
    }
}
