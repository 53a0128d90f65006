package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.assertRefused;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.meanwhile;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.named;
import static io.apogeemq.gateway.Stubs.receiving;
import static io.apogeemq.gateway.Stubs.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.FilterExpression;
import apache.rocketmq.v2.FilterType;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.NotifyClientTerminationRequest;
import apache.rocketmq.v2.RecallMessageRequest;
import apache.rocketmq.v2.RecallMessageResponse;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.RecoverOrphanedTransactionCommand;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import io.apogeemq.admin.operations.group.MessageSkip;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.grpc.status.Statuses;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two masters, each with a gateway. Most calls go to the gateway of the one that has no part in them. */
@Live
class GatewayTest {
    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer a;
    private static BrokerServer b;
    private static Gateway atA;
    private static Gateway atB;

    private final Stubs client = new Stubs(atB);
    private final Stubs other = new Stubs(atA);

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        a =
                cluster.master(
                        "a",
                        "autoCreateTopicEnable=false",
                        "transactionTimeOut=100",
                        "transactionCheckInterval=1000",
                        "transactionCheckMax=1000");
        b = cluster.master("b", "autoCreateTopicEnable=false", "autoCreateSubscriptionGroup=false");
        atA = cluster.gatewayOf(a);
        atB = cluster.gatewayOf(b);
    }

    @AfterEach
    void closeClients() {
        client.close();
        other.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void aRouteHasAllMastersBehindTheEndpointsThatWereDialled() {
        cluster.topic(TopicConfig.of("Routed", 2, 1, QueuePermission.READ_WRITE), a, b);

        List<MessageQueue> queues = client.route("Routed").getMessageQueuesList();

        assertEquals(
                List.of("a 0 READ_WRITE", "b 0 READ_WRITE", "a 1 READ", "b 1 READ"),
                queues.stream()
                        .map(
                                it ->
                                        it.getBroker().getName()
                                                + ' '
                                                + it.getId()
                                                + ' '
                                                + it.getPermission())
                        .toList());
        queues.forEach(it -> assertEquals(Stubs.ENDPOINTS, it.getBroker().getEndpoints()));
        assertEquals(4, queues.get(0).getAcceptMessageTypesCount());
    }

    @Test
    void createsNoTopicUnlessBrokersDo() {
        assertRefused(Code.TOPIC_NOT_FOUND, "updateTopic", client.route("Absent").getStatus());
        assertRefused(Code.TOPIC_NOT_FOUND, "updateTopic", client.trySend(message("Absent", "x")));
        assertRefused(Code.ILLEGAL_TOPIC, "reserved", client.route(TopicName.SCHEDULE).getStatus());
        assertRefused(Code.ILLEGAL_TOPIC, "letters", client.route("a b").getStatus());

        cluster.topic("Deleted", 1, a);
        client.send(message("Deleted", "x"));
        cluster.admin.topics().delete(a.address(), "Deleted");

        assertCode(Code.TOPIC_NOT_FOUND, client.trySend(message("Deleted", "x")));
    }

    @Test
    void servesTlsOnTheSamePort() throws IOException {
        cluster.topic("Secure", 1, a);
        var trusting =
                GrpcSslContexts.forClient()
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build();

        try (var secure =
                new Stubs(
                        NettyChannelBuilder.forAddress("127.0.0.1", atB.port())
                                .sslContext(trusting))) {
            secure.send(message("Secure", "over TLS"));
        }

        assertEquals(
                List.of("over TLS"),
                bodies(client.receive(receiving("SecureGroup", "Secure", "a"), 1)));
    }

    @Test
    void aMessageKeepsAllItsPartsForBothKindsOfConsumers() throws Exception {
        cluster.topic("Whole", 1, a);
        Message.Builder sent =
                message(
                                "Whole",
                                "hello",
                                it ->
                                        it.setTag("red")
                                                .addKeys("k1")
                                                .addKeys("k2")
                                                .setBornHost("till-7")
                                                .setBornTimestamp(
                                                        Times.timestamp(1_700_000_000_123L))
                                                .setTraceContext("00-trace"))
                        .putUserProperties("größe", "四十二");

        SendResultEntry result = client.send(sent);
        Message got = other.receive(receiving("WholeGroup", "Whole", "a"), 1).get(0);
        MessageExt stored = cluster.awaitStored("Whole", 1).get(0);

        SystemProperties system = got.getSystemProperties();
        assertEquals(
                sent.putUserProperties("TRACE_CONTEXT", "00-trace").build(), // as Apache's proxy
                got.toBuilder()
                        .setSystemProperties(
                                system.toBuilder()
                                        .clearBodyDigest()
                                        .clearBodyEncoding()
                                        .clearMessageType()
                                        .clearStoreHost()
                                        .clearStoreTimestamp()
                                        .clearReceiptHandle()
                                        .clearQueueOffset()
                                        .clearInvisibleDuration()
                                        .clearDeliveryAttempt())
                        .build());
        assertEquals("5D41402ABC4B2A76B9719D911017C592", system.getBodyDigest().getChecksum());
        assertEquals(1, system.getDeliveryAttempt());
        assertEquals(result.getMessageId(), stored.msgId());
        assertEquals(Optional.of("red"), stored.tags());
        assertEquals(List.of("k1", "k2"), stored.keys());
        assertEquals(Optional.of("四十二"), stored.property("größe"));
        assertCode(Code.OK, client.ack("WholeGroup", "Whole", handle(got)).getStatus());
    }

    @Test
    void spreadsMessagesOverAllMastersAndKeepsAGroupInOneQueue() {
        cluster.topic("Spread", 2, a, b);
        cluster.topic("Grouped", 2, a, b);

        for (int i = 0; i < 8; i++) {
            client.send(message("Spread", "x"));
        }
        for (int i = 0; i < 8; i++) {
            (i % 2 == 0 ? client : other)
                    .send(message("Grouped", "m" + i, it -> it.setMessageGroup("order-1")));
        }

        cluster.awaitStored("Spread", 8);
        assertEquals(Set.of("a/0", "a/1", "b/0", "b/1"), cluster.stored("Spread").keySet());
        assertEquals(
                IntStream.range(0, 8).mapToObj(i -> "m" + i).toList(),
                cluster.awaitStored("Grouped", 8).stream()
                        .map(it -> new String(it.body(), UTF_8))
                        .toList());
        assertEquals(1, cluster.stored("Grouped").size());
    }

    @Test
    void storesTheMessagesOfOneRequestTogether() throws IOException {
        cluster.topic("Batch", 4, a);

        SendMessageResponse response =
                client.call()
                        .sendMessage(
                                Stubs.request(
                                        message("Batch", "one", it -> it.setTag("t")),
                                        gzipped("Batch", "two"),
                                        message("Batch", "three")));

        assertEquals(
                List.of(0L, 1L, 2L),
                response.getEntriesList().stream().map(SendResultEntry::getOffset).toList(),
                response::toString);
        List<Message> got = client.receive(receiving("BatchGroup", "Batch", "a"), 3);
        assertEquals(List.of("one", "two", "three"), bodies(got));
        assertEquals(
                response.getEntries(2).getMessageId(),
                got.get(2).getSystemProperties().getMessageId());
        assertEquals("t", got.get(0).getSystemProperties().getTag());
    }

    @Test
    void urgentMessagesComeFirstAlsoIfTheyWereSentTogether() {
        cluster.topic(
                TopicConfig.of("Ranked", 4, 4, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of("message.type", "PRIORITY")),
                a);
        IntFunction<Message.Builder> with =
                priority -> message("Ranked", "p" + priority, it -> it.setPriority(priority));
        client.send(with.apply(0));
        assertCode(Code.OK, client.trySend(with.apply(2), with.apply(2)));
        client.send(with.apply(9));
        client.send(with.apply(1));
        cluster.awaitStored("Ranked", 5);

        List<Message> got = client.receive(Stubs.receiving("Ranking", "Ranked", "a"), 5);

        assertEquals(
                List.of("p9", "p2", "p2", "p1", "p0"),
                got.stream().map(it -> it.getBody().toStringUtf8()).toList());
        assertEquals(9, got.get(0).getSystemProperties().getPriority());
        assertEquals(MessageType.PRIORITY, got.get(0).getSystemProperties().getMessageType());
        Code conflict = Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE;
        assertRefused(conflict, "same priority", client.trySend(with.apply(1), with.apply(2)));
        assertRefused(conflict, "takes PRIORITY", client.trySend(message("Ranked", "x")));
    }

    @Test
    void aTopicWithATypeTakesNoOther() {
        cluster.topic(
                TopicConfig.of("OnlyFifo", 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of("message.type", "FIFO")),
                a);

        assertEquals(
                List.of(MessageType.FIFO),
                client.route("OnlyFifo").getMessageQueues(0).getAcceptMessageTypesList());
        assertRefused(
                Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE,
                "message.type",
                client.trySend(message("OnlyFifo", "x")));
        client.send(message("OnlyFifo", "x", it -> it.setMessageGroup("g")));
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void compressedBodiesOfRemotingProducersArriveUnpacked(CompressionType type) {
        String topic = cluster.topic("Packed" + type, 1, a);
        List<String> sent = List.of("small ".repeat(1000), "large ".repeat(100_000), "plain");
        try (Producer producer =
                Producer.builder()
                        .group("P")
                        .nameServers(cluster.servers.nameServers())
                        .sendTimeout(Deadline.LONG)
                        .compression(type)
                        .build()) {
            sent.forEach(
                    body ->
                            producer.send(
                                    io.apogeemq.common.message.Message.of(
                                            topic, body.getBytes(UTF_8))));
        }

        assertEquals(sent, bodies(client.receive(receiving("PackedGroup", topic, "a"), 3)));
    }

    @Test
    void gzipIsUnpackedBeforeItIsStored() throws IOException {
        cluster.topic("Zipped", 1, a);

        client.send(gzipped("Zipped", "z".repeat(90_000)));

        MessageExt stored = cluster.awaitStored("Zipped", 1).get(0);
        assertFalse(stored.isCompressed());
        assertEquals("z".repeat(90_000), new String(stored.body(), UTF_8));
    }

    @Test
    void deliversADelayedMessageWhenItIsDueAndRecallsAnother() {
        cluster.topic("Later", 1, a);
        long due = System.currentTimeMillis() + 500;
        client.send(message("Later", "soon", it -> it.setDeliveryTimestamp(Times.timestamp(due))));
        SendResultEntry unwanted =
                client.send(
                        message(
                                "Later",
                                "never",
                                it -> it.setDeliveryTimestamp(Times.timestamp(due + 3_600_000))));

        RecallMessageResponse recalled = recall("Later", unwanted.getRecallHandle());
        Message got = client.receive(receiving("LaterGroup", "Later", "a"), 1).get(0);

        assertEquals(unwanted.getMessageId(), recalled.getMessageId(), recalled::toString);
        assertEquals(Times.timestamp(due), got.getSystemProperties().getDeliveryTimestamp());
        assertTrue(System.currentTimeMillis() >= due);
        assertRefused(Code.BAD_REQUEST, "no recall handle", recall("Later", "forged").getStatus());
        assertRefused(
                Code.ILLEGAL_DELIVERY_TIME,
                "timerMaxDelaySec",
                client.trySend(
                        message(
                                "Later",
                                "x",
                                it ->
                                        it.setDeliveryTimestamp(
                                                Timestamp.newBuilder()
                                                        .setSeconds(Long.MAX_VALUE)))));
    }

    private RecallMessageResponse recall(String topic, String handle) {
        return other.call()
                .recallMessage(
                        RecallMessageRequest.newBuilder()
                                .setTopic(named(topic))
                                .setRecallHandle(handle)
                                .build());
    }

    @Test
    void aPackedTopicGivesSingleMessagesOfBatchesAndTransactions() {
        cluster.topic(
                TopicConfig.of("Packed", 1, 1, QueuePermission.READ_WRITE)
                        .withAttributes(Map.of("queue.type", "BatchCQ")),
                a);
        assertCode(Code.OK, client.trySend(message("Packed", "m0"), message("Packed", "m1")));
        try (Producer producer =
                Producer.builder().nameServers(cluster.servers.nameServers()).group("P").build()) {
            producer.send(
                    Stream.of("m2", "m3", "m4")
                            .map(
                                    it ->
                                            io.apogeemq.common.message.Message.of(
                                                    "Packed", it.getBytes(StandardCharsets.UTF_8)))
                            .toList());
        }
        SendResultEntry half = client.send(transactional("Packed", "m5"));
        assertCode(
                Code.OK,
                other.end(
                        "Packed",
                        half.getMessageId(),
                        half.getTransactionId(),
                        TransactionResolution.COMMIT));

        List<Message> got = client.receive(receiving("PackedGroup", "Packed", "a"), 6);
        Message failed = got.get(3);
        String id = failed.getSystemProperties().getMessageId();

        assertEquals(List.of("m0", "m1", "m2", "m3", "m4", "m5"), bodies(got));
        assertCode(Code.OK, client.deadLetter("PackedGroup", "Packed", handle(failed), id));
        assertEquals(id, cluster.awaitStored("%DLQ%PackedGroup", 1).get(0).msgId());
    }

    @Test
    void anyGatewayEndsATransaction() {
        cluster.topic("Decided", 1, a);
        SendResultEntry dropped = client.send(transactional("Decided", "dropped"));
        SendResultEntry kept = client.send(transactional("Decided", "kept"));

        assertCode(
                Code.OK,
                other.end(
                        "Decided",
                        dropped.getMessageId(),
                        dropped.getTransactionId(),
                        TransactionResolution.ROLLBACK));
        assertCode(
                Code.INVALID_TRANSACTION_ID,
                other.end(
                        "Decided",
                        dropped.getMessageId(),
                        kept.getTransactionId(),
                        TransactionResolution.ROLLBACK));
        assertCode(
                Code.OK,
                other.end(
                        "Decided",
                        kept.getMessageId(),
                        kept.getTransactionId(),
                        TransactionResolution.COMMIT));

        assertEquals(
                List.of("kept"),
                bodies(client.receive(receiving("DecidedGroup", "Decided", "a"), 1)));
        assertCode(
                Code.PRECONDITION_FAILED,
                other.end(
                        "Decided",
                        kept.getMessageId(),
                        kept.getTransactionId(),
                        TransactionResolution.ROLLBACK));
        for (String forged : List.of("", "x", "1-1-a", "1-1-nobody")) {
            assertCode(
                    Code.INVALID_TRANSACTION_ID,
                    other.end("Decided", "id", forged, TransactionResolution.COMMIT));
        }
    }

    @Test
    void aProducerIsAskedAboutATransactionThatAnotherLeftOpen() throws InterruptedException {
        cluster.topic("Orphans", 1, a);
        Stubs.TelemetryStream stream = client.asProducer("Orphans");
        assertEquals(100_000, stream.next().getSettings().getPublishing().getMaxBodySize());
        assertCode(Code.OK, client.heartbeat());

        other.send(transactional("Orphans", "orphan"));
        RecoverOrphanedTransactionCommand asked =
                stream.next().getRecoverOrphanedTransactionCommand();

        Message half = asked.getMessage();
        assertEquals(List.of("orphan"), bodies(List.of(half)));
        assertCode(
                Code.OK,
                client.end(
                        half.getTopic().getName(),
                        half.getSystemProperties().getMessageId(),
                        asked.getTransactionId(),
                        TransactionResolution.COMMIT));
        cluster.awaitStored("Orphans", 1);
    }

    @Test
    void aConsumerGetsTheSettingsAndAssignmentsOfItsGroup() throws InterruptedException {
        cluster.topic("Assigned", 3, a);
        orderlyGroup("InOrder");

        Settings orderly = client.asConsumer("InOrder", "Assigned").next().getSettings();
        Settings created = other.asConsumer("Created", "Assigned").next().getSettings();

        assertTrue(orderly.getSubscription().getFifo());
        assertEquals(3, orderly.getBackoffPolicy().getMaxAttempts());
        assertEquals(3, client.assignment("InOrder", "Assigned").getAssignmentsCount());
        assertFalse(created.getSubscription().getFifo());
        assertEquals(17, created.getBackoffPolicy().getMaxAttempts());
        assertEquals(
                List.of(-1),
                other.assignment("Created", "Assigned").getAssignmentsList().stream()
                        .map(it -> it.getMessageQueue().getId())
                        .toList());
    }

    @Test
    void anOrderlyGroupWithOrderByKeyGetsMoreAssignmentsThanQueues() {
        cluster.topic("Keyed", 1, a);
        cluster.admin
                .groups()
                .update(
                        a.address(),
                        SubscriptionGroupConfig.builder("ByKey")
                                .consumeMessageOrderly(true)
                                .attributes(Map.of("+order", "key"))
                                .build());

        assertEquals(
                16,
                client.assignment("ByKey", "Keyed").getAssignmentsList().stream()
                        .distinct()
                        .count());
    }

    @Test
    void aGroupThatMayNotBeCreatedIsRefused() throws InterruptedException {
        cluster.topic("Strict", 1, b);

        Stubs.TelemetryStream stream = client.speaking("JAVA").asConsumer("Unknown", "Strict");

        assertRefused(Code.CONSUMER_GROUP_NOT_FOUND, "updateSubGroup", stream.next().getStatus());
        assertEquals(io.grpc.Status.Code.NOT_FOUND, stream.awaitEnd().getCode());
        assertCode(
                Code.CONSUMER_GROUP_NOT_FOUND, client.assignment("Unknown", "Strict").getStatus());
        assertCode(
                Code.CONSUMER_GROUP_NOT_FOUND,
                client.receive(receiving("Unknown", "Strict", "b")).status());
    }

    @Test
    void toolsReachAConsumerUntilItLeaves() throws InterruptedException {
        cluster.topic("Watched", 1, a);
        other.send(message("Watched", "try me"));
        var message = new LocatedMessage("a", cluster.awaitStored("Watched", 1).get(0));
        Stubs.TelemetryStream stream = client.asConsumer("Watchers", "Watched");
        stream.next();
        Deadline.await(
                () ->
                        members("Watchers").contains(client.id)
                                && cluster.admin.topics().findRoute("%RETRY%Watchers").isPresent(),
                () -> "no member");

        var info = meanwhile(() -> cluster.admin.groups().runningInfo("Watchers", client.id));
        var result =
                info.thenApplyAsync(
                        it ->
                                cluster.admin
                                        .messages()
                                        .consumeDirectly(message, "Watchers", client.id));
        result.whenComplete(
                (done, failure) -> stream.onNext(TelemetryCommand.getDefaultInstance()));
        for (TelemetryCommand asked = stream.next(); !result.isDone(); asked = stream.next()) {
            stream.out.onNext(answerTo(asked));
        }

        assertEquals("Watched", soon(info).subscriptionSet().get(0).topic());
        assertEquals("CR_SUCCESS", soon(result).consumeResult());
        assertCode(
                Code.OK,
                client.call()
                        .notifyClientTermination(
                                NotifyClientTerminationRequest.getDefaultInstance())
                        .getStatus());
        Deadline.await(() -> members("Watchers").isEmpty(), () -> "still a member");
        assertFalse(stream.end.isDone(), "Node's SDK wants to end the stream itself");
        stream.out.onCompleted();
        assertTrue(stream.awaitEnd().isOk());
    }

    private static TelemetryCommand answerTo(TelemetryCommand asked) {
        TelemetryCommand.Builder answer = TelemetryCommand.newBuilder().setStatus(Statuses.OK);
        if (asked.hasVerifyMessageCommand()) {
            assertEquals(
                    "try me",
                    asked.getVerifyMessageCommand().getMessage().getBody().toStringUtf8());
            answer.getVerifyMessageResultBuilder()
                    .setNonce(asked.getVerifyMessageCommand().getNonce());
        } else {
            answer.getThreadStackTraceBuilder()
                    .setNonce(asked.getPrintThreadStackTraceCommand().getNonce());
        }
        return answer.build();
    }

    private static List<String> members(String group) {
        return cluster.admin.groups().members(a.address(), group).stream()
                .flatMap(it -> it.connectionSet().stream())
                .map(ClientConnection::clientId)
                .toList();
    }

    @Test
    void aWaitingReceiveGetsTheNextMessage() {
        cluster.topic("Awaited", 1, a);
        assertCode(
                Code.MESSAGE_NOT_FOUND,
                client.receive(receiving("Waiters", "Awaited", "a")).status());
        var waiting =
                meanwhile(
                        () ->
                                client.receive(
                                        receiving("Waiters", "Awaited", "a")
                                                .setLongPollingTimeout(Times.duration(60_000))));

        other.send(message("Awaited", "now"));

        assertEquals(List.of("now"), bodies(soon(waiting).messages()));
    }

    @Test
    void comparesTagsExactlyAndChecksFilters() {
        cluster.topic("Filtered", 1, a);
        for (String tag : List.of("Aa", "BB", "Aa")) { // the same hash
            client.send(
                    message("Filtered", tag, it -> it.setTag(tag)).putUserProperties("name", tag));
        }

        assertEquals(
                List.of("Aa", "Aa"),
                bodies(client.receive(filtered("ByTag", FilterType.TAG, "Aa || C"), 2)));
        assertEquals(
                List.of("BB"),
                bodies(client.receive(filtered("BySql", FilterType.SQL, "name = 'BB'"), 1)));
        assertCode(
                Code.ILLEGAL_FILTER_EXPRESSION,
                client.receive(filtered("BySql", FilterType.SQL, "name = = 1")).status());
        assertCode(
                Code.ILLEGAL_FILTER_EXPRESSION,
                client.receive(filtered("ByTag", FilterType.TAG, "||")).status());
    }

    private static ReceiveMessageRequest.Builder filtered(
            String group, FilterType type, String expression) {
        return receiving(group, "Filtered", "a")
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(type).setExpression(expression));
    }

    @Test
    void aMessageComesAgainUntilItIsSentToTheDeadLetters() {
        cluster.topic("Failing", 1, a);
        String id = client.send(message("Failing", "poison")).getMessageId();
        var request =
                receiving("Failers", "Failing", "a").clearInvisibleDuration().setAutoRenew(true);
        Message first = client.receive(request, 1).get(0);

        assertCode(Code.OK, other.change("Failers", "Failing", handle(first), 1).getStatus());
        Message second = client.receive(request, 1).get(0);
        String renewed =
                client.change("Failers", "Failing", handle(second), 3_600_000).getReceiptHandle();
        assertCode(Code.OK, other.deadLetter("Failers", "Failing", renewed, id));

        assertEquals(2, second.getSystemProperties().getDeliveryAttempt());
        assertEquals("Failing", second.getTopic().getName());
        cluster.awaitStored("%DLQ%Failers", 1);
        Message dead = client.receive(receiving("Undertakers", "%DLQ%Failers", "a"), 1).get(0);
        assertEquals(id, dead.getSystemProperties().getMessageId());
        assertEquals("Failing", dead.getSystemProperties().getDeadLetterQueue().getTopic());
    }

    @Test
    void acknowledgementsThatShareARequestEndOnlyTheirOwnLeases() {
        cluster.topic("Shared", 1, a);
        for (int i = 0; i < 4; i++) {
            client.send(message("Shared", "m" + i));
        }
        cluster.awaitStored("Shared", 4);
        List<String> handles =
                client.receive(receiving("Sharers", "Shared", "a"), 4).stream()
                        .map(Stubs::handle)
                        .toList();
        String neverSent = handles.get(3).replace(" a 0 3 ", " a 0 9 ");

        var answer =
                client.ack(
                        "Sharers",
                        "Shared",
                        handles.get(1),
                        neverSent,
                        handles.get(0),
                        handles.get(3));

        assertEquals(
                List.of(true, false, true, true),
                answer.getEntriesList().stream()
                        .map(it -> it.getStatus().getCode() == Code.OK)
                        .toList());
        assertEquals(
                List.of(handles.get(2)),
                handles.stream()
                        .filter(
                                it ->
                                        client.change("Sharers", "Shared", it, 60_000)
                                                        .getStatus()
                                                        .getCode()
                                                == Code.OK)
                        .toList());
    }

    @Test
    void anOrderlyGroupGetsNothingBehindAMessageThatIsOpen() {
        cluster.topic("Steps", 1, a);
        orderlyGroup("Steppers");
        client.send(message("Steps", "1", it -> it.setMessageGroup("g")));
        client.send(message("Steps", "2", it -> it.setMessageGroup("g")));
        var request = receiving("Steppers", "Steps", "a").setBatchSize(1);

        client.receive(request.setAttemptId("lost"), 1);
        Status blocked = other.receive(request.setAttemptId("another")).status();
        Message again = other.receive(request.setAttemptId("lost"), 1).get(0);
        assertCode(Code.OK, other.ack("Steppers", "Steps", handle(again)).getStatus());

        assertCode(Code.MESSAGE_NOT_FOUND, blocked);
        assertEquals("g", again.getSystemProperties().getMessageGroup());
        assertEquals(List.of("1"), bodies(List.of(again)));
        assertEquals(List.of("2"), bodies(client.receive(request.setAttemptId("next"), 1)));
    }

    @Test
    void aPushConsumerThatRepeatsAnAttemptGetsWhatItHasMissedAndNothingElse() {
        cluster.topic("Late", 1, a);
        var request = receiving("Waiters", "Late", "a").clearInvisibleDuration().setAutoRenew(true);
        client.send(message("Late", "in work"));
        client.receive(request.setAttemptId("arrived"), 1);
        client.send(message("Late", "missed"));
        client.receive(request.setAttemptId("lost"), 1);

        List<Message> again = client.receive(request.setAttemptId("lost"), 1);

        assertEquals(List.of("missed"), bodies(again));
        assertEquals(1, again.get(0).getSystemProperties().getDeliveryAttempt());
        assertCode(Code.MESSAGE_NOT_FOUND, client.receive(request.setAttemptId("next")).status());
    }

    @Test
    void aSkipPassesOneOpenMessageAndLosesNoOther() {
        orderlyGroup("InOrder");
        for (String name : List.of("InOrder", "AnyOrder")) {
            cluster.topic(name, 1, a);
            client.send(message(name, "1", it -> it.setMessageGroup("g")));
            client.send(message(name, "2", it -> it.setMessageGroup("g")));
            var request = receiving(name, name, "a").setBatchSize(2);
            client.receive(request.setAttemptId("stuck"), 2);

            new MessageSkip(
                            cluster.admin,
                            a.address(),
                            name,
                            new io.apogeemq.common.topic.MessageQueue(name, "a", 0))
                    .skip(0);

            assertEquals(List.of("2"), bodies(client.receive(request.setAttemptId("next"), 1)));
        }
    }

    private static void orderlyGroup(String name) {
        cluster.admin
                .groups()
                .update(
                        a.address(),
                        SubscriptionGroupConfig.builder(name)
                                .consumeMessageOrderly(true)
                                .retryMaxTimes(2)
                                .build());
    }

    private static Message.Builder transactional(String topic, String body) {
        return message(topic, body, it -> it.setMessageType(MessageType.TRANSACTION));
    }

    private static Message.Builder gzipped(String topic, String body) throws IOException {
        ByteString.Output packed = ByteString.newOutput();
        try (var out = new GZIPOutputStream(packed)) {
            out.write(body.getBytes(UTF_8));
        }
        return message(topic, "", it -> it.setBodyEncoding(Encoding.GZIP))
                .setBody(packed.toByteString());
    }
}
