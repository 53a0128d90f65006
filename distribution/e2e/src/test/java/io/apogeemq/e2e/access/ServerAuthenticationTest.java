package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.SecuredCluster.await;
import static io.apogeemq.e2e.access.Settings.ADMIN;
import static io.apogeemq.e2e.access.Settings.INNER;
import static io.apogeemq.e2e.access.Settings.PATIENT;
import static io.apogeemq.e2e.access.Settings.USERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Readiness;
import io.apogeemq.e2e.Received;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that know the same secret work together, and no others. */
@Live
class ServerAuthenticationTest {
    private static final Credentials NEXT = new Credentials(INNER.accessKey(), "the-next-secret");
    private static final Settings MASTER = PATIENT.with("brokerRole", "SYNC_MASTER");
    private static final Settings SLAVE = PATIENT.with("brokerRole", "SLAVE").with("brokerId", "1");
    private static final String SECOND = "innerClientSecondCredentials";

    private SecuredCluster cluster;
    private AdminClient admin;
    private OurClients clients;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new SecuredCluster(directory);
        admin = AdminClient.connect(cluster.nameServers(), ADMIN);
        clients = new OurClients(cluster.nameServers());
    }

    @AfterEach
    void stop() {
        clients.close();
        admin.close();
        cluster.close();
    }

    @Test
    void aBrokerWithAnotherSecretNeitherRegistersNorGetsTheLog() {
        cluster.startNameServer(USERS);
        cluster.startBroker("master", USERS.and(MASTER));

        BrokerServer stranger = cluster.startBroker("slave", USERS.signingAs(NEXT).and(SLAVE));

        Deadline.await(() -> problemOfSlave().contains("refuses"), this::problemOfSlave);
        assertEquals(0, stranger.registeredCount());
        assertEquals(List.of(), admin.cluster().haStatus(cluster.address("master")).replicas());
    }

    /** With its empty store, it admits only those who have its own secret. */
    private String problemOfSlave() {
        try (AdminClient server = AdminClient.connect(cluster.nameServers(), NEXT)) {
            return server.cluster()
                    .brokerStatus(cluster.address("slave"))
                    .getOrDefault("apogee.failingTask.ha-follow", "none");
        }
    }

    /** A slave without credentials is also what an earlier release looks like. */
    @Test
    void aSlaveWithoutCredentialsFollowsFromATrustedAddress() {
        Settings trusting = USERS.with("trustedServerAddresses", "127.0.0.1");
        cluster.startNameServer(trusting);
        cluster.startBroker("master", trusting.and(MASTER));
        cluster.startBroker("slave", SLAVE);

        assertReplicates();
    }

    @Test
    void aSlaveWithoutCredentialsLosesTheLogWhenLogOnlyModeEnds() {
        Settings logging = USERS.with("accessLogOnly", "true");
        cluster.startNameServer(logging);
        cluster.startBroker("master", logging.and(MASTER));
        cluster.startBroker("slave", SLAVE);
        assertReplicates();

        mqadmin("updateBrokerConfig -k accessLogOnly -v false -b " + cluster.address("master"));

        await(
                "the slave is gone",
                () -> admin.cluster().haStatus(cluster.address("master")).replicas().isEmpty());
    }

    /** Each step is one rolling restart, so each server meets the others before and after it. */
    @Test
    void accessControlIsSwitchedOnAndTheSecretRotatedOneServerAtATime() {
        cluster.startNameServer(Settings.NONE);
        cluster.startBroker("master", MASTER);
        cluster.startBroker("slave", SLAVE);
        assertReplicates();

        for (Settings step :
                List.of(
                        USERS.with("accessLogOnly", "true"),
                        USERS.with(SECOND, Settings.json(NEXT)),
                        USERS.signingAs(NEXT).with(SECOND, Settings.json(INNER)),
                        USERS.signingAs(NEXT))) {
            cluster.startBroker("master", step.and(MASTER));
            assertReplicates();
            cluster.startNameServer(step);
            cluster.startBroker("slave", step.and(SLAVE));
        }
        assertReplicates();
    }

    /** A synchronous master acknowledges only what its slave has. */
    private void assertReplicates() {
        String master = cluster.address("master");
        new Readiness(admin).await(master, 1);
        await("both are registered", () -> admin.cluster().brokers().size() == 2);
        createTopic(master);
        try (Producer producer = producer()) {
            await(
                    "a send is acknowledged",
                    () ->
                            producer.send(OurClients.message("Orders", 0)).status()
                                    == SendStatus.SEND_OK);
        }
    }

    @Test
    void aBrokerCopiesATopicFromAnother() {
        cluster.startNameServer(USERS);
        cluster.startBroker("a", USERS.with("brokerName", "a"));
        cluster.startBroker("b", USERS.with("brokerName", "b"));
        createTopic(cluster.address("a"));
        Set<String> sent;
        try (Producer producer = producer()) {
            sent = OurClients.send(producer, "Orders", 0, 20).keySet();
        }

        mqadmin("topicMove -t Orders --from a --to b --routeWait 0");
        mqadmin("topicMove -t Orders --finish --routeWait 0");

        cluster.stop("a");
        Received received = new Received();
        clients.pushConsumer(
                "C", it -> it.credentials(ADMIN).subscribe("Orders").listener(received::take));
        received.awaitAll(sent);
    }

    @Test
    void aSlaveTakesOverByMigration() {
        cluster.startNameServer(USERS);
        cluster.startBroker("master", USERS.and(MASTER));
        cluster.startBroker("slave", USERS.and(SLAVE));
        assertReplicates();

        mqadmin("migrate -f " + cluster.address("master") + " -t " + cluster.address("slave"));

        assertTrue(admin.cluster().haStatus(cluster.address("slave")).isMaster());
    }

    private void createTopic(String broker) {
        await(
                "the topic has a route",
                () -> {
                    admin.topics()
                            .update(
                                    broker,
                                    TopicConfig.of("Orders", 1, 1, QueuePermission.READ_WRITE));
                    return admin.topics().findRoute("Orders").isPresent();
                });
    }

    private Producer producer() {
        return Producer.builder()
                .nameServers(cluster.nameServers())
                .credentials(ADMIN)
                .group("P")
                .sendTimeout(Deadline.LONG)
                .build();
    }

    private void mqadmin(String command) {
        Map<String, String> environment = new HashMap<>(SignedClientScenarios.variables(ADMIN));
        environment.put("NAMESRV_ADDR", cluster.nameServers());
        CommandLineRun run =
                CommandLineRun.watched(
                        environment,
                        line -> {
                            if (line.contains("NOW: stop the broker")) {
                                cluster.stop("master");
                            }
                        },
                        command.split(" ", -1));
        assertEquals(0, run.exitCode(), run::toString);
    }
}
