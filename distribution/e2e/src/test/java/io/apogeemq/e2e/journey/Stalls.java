package io.apogeemq.e2e.journey;

import static io.apogeemq.e2e.failover.Excuse.Harm.NOTICED;
import static io.apogeemq.e2e.failover.Excuse.Harm.VANISHED;

import io.apogeemq.common.TestSeed;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Excuse;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Halts the other nodes just when one hands over a lead, as a starved machine does. They halt twice, for
 * seven seconds together, so that one of the two stalls outlasts the servers' timeouts of three seconds.
 *
 * <p>Threads: the test's thread plays the step, and another one watches the logs.
 */
final class Stalls {
    private static final int SHORTEST_MILLIS = 1000;
    private static final int LONGEST_MILLIS = 6000;
    private static final Duration BETWEEN = Duration.ofSeconds(5);

    /** An election follows a stall within this time. */
    private static final Duration AFTERMATH = Duration.ofSeconds(3);

    private final Random random = new Random(TestSeed.get());
    private final BusyCluster cluster;

    Stalls(BusyCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Plays a step that begins a hand-over. The stalls explain failed sends and repeats up to the step's
     * end. They explain a lost one-way message only if it has met one of them.
     */
    void step(String name, Runnable action) {
        ThreeNodes nodes = cluster.nodes();
        Map<String, Integer> before =
                nodes.names().stream().collect(Collectors.toMap(it -> it, this::handOversOf));
        int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS + 1);
        Excuse excuse = cluster.traffic().excuse(NOTICED);
        cluster.step(
                name,
                () -> {
                    var stalls =
                            CompletableFuture.runAsync(() -> stallBeside(awaitOne(before), millis));
                    action.run();
                    stalls.join();
                });
        excuse.end();
    }

    private int handOversOf(String node) {
        return cluster.nodes().logLines(node, "handing over the lead").size();
    }

    private String awaitOne(Map<String, Integer> handOvers) {
        return Awaitility.await("a hand-over")
                .atMost(Duration.ofMinutes(5))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () ->
                                handOvers.keySet().stream()
                                        .filter(it -> handOversOf(it) > handOvers.get(it))
                                        .findAny(),
                        it -> it.isPresent())
                .orElseThrow();
    }

    private void stallBeside(String handing, int firstMillis) {
        stall(handing, Duration.ofMillis(firstMillis));
        Stutter.pause(BETWEEN.minus(AFTERMATH));
        stall(handing, Duration.ofMillis(SHORTEST_MILLIS + LONGEST_MILLIS - firstMillis));
    }

    private void stall(String handing, Duration time) {
        List<OsProcess> others = cluster.nodes().processesBut(handing);
        System.out.printf(
                "%tT.%<tL all but %s halt for %d ms%n",
                System.currentTimeMillis(), handing, time.toMillis());
        Excuse excuse = cluster.traffic().excuse(VANISHED);
        Stutter.halt(others, time);
        Stutter.pause(AFTERMATH);
        excuse.end();
    }
}
