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

/** Compares the {@link Levels} of the nodes and the visitor with those at its creation. Confined to the test's thread. */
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
                            // A new topic and its readers are watched for up to an hour.
                            "LogTruncation\\$",
                            // Refusals have at most 300 rows.
                            "inspect\\.Refused|RefusalCounts\\$",
                            // The offsets of a deleted topic stay while the log has its records.
                            "QueueRegistry\\$Queue$|QueueOffsets\\$OfTopic$",
                            // Each connection has small caches.
                            "\\.(HostAddress|HeaderLayout|KnownValues|FieldTable)$"));

    private static final Pattern OF_DELETED_QUEUES =
            Pattern.compile("store\\.queue\\.(ConsumeQueue|QueueFiles\\$Named|TailBuffer)");

    private final BusyCluster cluster;
    private final OsProcess visitor;
    private final Map<String, Levels> before;

    Leaks(BusyCluster cluster, OsProcess visitor) {
        this.cluster = cluster;
        this.visitor = visitor;
        before = levels();
    }

    /**
     * Fails if a count stays higher by so much. Requests under way and idle threads raise some for a while,
     * so a count has leaked only if it is up in every sample.
     */
    void assertNone(int least) {
        Map<String, Long> risen = rises(least);
        if (risen.keySet().stream().anyMatch(it -> it.endsWith(".BrokerTerm"))) {
            Known.OLD_TERMS_STAY.note(risen.size() + " counts have risen");
            risen.keySet()
                    .removeIf(it -> it.matches("mq. io\\.apogeemq.*")); // a term has hundreds of
            // classes
        }
        if (risen.keySet().removeIf(OF_DELETED_QUEUES.asPredicate())) {
            Known.DELETED_QUEUES_STAY.note("their tails are still in memory");
        }
        for (int i = 1; i < SAMPLES && !risen.isEmpty(); i++) {
            Stutter.pause(BETWEEN_SAMPLES);
            risen.keySet().retainAll(rises(least).keySet());
        }
        assertEquals(Map.of(), risen, "what has risen");
    }

    private Map<String, Long> rises(int least) {
        Map<String, Long> rises = new TreeMap<>();
        levels().forEach(
                        (process, now) ->
                                now.risesSince(before.get(process), least)
                                        .forEach(
                                                (name, it) -> rises.put(process + " " + name, it)));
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
