package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.LogDamage;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A cluster of an earlier release is upgraded one server at a time, under load. */
@EnabledIfSystemProperty(
        named = RollingUpgradeIT.OLD_ARCHIVE,
        matches = ".+",
        disabledReason = "needs -Dupgrade.from=ARCHIVE of an earlier release")
@GateOnly
class RollingUpgradeIT {
    static final String OLD_ARCHIVE = "upgrade.from";
    private static final String JAVA_OPTIONS = "-XX:TieredStopAtLevel=1";

    private static Path root;
    private static Install old;

    private final List<ServerProcess> servers = new ArrayList<>(); // in the order of their upgrade
    private final List<ServerProcess> brokers = new ArrayList<>();
    private final StateCalls calls = new StateCalls();
    private String nameServers;
    private Path folder;

    @BeforeAll
    static void unpack() {
        root = Install.folderFor(RollingUpgradeIT.class);
        old = Install.in(root.resolve("old"), Path.of(System.getProperty(OLD_ARCHIVE)));
    }

    @BeforeEach
    void start(TestInfo test) {
        folder = root.resolve(test.getTestMethod().orElseThrow().getName());
        servers.add(ServerProcess.namesrv(old, folder.resolve("namesrv"), JAVA_OPTIONS));
        nameServers = servers.get(0).address();
    }

    @AfterEach
    void stop() {
        calls.close();
        servers.forEach(ServerProcess::close);
    }

    @Test
    void upgradesAnElectedGroup() {
        ServerProcess controller =
                ServerProcess.controller(
                        Host.LOCAL, old, folder.resolve("controller"), JAVA_OPTIONS);
        servers.add(controller);
        for (int i = 0; i < 3; i++) {
            addBroker(
                    Map.of(
                            "enableControllerMode",
                            "true",
                            "controllerAddr",
                            controller.address(),
                            "controllerHeartBeatTimeoutMills",
                            "30000"));
        }

        upgradeAll();
    }

    @Test
    void upgradesASynchronousMasterAndItsSlave() {
        addBroker(Map.of("brokerRole", "SYNC_MASTER"));
        addBroker(Map.of("brokerRole", "SLAVE", "brokerId", "1"));

        upgradeAll();
    }

    @Test
    void repairsALogFromAMemberThatIsNotUpgraded() throws Exception {
        addBroker(Map.of("brokerRole", "SYNC_MASTER"));
        addBroker(Map.of("brokerRole", "SLAVE", "brokerId", "1"));
        Traffic traffic = new Traffic(nameServers);
        List<String> sent = traffic.send(0, 300);
        ServerProcess master = brokers.get(0);
        master.upgradeTo(Install.shared());
        awaitMaster();

        LogDamage damage = LogDamage.at(master.folder().resolve("store"), sent.get(150));

        assertEquals(sent, traffic.consume(300));
        assertTrue(damage.isRepaired());
    }

    /** Each release follows the other, hands over to it, and continues its archive. */
    @Test
    void upgradesTwoSitesThatShareAnArchive() throws Exception {
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "archiveLocation", Files.createDirectory(folder.resolve("archive")).toString());
        settings.put("archiveMaxDelay", "0");
        settings.put("brokerIP2", "127.0.0.1");
        addBroker(settings);
        ServerProcess primary = brokers.get(0);
        ServerProcess far = ServerProcess.namesrv(old, folder.resolve("far"), JAVA_OPTIONS);
        servers.add(far);
        settings.put("standbyOf", nameServers);
        ServerProcess standby =
                ServerProcess.broker(
                        old,
                        folder.resolve("standby/group"),
                        far.address(),
                        settings,
                        JAVA_OPTIONS);
        servers.add(standby);
        Traffic atPrimary = new Traffic(nameServers);
        Traffic atStandby = new Traffic(far.address());

        try (AdminClient admin =
                AdminClient.connect(nameServers, it -> it.requestTimeout(Deadline.LONG))) {
            admin.topics()
                    .update(
                            primary.address(),
                            TopicConfig.of("Orders", 3, 3, 6),
                            "+retention=400d");
            List<String> sent = new ArrayList<>(atPrimary.send(0, 20));
            awaitCopiedAndArchived(admin, primary, standby);

            far.upgradeTo(Install.shared());
            standby.upgradeTo(Install.shared());
            sent.addAll(atPrimary.send(sent.size(), 20));
            awaitCopiedAndArchived(admin, primary, standby);

            TwoSites.until(() -> !admin.sites().promote(standby.address(), false).isStandby());
            awaitCopiedAndArchived(admin, standby, primary);
            sent.addAll(atStandby.send(sent.size(), 20));
            awaitCopiedAndArchived(admin, standby, primary);

            TwoSites.until(() -> !admin.sites().promote(primary.address(), false).isStandby());
            awaitCopiedAndArchived(admin, primary, standby);
            sent.addAll(atPrimary.send(sent.size(), 20));
            awaitCopiedAndArchived(admin, primary, standby);

            servers.get(0).upgradeTo(Install.shared());
            primary.upgradeTo(Install.shared());
            awaitCopiedAndArchived(admin, primary, standby);
            sent.addAll(atPrimary.send(sent.size(), 20));
            awaitCopiedAndArchived(admin, primary, standby);

            assertEquals(sent, atStandby.consume(sent.size()));
            assertEquals(sent, atPrimary.consume(sent.size()));
        }
    }

    private static void awaitCopiedAndArchived(
            AdminClient admin, ServerProcess active, ServerProcess standby) {
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            ArchiveStatus archive = admin.cluster().archiveStatus(active.address());
                            assertEquals(List.of(), archive.problems());
                            assertEquals(0, archive.topics().get(0).waitingMessages());
                            SiteStatus copy = admin.sites().status(standby.address());
                            SiteStatus.Following link = copy.following().orElseThrow();
                            assertTrue(
                                    link.isConnected() && link.problems().isEmpty(),
                                    link::toString);
                            assertEquals(
                                    admin.sites().status(active.address()).logEnd(), copy.logEnd());
                        });
    }

    /** The first one is the master, and is upgraded last. */
    private void addBroker(Map<String, String> role) {
        Map<String, String> settings = new HashMap<>(role);
        settings.put("brokerIP2", "127.0.0.1");
        ServerProcess broker =
                ServerProcess.broker(
                        old,
                        folder.resolve(brokers.size() + "/group"),
                        nameServers,
                        settings,
                        JAVA_OPTIONS);
        servers.add(servers.size() - brokers.size(), broker);
        brokers.add(broker);
        awaitMaster();
    }

    private void upgradeAll() {
        List<TopicConfig> topics = new ArrayList<>();
        try (LiveTraffic traffic = new LiveTraffic(nameServers)) {
            traffic.awaitAll();
            for (ServerProcess server : servers) {
                server.upgradeTo(Install.shared());

                TopicConfig added = TopicConfig.of("Step" + topics.size(), 3, 3, 6);
                topics.add(added);
                String master = awaitMaster();
                calls.setTopics(master, added);
                calls.send(master, added.topicName(), "", 3);
                calls.commit(master, added.topicName(), 2);
                traffic.awaitAll();
                brokers.forEach(
                        broker -> topics.forEach(topic -> awaitState(broker.address(), topic)));
            }
        }
    }

    private void awaitState(String broker, TopicConfig topic) {
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            assertEquals(
                                    Optional.of(topic), calls.topic(broker, topic.topicName()));
                            assertEquals(2, calls.committed(broker, topic.topicName()));
                        });
    }

    /** Waits until a master has all others in sync. */
    private String awaitMaster() {
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            return new Readiness(admin)
                    .awaitWhole(brokers.stream().map(ServerProcess::address).toList());
        }
    }
}
