package io.apogeemq.e2e.failover;

import static io.apogeemq.e2e.failover.Application.APACHE4;
import static io.apogeemq.e2e.failover.Application.APACHE5;
import static io.apogeemq.e2e.failover.Application.OURS;
import static io.apogeemq.e2e.failover.Application.SDK;
import static io.apogeemq.e2e.failover.Application.TIMED;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Three nodes of an earlier release are upgraded one at a time and go back, under five applications.
 * Timers fire once and never early, also those that one release has stored and the other delivers.
 * One replica set has an old log, which each node finds outside the page cache when it starts.
 */
@EnabledIfSystemProperty(
        named = "upgrade.from",
        matches = ".+",
        disabledReason = "needs -Dupgrade.from=ARCHIVE of an earlier release")
@GateOnly
class NodesUpgradeIT {
    /** It has fewer than 1,000 timers, since {@code timerList} of 0.7 skips some after those. */
    private static final int OLD_LOG_MIB = 768;

    private final Path folder = Install.folderFor(NodesUpgradeIT.class);

    @Test
    @Timeout(value = 40, unit = TimeUnit.MINUTES)
    void nothingAcknowledgedIsLostOnTheWayUpOrBack() throws IOException {
        Install old = Install.in(folder.resolve("old"), Path.of(Install.property("upgrade.from")));
        assumeTrue(Files.exists(old.script("mqnode")), "that release has no nodes");
        List<Application> applications = Application.chosenOr(APACHE4, APACHE5, SDK, OURS, TIMED);
        try (Network network = new Network(folder.resolve("network"));
                Traffic traffic = new Traffic(folder, applications)) {
            Host desk = network.newHost();
            try (ThreeNodes nodes =
                    new ThreeNodes(folder, desk, ThreeNodes.onLoopback(desk), old)) {
                nodes.configure(Application.QUICK_CHECKS);
                nodes.names().forEach(node -> nodes.start(node, old));
                nodes.awaitWhole();
                Application.Site site = Application.Site.of(nodes, desk);
                OldLog log = OldLog.write(nodes, site, folder, OLD_LOG_MIB);
                nodes.mqadmin("apply -f topics.yaml");
                traffic.start(site.withLongTimers(), Application.DEFAULT_INTERVAL);
                traffic.step("old");
                traffic.playFor(Duration.ofSeconds(10));
                roll(nodes, Install.shared(), traffic, log, "up");
                nodes.useToolsOf(Install.shared());
                log.assertIsKept();
                roll(nodes, old, traffic, log, "back");
                traffic.finish(group -> true);
                log.assertIsKept();
                nodes.stopAll();
                nodes.deleteData();
            }
        }
    }

    /** The rolling restart of the manual. */
    private static void roll(
            ThreeNodes nodes, Install release, Traffic traffic, OldLog log, String way) {
        for (String node : nodes.names()) {
            nodes.mqadmin("checkNodes --wait 180 --stop " + node);
            traffic.step(way + "-" + node);
            nodes.stop(node);
            log.evict();
            nodes.start(node, release);
            nodes.mqadmin("checkNodes --wait 240");
        }
    }
}
