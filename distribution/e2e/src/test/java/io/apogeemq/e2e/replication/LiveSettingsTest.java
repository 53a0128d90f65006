package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendNotConfirmedException;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An operator changes the settings of running brokers. */
@Live
@GateOnly
class LiveSettingsTest {
    @TempDir Path directory;
    private BrokerGroup group;
    private AdminClient admin;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        admin = AdminClient.connect(group.nameServers());
    }

    @AfterEach
    void stop() {
        admin.close();
        group.close();
    }

    @Test
    void aGroupMovesToAnotherNameServerAndKeepsItInItsNextRoles() throws Exception {
        try (BrokerGroup old = new BrokerGroup(directory.resolve("old"))) {
            BrokerServer a = group.start("a", "namesrvAddr=");
            BrokerServer b = group.startSlave("b", 1, "namesrvAddr=" + old.nameServers());

            set(a, "namesrvAddr", group.nameServers());
            set(b, "namesrvAddr", group.nameServers());
            awaitSlaveOf(a);
            set(a, "maxMessageSize", "200000");
            exchangeRoles(a, b);
            exchangeRoles(b, a);

            byte[] body = new byte[150_000];
            new Random(1).nextBytes(body);
            try (Producer producer = new Traffic(group.nameServers()).producer()) {
                assertEquals(0, producer.send(Message.of("Orders", body)).queueOffset());
            }
        }
    }

    @Test
    void advertisesTheAddressThatAContainerIsMappedTo() {
        BrokerServer broker = group.start("a");
        int mapped = TestPorts.next();

        String remark =
                admin.cluster()
                        .updateBrokerConfig(
                                broker.address(),
                                Map.of("brokerIP1", "localhost", "listenPort", "" + mapped));

        assertTrue(remark.contains("until a restart"), remark);
        awaitRoute("localhost:" + mapped);
        assertTrue(admin.cluster().brokerAt(broker.address()).isEmpty());

        set(broker, "advertisedPort", "" + broker.port());
        awaitRoute("localhost:" + broker.port());
        assertEquals(1, new Traffic(group.nameServers()).send(0, 1).size());
    }

    @Test
    void startsWithAnAdvertisedPort() {
        int mapped = TestPorts.next();
        BrokerServer broker = group.start("a", "advertisedPort=" + mapped);

        awaitRoute("127.0.0.1:" + mapped);
        assertEquals(
                "" + mapped,
                admin.cluster().brokerConfig("127.0.0.1:" + broker.port()).get("advertisedPort"));
    }

    @Test
    void asksForMoreCopiesAndForFewer() {
        BrokerServer master = group.startMaster("a", "haMaxTimeSlaveNotCatchup=1m");
        group.startSlave("b", 1);
        group.awaitMaster(master, 1);
        try (Producer producer = new Traffic(group.nameServers()).producer()) {
            await().atMost(Deadline.LONG)
                    .ignoreException(SendNotConfirmedException.class)
                    .until(() -> producer.send(Traffic.message(0)).status() == SendStatus.SEND_OK);

            set(master, "inSyncReplicas", "3");
            var failed =
                    assertThrows(
                            SendNotConfirmedException.class,
                            () -> producer.send(Traffic.message(1)));
            assertEquals(SendStatus.SLAVE_NOT_AVAILABLE, failed.receipt().status());

            set(master, "inSyncReplicas", "2");
            assertEquals(SendStatus.SEND_OK, producer.send(Traffic.message(2)).status());
        }
    }

    @Test
    void obeysTheBlackList() {
        BrokerServer broker = group.start("a", "configBlackList=brokerIP1; namesrvAddr");

        String remark =
                assertThrows(BrokerRefusedException.class, () -> set(broker, "namesrvAddr", ""))
                        .remark();

        assertEquals("Can not update config in black list.", remark);
    }

    private void exchangeRoles(BrokerServer master, BrokerServer slave) {
        set(master, "brokerId", "2");
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .untilAsserted(() -> set(slave, "brokerRole", "ASYNC_MASTER"));
        awaitSlaveOf(slave);
    }

    private void awaitSlaveOf(BrokerServer master) {
        await().atMost(Deadline.LONG)
                .ignoreExceptions()
                .until(() -> group.status(master).replicas().size() == 1);
    }

    private void awaitRoute(String address) {
        await().atMost(Deadline.LONG).until(() -> admin.cluster().brokerAt(address).isPresent());
    }

    private void set(BrokerServer broker, String key, String value) {
        admin.cluster().updateBrokerConfig(broker.address(), Map.of(key, value));
    }
}
