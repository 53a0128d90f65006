package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.message;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.message.Times;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A send that is stored but not safe fails, and SDKs repeat it. The master "a" has no slave at first. */
@Live
class UnconfirmedSendsTest {
    @TempDir Path directory;
    private GatewayCluster cluster;
    private BrokerServer a;
    private Stubs client;

    @BeforeEach
    void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a =
                cluster.master(
                        "a",
                        "brokerRole=SYNC_MASTER",
                        "brokerIP2=127.0.0.1",
                        "slaveTimeout=600000",
                        "syncFlushTimeout=600000",
                        "transactionTimeOut=600000");
        client = new Stubs(cluster.gatewayOf(a));
        cluster.topic("T", 4, a);
        cluster.topic("Probe", 1, a);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private SendMessageResponse send(SendMessageRequest request) {
        return client.call().sendMessage(request);
    }

    @Test
    void everyKindIsStoredOnceAndSucceedsOnlyWhenItIsSafe() {
        cluster.topic(
                TopicConfig.named("Packed").withAttributes(QueueLayout.PACKED.attributes()), a);
        var due = Times.timestamp(System.currentTimeMillis() + 3_600_000);
        List<SendMessageRequest> requests =
                List.of(
                        Stubs.request(message("T", "plain")),
                        Stubs.request(message("T", "one"), message("T", "two")),
                        Stubs.request(message("T", "fifo", it -> it.setMessageGroup("g"))),
                        Stubs.request(message("T", "delayed", it -> it.setDeliveryTimestamp(due))),
                        Stubs.request(
                                message(
                                        "T",
                                        "half",
                                        it -> it.setMessageType(MessageType.TRANSACTION))),
                        Stubs.request(message("Packed", "one"), message("Packed", "two")));
        for (int attempt = 0; attempt < 3; attempt++) {
            requests.forEach(it -> assertCode(Code.HA_NOT_AVAILABLE, send(it).getStatus()));
        }

        startSlave();
        List<SendMessageResponse> answers = requests.stream().map(this::send).toList();
        answers.forEach(it -> assertCode(Code.OK, it.getStatus()));

        assertEquals(2, answers.get(1).getEntriesCount());
        SendResultEntry delayed = answers.get(3).getEntries(0);
        assertEquals(0, delayed.getOffset());
        assertFalse(delayed.getRecallHandle().isEmpty());
        SendResultEntry half = answers.get(4).getEntries(0);
        assertEquals(1, cluster.admin.transactions().open(a.address(), 0, 10).open());
        assertCode(
                Code.OK,
                client.end(
                        "T",
                        half.getMessageId(),
                        half.getTransactionId(),
                        TransactionResolution.COMMIT));
        cluster.awaitStored("T", 5);
        assertEquals(1, answers.get(5).getEntries(1).getOffset());
        cluster.awaitStored("Packed", 2);
    }

    private void startSlave() {
        cluster.servers.startSlave("slave", 1, "brokerName=a", "flushDiskType=SYNC_FLUSH");
        Deadline.await(
                () -> client.trySend(message("Probe", "x")).getCode() == Code.OK,
                () -> "the slave does not count");
    }

    @Test
    void aSlowSlaveIsReportedInTimeForTheRepeatToBeRecognised() {
        startSlave();

        assertStoredOnce(
                "T",
                Set.of(
                        Code.SLAVE_PERSISTENCE_TIMEOUT,
                        Code.HA_NOT_AVAILABLE), // if it counts as out of sync by then
                cluster.servers.disk("slave").stallLog(true));
    }

    @Test
    void soIsASlowDisk() {
        cluster.topic(
                "Flushed",
                4,
                cluster.master("b", "flushDiskType=SYNC_FLUSH", "syncFlushTimeout=600000"));
        client.route("Flushed");

        assertStoredOnce(
                "Flushed",
                Set.of(Code.MASTER_PERSISTENCE_TIMEOUT),
                cluster.servers.disk("b").stallLog(false));
    }

    @Test
    void theSlaveThatIsBehindIsNotAskedAboutTopics() {
        startSlave();
        CompletableFuture<Void> stall = cluster.servers.disk("slave").stallLog(true);
        var creation = Stubs.meanwhile(() -> cluster.topic("New", 1, a));
        try {
            Deadline.await(
                    () -> cluster.admin.topics().findRoute("New").isPresent(), () -> "no route");
            var hurried = client.call().withDeadlineAfter(Duration.ofSeconds(3));
            assertNotEquals(
                    Code.OK,
                    hurried.sendMessage(Stubs.request(message("Probe", "x")))
                            .getStatus()
                            .getCode());

            assertCode(Code.OK, client.route("New").getStatus());
        } finally {
            stall.complete(null);
        }
        Stubs.soon(creation);
    }

    /** The master is set to wait far longer than the client does. */
    private void assertStoredOnce(
            String topic, Set<Code> whileStalled, CompletableFuture<Void> stall) {
        SendMessageRequest request = Stubs.request(message(topic, "slow"));
        try {
            var hurried = client.call().withDeadlineAfter(Duration.ofSeconds(3));
            var status = hurried.sendMessage(request).getStatus();
            assertTrue(whileStalled.contains(status.getCode()), status::toString);
        } finally {
            stall.complete(null);
        }

        Deadline.await(() -> send(request).getStatus().getCode() == Code.OK, () -> "not safe");
        cluster.awaitStored(topic, 1);
    }

    @Test
    void aRepeatGoesToNoOtherMaster() {
        cluster.topic("Two", 1, a, cluster.master("b"));
        Message.Builder sent = message("Two", "0");
        while (client.trySend(sent).getCode() == Code.OK) {
            sent = message("Two", "1");
        }

        assertCode(Code.HA_NOT_AVAILABLE, client.trySend(sent));
        assertCode(Code.HA_NOT_AVAILABLE, client.trySend(sent));
        Deadline.await(() -> cluster.stored("Two").containsKey("a/0"), () -> "not stored");
        assertEquals(1, cluster.stored("Two").get("a/0").size());
        Deadline.await(
                () ->
                        client.trySend(message("Two", "x")).getCode() == Code.OK
                                && client.trySend(message("Two", "y")).getCode() == Code.OK,
                () -> "new messages still go to both masters in turn");
    }

    @Test
    void anotherMessageWithTheSameIdIsStored() {
        Message.Builder sent = message("T", "first");
        assertCode(Code.HA_NOT_AVAILABLE, client.trySend(sent));

        sent.setBody(ByteString.copyFromUtf8("other"));
        assertCode(Code.HA_NOT_AVAILABLE, client.trySend(sent));

        assertEquals(
                Set.of("first", "other"),
                cluster.awaitStored("T", 2).stream()
                        .map(it -> ByteString.copyFrom(it.body()).toStringUtf8())
                        .collect(Collectors.toSet()));
    }
}
