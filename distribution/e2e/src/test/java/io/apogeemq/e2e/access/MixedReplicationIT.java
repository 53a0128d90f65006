package io.apogeemq.e2e.access;

import static io.apogeemq.e2e.access.Settings.ADMIN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendStatus;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.OurClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache's broker and ours follow each other while both have access control. */
@Nightly
class MixedReplicationIT {
    private static final Settings GROUP =
            Settings.NONE
                    .with("brokerName", "group")
                    .with("mappedFileSizeCommitLog", Integer.toString(4 << 20));
    private static final Settings MASTER = GROUP.with("brokerRole", "SYNC_MASTER");
    private static final Settings SLAVE = GROUP.with("brokerRole", "SLAVE").with("brokerId", "1");
    private static final Settings OURS = Settings.USERS.and(Settings.PATIENT);

    @TempDir Path directory;
    private SecuredCluster cluster;

    @BeforeEach
    void start() {
        cluster = new SecuredCluster(directory);
        cluster.startNameServer(Settings.NONE);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void ourSlaveFollowsApachesMasterAsItsInnerUser() {
        try (ApacheBroker master = apache(MASTER)) {
            cluster.startBroker("ours", OURS.and(SLAVE));

            assertReplicates(master.address());
            cluster.startBroker("ours", OURS.and(SLAVE)); // now it has records to compare
            assertReplicates(master.address());
        }
    }

    /** That master has no users to give, and the operator wants to watch the copy. */
    @Test
    void ourEmptySlaveAdmitsItsOwnUsersWhileItCopiesFromApachesMaster() {
        try (ApacheBroker master = apache(GROUP.with("haTransferBatchSize", "1"));
                AdminClient admin = AdminClient.connect(cluster.nameServers(), ADMIN);
                OurClients clients = new OurClients(cluster.nameServers())) {
            createTopic(admin, master.address());
            Producer producer = clients.producer(it -> it.credentials(ADMIN));
            byte[] body = new byte[90_000];
            new Random(1).nextBytes(body);
            for (int i = 0; i < 40; i++) {
                producer.send(Message.builder("Orders").body(body).build());
            }

            cluster.startBroker("ours", OURS.and(SLAVE));

            String copied =
                    admin.cluster().brokerStatus(cluster.address("ours")).get("commitLogMaxOffset");
            assertTrue(Long.parseLong(copied) < 40L * body.length, copied);
        }
    }

    @Test
    void apachesSlaveFollowsFromATrustedAddress() {
        cluster.startBroker("ours", OURS.and(MASTER).with("trustedServerAddresses", "127.0.0.1"));

        try (ApacheBroker slave = apache(SLAVE);
                AdminClient admin = AdminClient.connect(cluster.nameServers(), ADMIN)) {
            assertReplicates(cluster.address("ours"));
            assertEquals(
                    slave.address(),
                    admin.cluster().brokerAt(slave.address()).orElseThrow().address());
        }
    }

    private ApacheBroker apache(Settings role) {
        return new ApacheBroker(
                        directory.resolve("apache"),
                        cluster.nameServers(),
                        Settings.APACHE_USERS
                                .and(role)
                                // Else its master acknowledges without a slave.
                                .with("totalReplicas", "2")
                                .with("inSyncReplicas", "2")
                                .values())
                .start();
    }

    /** A synchronous master acknowledges only what its slave has. */
    private void assertReplicates(String master) {
        try (AdminClient admin = AdminClient.connect(cluster.nameServers(), ADMIN);
                OurClients clients = new OurClients(cluster.nameServers())) {
            createTopic(admin, master);
            Producer producer = clients.producer(it -> it.credentials(ADMIN));
            Deadline.await(
                    Duration.ofMillis(200),
                    () -> isAcknowledged(producer),
                    () -> "no slave follows " + master);
        }
    }

    private static void createTopic(AdminClient admin, String master) {
        admin.topics().update(master, TopicConfig.of("Orders", 1, 1, QueuePermission.READ_WRITE));
        Deadline.await(() -> admin.topics().findRoute("Orders").isPresent(), () -> "no route");
    }

    private static boolean isAcknowledged(Producer producer) {
        try {
            return producer.send(OurClients.message("Orders", 0)).status() == SendStatus.SEND_OK;
        } catch (MqException e) { // Apache's master refuses sends until it has a slave
            return false;
        }
    }
}
