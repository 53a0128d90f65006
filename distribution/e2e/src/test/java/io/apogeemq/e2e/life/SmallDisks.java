package io.apogeemq.e2e.life;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.e2e.journey.BusyCluster;
import java.time.Duration;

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
    }

    /** Stores that share a disk take turns, and can't delete eight small files a second. So some sends are refused. */
    void fill() {
        try (OsProcess load = nodes.beginMqadmin(LOAD)) {
            load.awaitExit(Duration.ofMinutes(4));
            LifeIT.say(String.join("\n", load.out()));
        }
        for (String node : cluster.members()) {
            assertFalse(
                    nodes.logLines(node, "why=DISK_NEARLY_FULL").isEmpty(),
                    node + " has not met its limit");
        }
    }
}
