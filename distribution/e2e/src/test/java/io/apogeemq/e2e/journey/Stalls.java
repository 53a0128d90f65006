package io.apogeemq.e2e.journey;

import static io.apogeemq.e2e.failover.Excuse.Harm.NOTICED;
import static io.apogeemq.e2e.failover.Excuse.Harm.VANISHED;

import io.apogeemq.common.TestSeed;
import io.apogeemq.e2e.failover.Excuse;
import io.apogeemq.e2e.failover.HandOvers;
import io.apogeemq.e2e.failover.Stutter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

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
    private int steps;

    Stalls(BusyCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Plays a step that begins a hand-over. The stalls explain failed sends and repeats up to the step's
     * end. They explain a lost one-way message only if it has met one of them, since a master without its
     * slaves refuses sends.
     */
    void step(String name, Runnable action) {
        var handOvers =
                new HandOvers<>(
                        cluster.nodes().names().stream()
                                .collect(Collectors.toMap(it -> it, this::logOf)));
        // Few draws would hardly ever give the longest.
        int millis =
                steps++ % 2 == 0 ? LONGEST_MILLIS : random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
        Excuse excuse = cluster.traffic().excuse(NOTICED);
        cluster.step(
                name,
                () -> {
                    var stalls =
                            CompletableFuture.runAsync(
                                    () -> stallBeside(handOvers.awaitOne(), millis));
                    action.run();
                    stalls.join();
                });
        excuse.end();
    }

    private Path logOf(String node) {
        return cluster.nodes().home(node).resolve("logs/node.log");
    }

    private void stallBeside(String handing, int firstMillis) {
        stall(handing, Duration.ofMillis(firstMillis));
        Stutter.pause(BETWEEN.minus(AFTERMATH));
        stall(handing, Duration.ofMillis(SHORTEST_MILLIS + LONGEST_MILLIS - firstMillis));
    }

    private void stall(String handing, Duration time) {
        System.out.printf(
                "%tT.%<tL all but %s halt for %d ms%n",
                System.currentTimeMillis(), handing, time.toMillis());
        Excuse excuse = cluster.traffic().excuse(VANISHED);
        Stutter.halt(cluster.nodes().processesBut(handing), time);
        Stutter.pause(AFTERMATH);
        excuse.end();
    }
}
