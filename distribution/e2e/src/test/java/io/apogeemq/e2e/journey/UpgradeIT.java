package io.apogeemq.e2e.journey;

import static io.apogeemq.e2e.failover.Application.APACHE4;
import static io.apogeemq.e2e.failover.Application.APACHE5;
import static io.apogeemq.e2e.failover.Application.OURS;
import static io.apogeemq.e2e.failover.Application.SDK;
import static io.apogeemq.e2e.failover.Application.TIMED;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.failover.Application;
import io.apogeemq.e2e.failover.OldLog;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Four nodes of the last release are upgraded one at a time, become three, and go back. The clients have
 * their default intervals, so each hand-over meets old routes. Timers wait for 150 s, so one release
 * stores them and the other delivers them. One replica set has an old log outside the page cache.
 */
@Journey
@GateOnly
@EnabledIfSystemProperty(
        named = "upgrade.from",
        matches = ".+",
        disabledReason = "needs -Dupgrade.from=ARCHIVE of an earlier release")
class UpgradeIT {
    private static final int OLD_LOG_MIB = 256;

    private final Path folder = Install.folderFor(UpgradeIT.class);
    private BusyCluster cluster;
    private Stalls stalls;
    private ThreeNodes nodes;
    private Install old;
    private OldLog log;

    @BeforeAll
    void prepare() throws IOException {
        old = Install.in(folder.resolve("old"), Path.of(Install.property("upgrade.from")));
        List<Application> applications = Application.chosenOr(APACHE4, APACHE5, SDK, OURS, TIMED);
        cluster = new BusyCluster(folder, Application.DEFAULT_INTERVAL, applications);
        stalls = new Stalls(cluster);
    }

    @AfterAll
    void stopAll() {
        cluster.close();
    }

    /** A step that runs alone founds the cluster that the steps before it would have left. */
    private void need(int members, Install release) throws IOException {
        if (!cluster.isFounded()) {
            cluster.found(members, members, release, host -> host);
            nodes = cluster.nodes();
            cluster.start(release);
            log = OldLog.write(nodes, cluster.site(), folder, OLD_LOG_MIB);
            cluster.startTraffic(cluster.site().withLongTimers(), "topics.yaml");
        }
    }

    @Test
    @Order(1)
    void theLastReleaseGoesUp() throws IOException {
        need(4, old);
        for (String node : cluster.members()) {
            cluster.awaitPermissionToStop(node);
            cluster.step("up-" + node, () -> cluster.restart(node, Install.shared(), log::evict));
        }
        nodes.useToolsOf(Install.shared());
        // The last release must go on with the settings that this build has stored.
        nodes.mqadmin("updateBrokerConfig -k minPasswordLength -v 12");
        log.assertIsKept();
    }

    /** The applications don't know its NameServer, but their routes have its masters. */
    @Test
    @Order(2)
    void aNodeIsRemovedWhileTheOthersStall() throws IOException {
        need(4, Install.shared());
        List<String> leaving = cluster.members().subList(3, 4);
        nodes.controllers().awaitWhole(); // or a return of a lead would get the stalls
        stalls.step(
                "remove~",
                () -> {
                    cluster.remove(leaving);
                    cluster.awaitRetired(leaving);
                });
    }

    @Test
    @Order(3)
    void itGoesBackAndTheFirstStopStalls() throws IOException {
        need(3, Install.shared());
        List<String> members = cluster.members();
        stalls.step("back~", () -> cluster.restart(members.get(0), old, log::evict));
        for (String node : members.subList(1, 3)) {
            cluster.awaitPermissionToStop(node);
            cluster.step("back-" + node, () -> cluster.restart(node, old, log::evict));
        }
        log.assertIsKept();
    }
}
