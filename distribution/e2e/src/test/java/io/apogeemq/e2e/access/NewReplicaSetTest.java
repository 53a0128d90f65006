package io.apogeemq.e2e.access;

import static io.apogeemq.broker.config.RetentionKeys.FILE_RESERVED_TIME;
import static io.apogeemq.e2e.access.SecuredCluster.await;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.USERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.failover.NodeSeat;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica set that is added to a cluster begins with the users and settings of another, and does that once. */
@Live
@GateOnly
class NewReplicaSetTest {
    private static final Credentials CHANGED =
            new Credentials(ADMIN.accessKey(), "second-password");
    private static final Credentials APP = Settings.APP;
    private static final Settings SLAVE = USERS.with("brokerRole", "SLAVE").with("brokerId", "1");

    @TempDir Path directory;
    private SecuredCluster cluster;
    private Credentials administrator = ADMIN;

    private record Seat(ConfigValues settings, Optional<String> model) implements NodeSeat {
        @Override
        public List<String> members() {
            return List.of();
        }

        @Override
        public boolean hasHadMaster() {
            return false;
        }

        @Override
        public void noteMaster() {}

        @Override
        public void noteConfirmed(int store, long physicalOffset) {}

        @Override
        public long confirmedElsewhere(int store) {
            return 0;
        }
    }

    @BeforeEach
    void start() {
        cluster = new SecuredCluster(directory);
        cluster.startNameServer(USERS.with("initAuthenticationUser", ""));
        awaitReady(start("a", USERS));
        await("the NameServer has the first user", () -> takes("namesrv", ADMIN));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void servesOnlyWithWhatItsModelHasAndNeverTakesThatAgain() throws IOException {
        succeed("createUser -c DefaultCluster -u application -p " + APP.secretKey());
        succeed("createAcl -c DefaultCluster -s User:application -r Topic:orders -a Pub -d Allow");
        succeed("updateSubGroup -c DefaultCluster -g billing -r 3");
        succeed("updateBrokerConfig -c DefaultCluster -k fileReservedTime -v 30d");
        changePassword();
        cluster.stop("a");

        cluster.startNameServer("new-namesrv", USERS.with("initAuthenticationUser", ""));
        Settings added =
                USERS.with(
                        "namesrvAddr",
                        cluster.nameServers() + ';' + cluster.address("new-namesrv"));
        BrokerServer master = start("d", added);
        BrokerServer slave = start("d-slave", SLAVE);

        await(
                "it says what it lacks",
                () -> master.health().reason().endsWith("settings of a: that set has no master"));
        assertFalse(master.health().isReady() || slave.health().isReady());
        assertEquals(0, master.registeredCount() + slave.registeredCount());
        for (String server : List.of("d", "d-slave", "new-namesrv")) {
            assertFalse(takes(server, ADMIN), server);
        }

        start("a", USERS);
        awaitReady(master);
        awaitReady(slave);
        for (String server : List.of("d", "d-slave")) {
            String at = " -b " + cluster.address(server);
            assertFalse(takes(server, ADMIN), server);
            assertTrue(takes(server, APP), server);
            assertTrue(succeed("listAcl" + at).contains("Topic:orders"), server);
        }
        assertEquals(group("a"), group("d"));
        assertEquals(Duration.ofDays(30), master.settings().duration(FILE_RESERVED_TIME));
        assertEquals(Duration.ofDays(30), slave.settings().duration(FILE_RESERVED_TIME));

        succeed("deleteUser -u application -b " + cluster.address("d"));
        await("the slave knows it", () -> !takes("d-slave", APP));
        cluster.stop("d");
        StoreFiles.onDisk().deleteTree(directory.resolve("d"));
        cluster.stop("a");
        awaitReady(start("d-slave", USERS)); // as the master, and without the model
        BrokerServer emptied = start("d", SLAVE);
        assertFalse(takes("d", ADMIN));
        awaitReady(emptied);
        for (String server : List.of("d", "d-slave")) {
            assertTrue(takes(server, CHANGED), server);
            assertFalse(takes(server, APP), server);
        }
    }

    @Test
    void aStoreThatHasServedElsewhereKeepsWhatItHas() {
        awaitReady(cluster.startBroker("d", USERS.with("brokerName", "d")));
        succeed("updateTopic -t orders -b " + cluster.address("d"));
        succeed("updateSubGroup -g billing -b " + cluster.address("a"));

        BrokerServer moved = start("d", USERS);

        assertTrue(moved.health().isReady(), moved.health()::reason);
        try (AdminClient admin = AdminClient.connect(cluster.nameServers(), administrator)) {
            assertEquals(Optional.empty(), admin.groups().config(cluster.address("d"), "billing"));
        }
    }

    /** After a switch, {@code standbyOf} says the opposite of what the sites are. */
    @Test
    void followsSwitchedSitesAndKeepsTheFirstUserDeleted() {
        var other = new Credentials("other", "secret-of-the-other");
        succeed("createUser -c DefaultCluster -t Super -u other -p " + other.secretKey());
        administrator = other;
        succeed("deleteUser -c DefaultCluster -u administrator");
        cluster.startNameServer("namesrv-2", USERS);
        Settings second =
                USERS.with("namesrvAddr", cluster.address("namesrv-2"))
                        .with("standbyOf", cluster.nameServers());
        awaitReady(start("a-2", second));
        String promote = "standbyPromote -c DefaultCluster -n " + cluster.address("namesrv-2");
        await("the sites are switched", () -> mqadmin(promote).exitCode() == 0);
        succeed(
                "createUser -u application -p "
                        + APP.secretKey()
                        + " -b "
                        + cluster.address("a-2"));

        BrokerServer active = start("d-2", second);
        BrokerServer standby = start("d", USERS);
        awaitReady(active);
        awaitReady(standby);

        assertEquals("master", active.health().reason());
        assertTrue(standby.health().reason().startsWith("standby"), standby.health()::reason);
        for (String server : List.of("d", "d-2")) {
            assertTrue(takes(server, APP), server);
            assertFalse(takes(server, ADMIN), server);
        }
    }

    /** The first letter names the set. Set d was added. */
    private BrokerServer start(String name, Settings settings) {
        String set = name.substring(0, 1);
        Optional<String> model = Optional.of("a").filter(it -> set.equals("d"));
        return cluster.startBroker(
                name,
                settings.with("brokerName", set),
                values -> Optional.of(new Seat(values, model)));
    }

    private static void awaitReady(BrokerServer broker) {
        Deadline.await(() -> broker.health().isReady(), () -> broker.health().reason());
    }

    private void changePassword() {
        succeed("updateUser -c DefaultCluster -u administrator -p " + CHANGED.secretKey());
        administrator = CHANGED;
    }

    private SubscriptionGroupConfig group(String broker) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServers(), administrator)) {
            return admin.groups().config(cluster.address(broker), "billing").orElseThrow();
        }
    }

    private boolean takes(String server, Credentials user) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServers(), user)) {
            return new Inspections(admin.connections(), Deadline.LONG)
                    .identity(cluster.address(server))
                    .user()
                    .equals(user.accessKey());
        } catch (BrokerRefusedException e) {
            assertTrue(
                    e.code() == ResponseCode.NO_PERMISSION
                            || e.getMessage().contains("may not have all users"),
                    e::toString);
            return false;
        }
    }

    private String succeed(String command) {
        CommandLineRun run = mqadmin(command);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private CommandLineRun mqadmin(String command) {
        return CommandLineRun.in(
                Map.of(
                        "NAMESRV_ADDR", cluster.nameServers(),
                        "ROCKETMQ_ACCESS_KEY", administrator.accessKey(),
                        "ROCKETMQ_SECRET_KEY", administrator.secretKey()),
                command.split(" ", -1));
    }
}
