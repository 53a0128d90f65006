package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendOptions;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic gets a second broker while its group is stopped. */
@Live
@GateOnly
class SecondBrokerTest {
    private static final int MESSAGES = 30;
    private static final int BODY_BYTES = 90_000;

    @Test
    void aStoppedGroupGetsAllThatIsStoredThereAndANewOneBeginsAtTheEnd(@TempDir Path folder) {
        try (BrokerGroup brokers = new BrokerGroup(folder);
                AdminClient admin = AdminClient.connect(brokers.nameServers());
                OurClients clients = new OurClients(brokers.nameServers())) {
            BrokerServer first = brokers.start("a", "brokerName=a");
            BrokerServer second = brokers.start("b", "brokerName=b", "fileReservedTime=0");
            Deadline.await(() -> admin.cluster().masters().size() == 2, () -> "no two masters");
            createTopic(brokers, first);
            assertEquals(List.of(), new PoppingGroup(admin, first.address()).pop());

            createTopic(brokers, second);
            Deadline.await(
                    () -> admin.topics().groupsOn(second.address(), "Orders").contains("P"),
                    () -> "the second broker has not learned of the group");
            Producer producer = clients.producer();
            for (int i = 0; i < MESSAGES; i++) {
                byte[] body = new byte[BODY_BYTES];
                new Random(i).nextBytes(body);
                producer.send(
                        Message.of("Orders", body),
                        SendOptions.DEFAULT.withSelector(
                                (queues, message) -> new MessageQueue("Orders", "b", 0)));
            }
            // Files expire one by one, and the queue's start must not move between the pops.
            String newestFile = String.valueOf(2 * BrokerGroup.LOG_FILE_BYTES);
            Deadline.await(
                    () -> {
                        brokers.admin("deleteExpiredCommitLog", "-b", second.address());
                        return brokers.rows(second).get("commitLogMinOffset").equals(newestFile);
                    },
                    () -> "the two full log files have not expired");

            var there = new PoppingGroup(admin, second.address());
            long start = firstOffset(there.pop("P", PopMessageRequestHeader.FROM_LAST));

            assertTrue(start > 0 && start < MESSAGES - 1, "begins at " + start);
            assertEquals(
                    start, firstOffset(there.pop("First", PopMessageRequestHeader.FROM_FIRST)));
            assertEquals(
                    MESSAGES - 1, firstOffset(there.pop("New", PopMessageRequestHeader.FROM_LAST)));
        }
    }

    private static void createTopic(BrokerGroup brokers, BrokerServer broker) {
        brokers.admin("updateTopic", "-b", broker.address(), "-t", "Orders", "-r", "1", "-w", "1");
    }

    private static long firstOffset(List<PoppedMessage> popped) {
        return popped.get(0).receipt().queueOffset();
    }
}
