package io.apogeemq.simulation;

import static io.apogeemq.simulation.NodeSickness.Direction.BOTH;
import static io.apogeemq.simulation.NodeSickness.Direction.IN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.simulation.NodeSickness.Fault;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * One sick node does not stop the cluster, and the detectors do no harm. {@code -Dcrash.sicknesses} sets the number of
 * random faults, and {@code -Dcrash.variants} that of each script's seeds. {@code -Dcrash.seed} replays one with its logs.
 */
class SickNodesTest {
    private static final Long REPLAYED = Long.getLong("crash.seed");
    private static final NodeSickness LATE = new NodeSickness(Fault.DELAY, 200, IN, false);

    /** Enough for a cluster that has to wait for a slow member, and less than a failed send. */
    private static final int CRAWLING_MILLIS = 2000;

    private static void play(Consumer<SickScenario> script) {
        if (REPLAYED == null) {
            SeedRuns.playEach("variants", 1, seed -> SickScenario.play(seed, script));
        } else {
            SickScenario.play(REPLAYED, script);
        }
    }

    @Test
    void theDiskOfTheLeadingControllerHangs() {
        play(it -> it.endure(new NodeSickness(Fault.HUNG_DISK, 0, BOTH, true), 5));
    }

    @Test
    @GateOnly
    void aNodeIsCutOffFromItsPeers() {
        play(it -> it.endure(new NodeSickness(Fault.CUT_OFF, 0, BOTH, false), 5));
    }

    @Test
    void aMasterWhoseFlushesAreSlowHandsOver() {
        play(it -> it.endure(new NodeSickness(Fault.SLOW_FLUSH, 150, BOTH, false), 5));
    }

    @Test
    void noLeadMovesIfAllDisksTakeHalfASecondToFlush() {
        play(
                it -> {
                    it.cluster.hosts.forEach(
                            host -> host.pace().slowDown(500 * Timeline.MILLISECOND, true));
                    it.requireService(CRAWLING_MILLIS, 45);
                    it.requireSteady(0);
                });
    }

    @Test
    void aNodeStutters() {
        play(it -> it.endure(new NodeSickness(Fault.STUTTER, 1500, BOTH, false), 5));
    }

    /** With seven sends a second, chance decides when enough of them were late. */
    @Test
    @GateOnly
    void lostPacketsMostlyMoveTheLeadInTimeUnderSparseTraffic() {
        List<Long> late = new ArrayList<>();
        for (long seed = 6; seed <= 9; seed++) {
            SickScenario.play(
                    seed,
                    it -> {
                        it.sends.thinOut(800 * Timeline.MILLISECOND);
                        it.strike(new NodeSickness(Fault.LOSS, 10, IN, false));
                        it.pass(15);
                        if (it.groups().stream()
                                .anyMatch(
                                        set ->
                                                set.address(set.master())
                                                        .startsWith(it.victim.name() + ':'))) {
                            late.add(it.time.seed());
                        }
                        it.pass(5);
                        it.requireService(300, 15);
                        it.requireElections(1);
                    });
        }
        assertTrue(late.size() <= 1, "the node still led in the seeds " + late);
    }

    @Test
    @ManySeeds
    @GateOnly
    void noSickNodeStopsTheCluster() {
        if (REPLAYED == null) {
            SeedRuns.playEach(
                    "sicknesses", Fault.values().length, seed -> SickScenario.play(seed, false));
        } else {
            SickScenario.play(REPLAYED, true);
        }
    }

    @Test
    @Nightly
    @ManySeeds
    void aSeedAlwaysHasTheSameHistory() {
        SeedRuns.playEach(
                "replays",
                Fault.values().length,
                seed ->
                        assertEquals(
                                SickScenario.play(seed, false),
                                SickScenario.play(seed, false),
                                "seed " + seed));
    }

    @Test
    @GateOnly
    void onePauseOfASecondChangesNothing() {
        play(
                it -> {
                    it.victim.freeze(Timeline.SECOND);
                    it.pass(2);
                    it.requireService(100, 10);
                    it.requireSteady(0);
                });
    }

    @ParameterizedTest
    @CsvSource({
        "1700, 3000, 0",
        "2800, 3000, 0",
        "2800, 3000, 1500",
        "4200, 0, 0",
        "7000, 2000, 1500",
        "15000, 0, 0"
    })
    @GateOnly
    void onePauseCostsOneElectionAndNothingMore(int millis, int slowMillis, int restMillis) {
        play(
                it -> {
                    it.sends.thinOut(restMillis * Timeline.MILLISECOND);
                    it.pass(2);
                    it.pauseOnce(millis, slowMillis, 1);
                    it.awaitHealed();
                    it.requireElections(2); // with the return of the lead
                });
    }

    @Test
    @GateOnly
    void aRaisedTimeoutRidesOutALongerPause() {
        play(
                it -> {
                    for (NodeHost host : it.cluster.hosts) {
                        host.kill();
                        host.configure("controllerHeartBeatTimeoutMills=10000");
                    }
                    it.mend();
                    it.pass(15);
                    it.awaitHealed();
                    it.startCounting();
                    Supplier<List<Integer>> ownSets =
                            () ->
                                    it.groups().stream()
                                            .filter(
                                                    set ->
                                                            set.address(set.master())
                                                                    .startsWith(
                                                                            it.victim.name() + ':'))
                                            .map(set -> set.inSyncEpoch())
                                            .toList();
                    List<Integer> before = ownSets.get();
                    it.pauseOnce(8000, 0, 0);
                    it.requireElections(0);
                    it.require(
                            ownSets.get().equals(before),
                            () -> "the paused master has lost a slave");
                });
    }

    @Test
    @GateOnly
    void threeSlowDisksChangeNothing() {
        play(
                it -> {
                    it.cluster.hosts.forEach(
                            host -> host.pace().slowDown(100 * Timeline.MILLISECOND, false));
                    it.pass(45);
                    it.requireSteady(0);
                });
    }

    @Test
    @GateOnly
    void threeDisksThatHangAtOnceStartNoRoundOfElections() {
        play(
                it -> {
                    it.cluster.hosts.forEach(
                            host -> host.pace().slowDown(SickScenario.FOR_GOOD, false));
                    it.pass(it.time.random().nextInt(5, 30));
                    it.mend();
                    it.requireRecovery(CRAWLING_MILLIS, 1);
                    it.awaitHealed();
                    it.requireElections(2);
                });
    }

    @Test
    @GateOnly
    void aDistantNodeChangesNothing() {
        play(
                it -> {
                    it.strike(new NodeSickness(Fault.DELAY, 30, BOTH, it.time.oneIn(2)));
                    it.requireService(300, 60);
                    it.requireSteady(0);
                });
    }

    @Test
    @GateOnly
    void equalLatenessEverywhereChangesNothing() {
        play(
                it -> {
                    long longestNanos = it.time.random().nextLong(100, 500) * Timeline.MILLISECOND;
                    // In rounds, or chance would make one node much later than the others.
                    List<NodeHost> hosts = new ArrayList<>(it.cluster.hosts);
                    for (int round = 0; round < 100; round++) {
                        Collections.shuffle(hosts, new Random(it.time.random().nextLong()));
                        for (NodeHost host : hosts) {
                            host.freeze(it.time.upTo(longestNanos));
                            it.time.sleep(200 * Timeline.MILLISECOND);
                        }
                    }
                    it.requireSteady(0);
                });
    }

    @Test
    @GateOnly
    void aLongCopyJoinsOnce() {
        play(
                it -> {
                    it.victim.stop();
                    it.victim.emptyVolume();
                    it.pass(60);
                    it.startCounting();
                    it.degrade(IN, new Network.Quality(0, 0, Timeline.SECOND / 20_000));
                    it.victim.start();
                    it.pass(10);
                    it.requireSteady(0);
                    while (it.groups().stream().anyMatch(group -> group.inSync().size() < 3)) {
                        it.require(
                                it.time.now() < 180 * Timeline.SECOND,
                                () -> "the copy does not end");
                        it.pass(1);
                    }
                    it.mend();
                    it.pass(3);
                    it.requireSteady(1);
                    it.awaitHealed();
                    it.requireElections(1);
                });
    }

    @Test
    @GateOnly
    void aRestartedNodeIsNotSick() {
        play(
                it -> {
                    if (it.time.oneIn(2)) {
                        it.victim.stop();
                    } else {
                        it.victim.kill();
                    }
                    it.pass(it.time.random().nextInt(1, 10));
                    it.victim.start();
                    for (int i = 0; i < 8; i++) {
                        it.pass(1);
                        var sick = it.sickNodes();
                        it.require(sick.isEmpty(), () -> "the controllers name " + sick);
                    }
                    it.require(
                            it.groups().stream().allMatch(group -> group.inSync().size() == 3),
                            () -> "it is kept out: " + it.groups());
                    it.awaitHealed();
                    it.requireElections(2);
                });
    }

    @Test
    @GateOnly
    void aSlowNodeStaysWhileAnotherIsDown() {
        play(
                it -> {
                    it.peer.kill();
                    it.pass(10);
                    it.startCounting();
                    it.strike(LATE);
                    it.requireService(CRAWLING_MILLIS, 30);
                    it.requireSteady(0);
                });
    }

    @Test
    @GateOnly
    void aSlowNodeReturnsWhenAHealthyOneDies() {
        play(
                it -> {
                    it.strike(LATE);
                    it.requireRecovery(100, 5);
                    it.peer.kill();
                    it.requireRecovery(CRAWLING_MILLIS, 15);
                });
    }
}
