package io.apogeemq.e2e.life;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.BusyCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** Moves stopped nodes to small disks of one size, and fills these together. */
final class SmallDisks {
    /** Only the node sees the copy, which ends with it. */
    private static final String COPY_TO_MEMORY =
            """
            mkdir -p "$0.small"
            mount -t tmpfs -o size=240m tmpfs "$0.small"
            cp -a "$0/." "$0.small"
            mount --bind "$0.small" "$0"
            exec "$@"
            """;

    /** Each node gets all of these 4 MB a second, so half of the time passes at the limit. Larger bodies would be compressed. */
    private static final String LOAD =
            "bench --via client --size 4000 --rate 1000 --warmUp 0 --seconds 90";

    private final BusyCluster cluster;
    private final ThreeNodes nodes;

    SmallDisks(BusyCluster cluster) {
        this.cluster = cluster;
        nodes = cluster.nodes();
    }

    void start() {
        for (String node : cluster.members()) {
            Host host = nodes.host(node);
            String data = nodes.home(node).resolve("data").toString();
            nodes.moveTo(
                    node,
                    new Host(
                            host.ip(),
                            host.command("unshare", "--mount", "sh", "-ec", COPY_TO_MEMORY, data)));
            nodes.start(node);
        }
        nodes.controllers().awaitWhole();
        // The earlier steps leave unread messages. From here on, nothing expires.
        giveUp("-t", "topicList");
        giveUp("-g", "groupList");
        nodes.mqadmin("updateBrokerConfig -c DefaultCluster -k fileReservedTime -v 72h");
    }

    private void giveUp(String option, String listing) {
        String names =
                nodes.mqadmin(listing)
                        .lines()
                        .filter(it -> !it.startsWith("#"))
                        .map(it -> it.split(" ", -1)[0])
                        .collect(Collectors.joining(","));
        nodes.mqadmin("freeDisk --dropUnconsumed " + option + " " + names);
    }

    /** See {@link Flood}. */
    void flood(Path folder) {
        for (String topic : List.of(Flood.ORDERS, Flood.CLICKS)) {
            nodes.mqadmin("updateTopic -c DefaultCluster -t " + topic);
        }
        nodes.mqadmin("updateSubGroup -c DefaultCluster -g unread");
        try (OsProcess flood =
                cluster.site()
                        .runLightly(Flood.class, folder, List.of(cluster.site().nameServers()))) {
            assertEquals(0, flood.awaitExit(Duration.ofMinutes(8)), flood::toString);
            LifeIT.say(String.join("\n", flood.out()));
        }
    }

    /** Stores that share a disk take turns, and can't delete eight small files a second. So some sends are refused. */
    void fill() {
        // Nobody reads the load, so only a short retention lets its files go.
        nodes.mqadmin("updateTopic -c DefaultCluster -t Bench -a +retention=2s");
        try (OsProcess load = nodes.beginMqadmin(LOAD)) {
            load.awaitExit(Duration.ofMinutes(4));
            LifeIT.say(String.join("\n", load.out()));
        }
        for (String node : cluster.members()) {
            assertFalse(
                    nodes.logLines(node, "why=READ_AND_DISK_FILLS").isEmpty(),
                    node + " has not met its limit");
        }
    }
}
