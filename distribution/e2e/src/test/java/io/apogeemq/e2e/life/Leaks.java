package io.apogeemq.e2e.life;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.Stutter;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.BusyCluster;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds what a churn leaves behind in the {@link Levels} of the nodes and the visitor. Confined to the test's thread. */
final class Leaks {
    private static final int SAMPLES = 15;
    private static final Duration BETWEEN_SAMPLES = Duration.ofSeconds(8);

    /** What a server keeps on purpose, for longer than this test can wait. */
    private static final Pattern KEPT =
            Pattern.compile(
                    String.join(
                            "|",
                            // A counter is sampled for two hours after its last change.
                            "counters\\.(History|Inflow|Outflow|Tally)$|concurrent\\.Histogram$",
                            // The samples of the latencies of sends cover the last minute.
                            "Histogram\\$Snapshot$",
                            // A new topic and its readers are watched for up to an hour.
                            "LogTruncation\\$",
                            // The samples of a group's pace cover the last minute.
                            "lag\\.Pace\\$Sample$",
                            // Wrong passwords share a fixed number of lanes.
                            "PasswordTurns\\$Lane$",
                            // Each term has a line in the file of epochs.
                            "EpochFile\\$Epoch$",
                            // A set that was down must learn of deleted users. Their number has a
                            // limit.
                            "access\\.UserVersion$",
                            // Refusals have at most 300 rows.
                            "inspect\\.Refused|RefusalCounts\\$",
                            // The offsets of a deleted topic stay while the log has its records.
                            "QueueRegistry\\$Queue$|QueueOffsets\\$OfTopic$",
                            // Each thread that reads has a fixed number of windows.
                            "\\.(EntryWindow|EntryBuffer)$",
                            // A packed queue has eight slots for cursors.
                            "BatchQueue\\$Cursor$",
                            // The paths of queue files have a fixed number of slots.
                            "QueueFiles\\$Named$",
                            // Each connection has small caches.
                            "\\.(HostAddress|HeaderLayout|KnownValues|FieldTable)$"));

    private final BusyCluster cluster;
    private final OsProcess visitor;

    Leaks(BusyCluster cluster, OsProcess visitor) {
        this.cluster = cluster;
        this.visitor = visitor;
    }

    /**
     * Plays the churn up to so many times. Fails if a count rises by so much each time, and then stays up. A cache
     * stops rising when it is full, and what is swept now and then does not stay.
     */
    void assertNone(Runnable churn, int rounds, int least) {
        Map<String, Levels> before = levels();
        churn.run();
        Map<String, Levels> after = levels();
        Map<String, Long> risen = rises(before, after, least);
        for (int round = 1; round < rounds && !risen.isEmpty(); round++) {
            churn.run();
            before = after;
            after = levels();
            risen.keySet().retainAll(rises(before, after, least).keySet());
        }
        for (int i = 0; i < SAMPLES && !risen.isEmpty(); i++) {
            Stutter.pause(BETWEEN_SAMPLES);
            risen.keySet().retainAll(rises(before, levels(), least).keySet());
        }
        assertEquals(Map.of(), risen, "what rises with each round");
    }

    private static Map<String, Long> rises(
            Map<String, Levels> before, Map<String, Levels> after, int least) {
        Map<String, Long> rises = new TreeMap<>();
        after.forEach(
                (process, now) ->
                        now.risesSince(before.get(process), least)
                                .forEach((name, it) -> rises.put(process + " " + name, it)));
        rises.keySet().removeIf(KEPT.asPredicate());
        return rises;
    }

    private Map<String, Levels> levels() {
        ThreeNodes nodes = cluster.nodes();
        Map<String, Levels> levels = new TreeMap<>();
        for (String node : cluster.members()) {
            levels.put(
                    node, Levels.of(nodes.process(node).pid(), nodes.home(node).resolve("data")));
        }
        levels.put("visitor", Levels.of(visitor.pid(), nodes.folder().resolve("visitor")));
        return levels;
    }
}
