package io.apogeemq.gateway;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.assertRefused;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.named;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.Subscription;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.ByteString;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.InflaterInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What single SDKs, or single releases of them, rely on. The calls imitate theirs. */
@Live
class SdkHabitsTest {
    private static final int MIB = 1024 * 1024;

    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer broker;
    private static Gateway gateway;

    private final Stubs client = new Stubs(gateway);

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        broker =
                cluster.master(
                        "a",
                        "autoCreateSubscriptionGroup=false",
                        "maxMessageSize=" + 4 * MIB,
                        "mappedFileSizeCommitLog=" + 16 * MIB,
                        "transactionTimeOut=0",
                        "transactionCheckInterval=200",
                        "transactionCheckMax=1000");
        gateway = cluster.gatewayOf(broker);
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Creates a topic of one queue, and a group of the same name with one retry. */
    private static String topicAndGroup(String name, boolean isOrderly) {
        cluster.admin
                .groups()
                .update(
                        broker.address(),
                        SubscriptionGroupConfig.builder(name)
                                .consumeMessageOrderly(isOrderly)
                                .retryMaxTimes(1)
                                .build());
        return cluster.topic(name, 1, broker);
    }

    private static Stubs withUsualLimit(String language) {
        return new Stubs(
                        NettyChannelBuilder.forAddress("127.0.0.1", gateway.port()).usePlaintext(),
                        4 * MIB)
                .speaking(language);
    }

    private static Message.Builder ofSize(String topic, int bytes) {
        return message(topic, "").setBody(ByteString.copyFrom(new byte[bytes]));
    }

    private static void sendCompressed(String topic, int bytes) {
        try (Producer producer =
                Producer.builder()
                        .group("P")
                        .nameServers(cluster.servers.nameServers())
                        .maxMessageSize(bytes)
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            producer.send(io.apogeemq.common.message.Message.of(topic, new byte[bytes]));
        }
    }

    /** The limit of the first three is known. Any other client shows it by failing. */
    @ParameterizedTest
    @CsvSource({"HTTP,false", "DOTNET,true", "RUST,false", "OTHER,false", "ANOTHER,true"})
    void aMessageAboveTheLimitOfAClientHoldsUpNoOther(String language, boolean isOrderly) {
        String name = topicAndGroup("Limit" + language, isOrderly);
        client.send(message(name, "before"));
        client.send(ofSize(name, 4 * MIB - 10)); // only the whole response is too large
        client.send(message(name, "between"));
        sendCompressed(name, 5 * MIB);
        client.send(message(name, "behind"));
        cluster.awaitStored(name, 5);
        List<Message> got = new ArrayList<>();

        try (Stubs limited = withUsualLimit(language)) {
            Deadline.await(
                    () -> {
                        got.addAll(receiveAndAck(limited, name));
                        return got.size() >= 3 && deadLetters(name) == 2;
                    },
                    () -> bodies(got) + ", and dead letters: " + deadLetters(name));
        }

        assertEquals(List.of("before", "between", "behind"), bodies(got));
        got.forEach(it -> assertEquals(1, it.getSystemProperties().getDeliveryAttempt()));
    }

    private static List<Message> receiveAndAck(Stubs consumer, String name) {
        try {
            List<Message> got =
                    consumer.receive(
                                    receiving(name, name, "a")
                                            .setInvisibleDuration(Times.duration(30_000)))
                            .messages();
            got.forEach(
                    it -> assertCode(Code.OK, consumer.ack(name, name, handle(it)).getStatus()));
            return got;
        } catch (StatusRuntimeException e) {
            assertEquals(io.grpc.Status.Code.RESOURCE_EXHAUSTED, e.getStatus().getCode());
            return List.of();
        }
    }

    private static long deadLetters(String group) {
        String topic = "%DLQ%" + group;
        return cluster.admin.topics().findRoute(topic).isEmpty()
                ? 0
                : cluster.admin.topics().stats(topic).offsetTable().values().stream()
                        .mapToLong(it -> it.maxOffset())
                        .sum();
    }

    @Test
    void theLimitOfAClientIsNotOnTheSumOfABatch() {
        String name = topicAndGroup("Sum", false);
        client.send(ofSize(name, 4 * MIB - 1000));
        sendCompressed(name, 4 * MIB - 1000);

        try (Stubs node = withUsualLimit("HTTP")) {
            assertEquals(2, node.receive(receiving(name, name, "a"), 2).size());
        }
    }

    @Test
    void javaGetsMessagesOfAnySize() throws IOException {
        String name = topicAndGroup("AnySize", false);
        client.send(ofSize(name, 4 * MIB));
        sendCompressed(name, 17 * MIB);

        List<Message> got;
        try (Stubs java = new Stubs(gateway).speaking("JAVA")) {
            got = java.receive(receiving(name, name, "a"), 2);
        }

        assertEquals(4 * MIB, got.get(0).getBody().size());
        assertEquals(Encoding.GZIP, got.get(1).getSystemProperties().getBodyEncoding());
        assertArrayEquals(
                new byte[17 * MIB],
                new InflaterInputStream(got.get(1).getBody().newInput()).readAllBytes());
    }

    @Test
    void aLargeTransactionDoesNotEndTheTelemetryStream() throws InterruptedException {
        String topic = cluster.topic("LargeHalf", 1, broker);
        for (Message.Builder half : List.of(ofSize(topic, 4 * MIB), message(topic, "small"))) {
            half.getSystemPropertiesBuilder().setMessageType(MessageType.TRANSACTION);
            client.send(half);
        }

        try (Stubs node = withUsualLimit("HTTP")) {
            Stubs.TelemetryStream stream = node.asProducer(topic);
            stream.end.thenRun(() -> stream.onNext(TelemetryCommand.getDefaultInstance()));
            stream.next();

            for (int round = 0; round < 2; round++) {
                Message asked = stream.next().getRecoverOrphanedTransactionCommand().getMessage();
                assertEquals(List.of("small"), bodies(List.of(asked)));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void whatAPushConsumerHeldComesAgainSoonAfterItHasLeft(boolean isOrderly) {
        client.speaking("JAVA"); // others get no ordered batches
        String name = topicAndGroup("Left" + isOrderly, isOrderly);
        List.of("done", "open", "waiting").forEach(body -> client.send(message(name, body)));
        cluster.awaitStored(name, 3);
        ReceiveMessageRequest.Builder held = receiving(name, name, "a").setAutoRenew(true);
        long begin = System.nanoTime();
        client.ack(name, name, handle(client.receive(held, 3).get(0)));

        leave(name);

        try (Stubs successor = new Stubs(gateway).speaking("JAVA")) {
            List<Message> got = successor.receive(held, 2);
            assertEquals(List.of("open", "waiting"), bodies(got));
            got.forEach(it -> assertEquals(1, it.getSystemProperties().getDeliveryAttempt()));
        }
        assertTrue(Duration.ofNanos(System.nanoTime() - begin).toSeconds() < 50);
    }

    @Test
    void aConsumerThatLeavesEndsNoOtherLeases() {
        String name = topicAndGroup("Kept", false);
        List.of("timed", "of another", "held").forEach(body -> client.send(message(name, body)));
        try (Stubs other = new Stubs(gateway)) {
            client.receive(receiving(name, name, "a").setBatchSize(1), 1);
            other.receive(receiving(name, name, "a").setBatchSize(1).setAutoRenew(true), 1);
            client.receive(receiving(name, name, "a").setAutoRenew(true), 1);

            leave(name);

            assertEquals(List.of("held"), bodies(other.receive(receiving(name, name, "a"), 1)));
        }
    }

    private void leave(String group) {
        var request = NotifyClientTerminationRequest.newBuilder().setGroup(named(group));
        assertCode(Code.OK, client.call().notifyClientTermination(request.build()).getStatus());
    }

    /** Java's 5.0.3 names its wait only in the settings. */
    @Test
    void aReceiveWithoutAWaitHasThatOfTheSettings() throws InterruptedException {
        String name = topicAndGroup("OldWait", false);
        client
                .new TelemetryStream(
                        Settings.newBuilder()
                                .setClientType(ClientType.SIMPLE_CONSUMER)
                                .setSubscription(
                                        Subscription.newBuilder()
                                                .setGroup(named(name))
                                                .setLongPollingTimeout(Times.duration(200))))
                .next();
        long begin = System.nanoTime();

        Status status =
                client.receive(receiving(name, name, "a").clearLongPollingTimeout()).status();

        long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
        assertCode(Code.MESSAGE_NOT_FOUND, status);
        assertTrue(millis >= 150, () -> millis + " ms");
        assertFasterThan(Duration.ofSeconds(15), Duration.ofMillis(millis));
    }

    /** Python's SDK waits for its settings for ever. */
    @ParameterizedTest
    @CsvSource({
        "Missing,CONSUMER_GROUP_NOT_FOUND,updateSubGroup",
        "a b,ILLEGAL_CONSUMER_GROUP,letters"
    })
    void aConsumerOfAnUnusableGroupStartsAndItsReceivesSayWhy(
            String group, Code code, String advice) throws InterruptedException {
        cluster.topic("NoGroup", 1, broker);

        Stubs.TelemetryStream stream = client.speaking("PYTHON").asConsumer(group, "NoGroup");

        TelemetryCommand answer = stream.next();
        assertCode(Code.OK, answer.getStatus());
        assertEquals(32, answer.getSettings().getSubscription().getReceiveBatchSize());
        assertRefused(code, advice, client.receive(receiving(group, "NoGroup", "a")).status());
        assertFalse(stream.end.isDone());
    }

    /** With TLS, Node's SDK opens new connections for sends and heartbeats whenever it gets a route. */
    @Test
    void aProducerIsAskedAboutWhatItSentOverAnotherConnection() throws InterruptedException {
        Stubs.TelemetryStream stream = client.asProducer("Elsewhere");
        stream.next();
        String topic = cluster.topic("Elsewhere", 1, broker);
        var beat = HeartbeatRequest.newBuilder().setClientType(ClientType.PRODUCER).build();

        try (Stubs sending = sameClient();
                Stubs beating = sameClient();
                Stubs stranger = new Stubs(gateway)) {
            sending.send(message(topic, "open", it -> it.setMessageType(MessageType.TRANSACTION)));
            assertCode(Code.UNRECOGNIZED_CLIENT_TYPE, stranger.call().heartbeat(beat).getStatus());

            Deadline.await(
                    () -> {
                        assertCode(Code.OK, beating.call().heartbeat(beat).getStatus());
                        return stream.hasNext();
                    },
                    () -> "nobody asks about the transaction");
            Message asked = stream.next().getRecoverOrphanedTransactionCommand().getMessage();
            assertEquals(List.of("open"), bodies(List.of(asked)));
        }
    }

    private Stubs sameClient() {
        Stubs other = new Stubs(gateway);
        other.headers.put(Stubs.key("x-mq-client-id"), client.id); // the last value counts
        return other;
    }

    @Test
    void aProducerWithoutATelemetryStreamIsToldSo() throws InterruptedException {
        String topic = cluster.topic("NoStream", 1, broker);
        var beat = HeartbeatRequest.newBuilder().setClientType(ClientType.PRODUCER).build();
        client.send(message(topic, "served"));

        assertRefused(
                Code.UNRECOGNIZED_CLIENT_TYPE,
                "transactions",
                client.call().heartbeat(beat).getStatus());

        client.asProducer(topic).next();
        assertCode(Code.OK, client.call().heartbeat(beat).getStatus());
    }

    @ParameterizedTest
    @CsvSource({
        "PYTHON,5.1.2,PYTHON,V5_1_2,437",
        "HTTP,1.0.8,NODE_JS,V1_0_8,493",
        "GOLANG,v5.1.0-rc.1,GO,V5_1_0_RC_1,493",
        "COBOL,<b> 1,OTHER,UNKNOWN,493"
    })
    void aClientIsListedWithItsOwnLanguageAndVersion(
            String says, String version, String language, String release, int number)
            throws InterruptedException {
        String name = topicAndGroup("Listed" + says, false);

        client.speaking(says, version).asConsumer(name, name).next();
        client.asProducer(name).next();

        for (String list :
                List.of(
                        cluster.servers.admin("consumerConnection", "-g", name),
                        cluster.servers.admin("producerConnection", "-g", name, "-t", name))) {
            assertTrue(list.matches("(?s).* " + language + " +" + release + ".*"), list);
        }
        var producer = cluster.admin.cluster().producers(broker.address()).get(name).get(0);
        assertEquals(language, producer.language());
        assertEquals(number, producer.version());
        var labels = new StringBuilder();
        broker.metrics()
                .collect(
                        it ->
                                it.getDataPoints()
                                        .forEach(point -> labels.append(point.getLabels())));
        assertTrue(labels.toString().toUpperCase(Locale.ROOT).contains("VERSION=\"" + release));
    }

    @Test
    void emptyPartsOfAMessageAreLeftOut() {
        String name = topicAndGroup("Empty", false);

        client.send(
                message(
                                name,
                                "x",
                                it ->
                                        it.addKeys("")
                                                .addKeys("k")
                                                .setBornHost(" ")
                                                .setTraceContext(" "))
                        .putAllUserProperties(Map.of("empty", "", "", "nameless", "blank", " ")));

        Message got = client.receive(receiving(name, name, "a"), 1).get(0);
        assertEquals(Map.of("blank", " "), got.getUserPropertiesMap());
        assertEquals(List.of("k"), got.getSystemProperties().getKeysList());
    }

    @Test
    void aDelayedMessageMayHaveAGroup() {
        String topic = cluster.topic("LaterInGroup", 1, broker);
        var due = Times.timestamp(System.currentTimeMillis() + 100);

        client.send(
                message(
                        topic,
                        "x",
                        it ->
                                it.setMessageType(MessageType.DELAY)
                                        .setDeliveryTimestamp(due)
                                        .setMessageGroup("g")));

        assertEquals(
                "g", cluster.awaitStored(topic, 1).get(0).property("__SHARDINGKEY").orElse(""));
    }

    @Test
    void threeReservedPropertiesAreTheApplicationsToSet() {
        String topic = cluster.topic("Settable", 1, broker);
        var set =
                Map.of(
                        "__SHARDINGKEY",
                        "s",
                        "TRACE_CONTEXT",
                        "t",
                        "CHECK_IMMUNITY_TIME_IN_SECONDS",
                        "9");

        client.send(message(topic, "x").putAllUserProperties(set));
        client.send(message(topic, "x", it -> it.setMessageGroup("g")).putAllUserProperties(set));

        List<MessageExt> stored = cluster.awaitStored(topic, 2);
        set.forEach((name, value) -> assertEquals(value, stored.get(0).property(name).orElse("")));
        assertEquals("g", stored.get(1).property("__SHARDINGKEY").orElse(""));
    }
}
