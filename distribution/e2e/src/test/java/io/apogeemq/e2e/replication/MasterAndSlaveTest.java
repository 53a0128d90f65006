package io.apogeemq.e2e.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.Live;
import io.apogeemq.common.error.MqException;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a slave has when its master is gone. */
@Live
class MasterAndSlaveTest {
    private static final int MESSAGES = 2000;

    @TempDir Path directory;
    private BrokerGroup group;
    private Traffic traffic;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
        traffic = new Traffic(group.nameServers());
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void aSynchronousMasterAcknowledgesWhatItsSlaveHas() throws Exception {
        BrokerServer master = group.startMaster("a");
        group.startSlave("b", 1);
        awaitInSync(master, 1);

        List<String> sent = traffic.send(0, 1);
        try (AdminClient admin = AdminClient.connect(group.nameServers())) {
            BrokerContents slave = admin.cluster().contents(group.member("b").address());
            await().atMost(Deadline.LONG).until(() -> slave.topics().containsKey("Orders"));
        }
        sent.addAll(traffic.send(1, MESSAGES - 1));
        group.stop("a");

        assertEquals(sent, traffic.consume(MESSAGES));
    }

    @Test
    void theLogsAreEqualAlsoAfterTheSlaveWasAway() throws Exception {
        BrokerServer master = group.startMaster("a");
        group.startSlave("b", 1);
        awaitInSync(master, 1);
        traffic.send(0, MESSAGES);
        group.stop("b");
        traffic.send(MESSAGES, MESSAGES);
        group.startSlave("b", 1);
        awaitInSync(master, 1);
        traffic.send(2 * MESSAGES, 10);

        group.stop("a");
        group.stop("b");

        assertArrayEquals(group.log("a"), group.log("b"));
    }

    @Test
    void withoutASlaveProducersAreTold() {
        group.startMaster("a");

        try (Producer producer = traffic.producer()) {
            assertEquals(
                    SendStatus.SLAVE_NOT_AVAILABLE, producer.send(Traffic.message(1)).status());
        }
    }

    @Test
    void aSlaveThatIsMadeMasterGoesOn() throws Exception {
        BrokerServer master = group.startMaster("a");
        group.startSlave("b", 1);
        awaitInSync(master, 1);
        List<String> sent = traffic.send(0, 100);
        group.stop("a");
        group.stop("b");

        group.start("b", "brokerRole=ASYNC_MASTER");
        sent.addAll(traffic.send(100, 100));
        Collections.sort(sent);

        assertEquals(sent, traffic.consume(200));
    }

    @Test
    void anOldMasterGivesUpWhatNobodyElseHas() throws Exception {
        BrokerServer master = group.startMaster("a");
        group.startSlave("b", 1);
        awaitInSync(master, 1);
        List<String> kept = traffic.send(0, 100);
        group.stop("b");
        traffic.send(100, 100); // only the old master has these
        group.stop("a");

        BrokerServer promoted = group.startMaster("b");
        kept.addAll(traffic.send(200, 100));
        group.startSlave("a", 1);
        awaitInSync(promoted, 1);
        group.stop("b");
        Collections.sort(kept);

        assertEquals(kept, traffic.consume(200));
    }

    @ParameterizedTest
    @ValueSource(strings = {"SYNC_MASTER", "ASYNC_MASTER"})
    void aMasterThatHasLostItsStoreDoesNotStart(String role) throws Exception {
        BrokerServer master = group.startMaster("a");
        group.startSlave("b", 1);
        awaitInSync(master, 1);
        traffic.send(0, 10);

        group.stop("a");
        MqException refusal =
                assertThrows(MqException.class, () -> group.start("empty", "brokerRole=" + role));

        assertTrue(refusal.getMessage().contains("make that one the master"), refusal.getMessage());
    }

    @Test
    void aSecondSynchronousMasterDoesNotStart() {
        BrokerServer master = group.startMaster("a");

        MqException refusal = assertThrows(MqException.class, () -> group.startMaster("b"));

        assertTrue(refusal.getMessage().contains(master.address()), refusal.getMessage());
    }

    private void awaitInSync(BrokerServer master, int replicas) {
        await().atMost(Duration.ofSeconds(30))
                .until(() -> group.status(master).inSyncReplicas() == replicas);
    }
}
