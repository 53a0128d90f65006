package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.named;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.RetryPolicy;
import apache.rocketmq.v2.SendResultEntry;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import apache.rocketmq.v2.TransactionResolution;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.remoting.protocol.pop.Receipt;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The SDKs for Go, C# and C++ can't run in this build, so these calls imitate theirs. */
@Live
class ImitatedSdksTest {
    private static final List<String> FIVE = List.of("1", "2", "3", "4", "5");

    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer broker;
    private static Gateway gateway;

    private final Stubs client = new Stubs(gateway);
    private final String name = client.id; // of its topic and its group

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        broker = startBroker("0");
        gateway = cluster.gatewayOf(broker);
    }

    private static BrokerServer startBroker(String port) {
        return cluster.master(
                "a",
                "listenPort=" + port,
                "autoCreateSubscriptionGroup=false",
                "transactionTimeOut=0",
                "transactionCheckInterval=200",
                "transactionCheckMax=1000");
    }

    @AfterEach
    void closeClient() {
        client.close();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private void create(UnaryOperator<SubscriptionGroupConfig.Builder> group) {
        cluster.admin
                .groups()
                .update(
                        broker.address(),
                        group.apply(SubscriptionGroupConfig.builder(name)).build());
        cluster.topic(name, 1, broker);
    }

    private ReceiveMessageRequest.Builder pushing() {
        return receiving(name, name, "a").setAutoRenew(true);
    }

    private Message sendAndReceive(ReceiveMessageRequest.Builder request) {
        client.send(message(name, "only"));
        return client.receive(request, 1).get(0);
    }

    @ParameterizedTest
    @CsvSource({
        "GOLANG,true,1",
        "CPP,true,1",
        "DOTNET,true,1",
        "COBOL,true,1",
        "JAVA,true,5",
        "GOLANG,false,5"
    })
    void anOrderlyPushConsumerGetsBatchesOnlyIfItsSdkTakesThemInTurn(
            String language, boolean isPush, int batch) throws InterruptedException {
        create(it -> it.consumeMessageOrderly(true));
        FIVE.forEach(body -> client.speaking(language).send(message(name, body)));
        cluster.awaitStored(name, 5);
        client.asConsumer(name, name).next();

        assertEquals(
                FIVE.subList(0, batch), bodies(client.receive(pushing().setAutoRenew(isPush), 1)));
    }

    @ParameterizedTest
    @CsvSource({
        "GOLANG,true,false,1",
        "GOLANG,true,true,1",
        "DOTNET,true,true,1",
        "JAVA,true,true,5",
        "JAVA,false,true,1"
    })
    void soDoesALitePushConsumer(String language, boolean isOrderly, boolean renews, int batch) {
        var topic = TopicConfig.of(name, 1, 1, QueuePermission.READ_WRITE);
        cluster.admin.topics().update(broker.address(), topic, "+message.type=LITE");
        create(
                it ->
                        it.consumeMessageOrderly(isOrderly)
                                .attributes(
                                        Map.of(
                                                "+" + LiteAttributes.BIND_TOPIC,
                                                name,
                                                "+" + LiteAttributes.WILDCARD,
                                                "true")));
        FIVE.forEach(
                body ->
                        client.speaking(language)
                                .send(message(name, body, it -> it.setLiteTopic("chat"))));
        cluster.awaitStored(name, 5);

        client.call()
                .heartbeat(
                        HeartbeatRequest.newBuilder()
                                .setGroup(named(name))
                                .setClientType(ClientType.LITE_PUSH_CONSUMER)
                                .build());

        assertEquals(
                FIVE.subList(0, batch), bodies(client.receive(pushing().setAutoRenew(renews), 1)));
    }

    /** After a change of its gateway, a consumer with a full cache sends only heartbeats. */
    @ParameterizedTest
    @CsvSource({
        "GOLANG,PUSH_CONSUMER,OK,OK",
        "GOLANG,SIMPLE_CONSUMER,INVALID_RECEIPT_HANDLE,INVALID_RECEIPT_HANDLE",
        "JAVA,PUSH_CONSUMER,INVALID_RECEIPT_HANDLE,OK"
    })
    void aPushConsumerGetsNoRefusalThatItWouldRepeatForEver(
            String language, ClientType type, Code ofChange, Code ofDeadLetter) {
        create(it -> it);
        Message got = sendAndReceive(receiving(name, name, "a"));
        cluster.servers.admin("resetOffsetByTime", "-g", name, "-t", name, "-s", "0");

        try (Stubs moved = new Stubs(gateway).speaking(language)) {
            moved.call()
                    .heartbeat(
                            HeartbeatRequest.newBuilder()
                                    .setGroup(named(name))
                                    .setClientType(type)
                                    .build());

            assertCode(ofChange, moved.change(name, name, handle(got), 1000).getStatus());
            assertCode(
                    ofDeadLetter,
                    moved.deadLetter(
                            name, name, handle(got), got.getSystemProperties().getMessageId()));
            assertEquals(List.of("only"), bodies(moved.receive(pushing(), 1)));
        }
    }

    @Test
    void noAnswerOfCSharpToACheckGetsAnErrorAndTheBrokerStillDecides() throws InterruptedException {
        create(it -> it);
        Stubs.TelemetryStream stream = client.speaking("DOTNET").asProducer(name);
        stream.next();
        SendResultEntry half;
        try (Stubs dying = new Stubs(gateway)) {

            half =
                    dying.send(
                            message(
                                    name,
                                    "half",
                                    it -> it.setMessageType(MessageType.TRANSACTION)));
        }
        String check = stream.next().getRecoverOrphanedTransactionCommand().getTransactionId();
        assertTrue(check.startsWith("commit-only:"), check);

        assertCode(
                Code.OK,
                client.end(name, half.getMessageId(), check, TransactionResolution.ROLLBACK));
        assertEquals(1, cluster.admin.transactions().open(broker.address(), 0, 1).open());
        assertCode(
                Code.OK,
                client.end(name, half.getMessageId(), check, TransactionResolution.COMMIT));
        cluster.awaitStored(name, 1);
    }

    @Test
    void onlyTheOwnCommitOfCSharpIsRefusedWhenItComesTooLate() throws InterruptedException {
        create(it -> it);
        Stubs.TelemetryStream stream = client.speaking("DOTNET").asProducer(name);
        stream.next();
        SendResultEntry half =
                client.send(
                        message(name, "half", it -> it.setMessageType(MessageType.TRANSACTION)));
        String check = stream.next().getRecoverOrphanedTransactionCommand().getTransactionId();
        assertCode(
                Code.OK,
                client.end(
                        name,
                        half.getMessageId(),
                        half.getTransactionId(),
                        TransactionResolution.ROLLBACK));

        assertCode(
                Code.OK,
                client.end(name, half.getMessageId(), check, TransactionResolution.COMMIT));
        assertCode(
                Code.PRECONDITION_FAILED,
                client.end(
                        name,
                        half.getMessageId(),
                        half.getTransactionId(),
                        TransactionResolution.COMMIT));
    }

    @Test
    void settingsThatMeetAStoppedBrokerEndNoStream() throws InterruptedException {
        try (Stubs producer = new Stubs(gateway).speaking("DOTNET")) {
            Stubs.TelemetryStream stream =
                    producer
                    .new TelemetryStream(
                            Settings.newBuilder().setPublishing(Publishing.getDefaultInstance()));
            Settings settings = stream.next().getSettings();
            String port = broker.address().replaceFirst(".*:", "");
            cluster.servers.stop("a");
            stream.out.onNext(TelemetryCommand.newBuilder().setSettings(settings).build());
            assertCode(Code.PROXY_TIMEOUT, producer.heartbeat()); // it fails behind the settings

            broker = startBroker(port);
            stream.out.onNext(TelemetryCommand.newBuilder().setSettings(settings).build());

            assertCode(Code.OK, stream.next().getStatus());
        }
    }

    @Test
    void shortLivedClientsOfOneConnectionMakeRoomForNewOnes() throws InterruptedException {
        create(it -> it);
        Stubs.TelemetryStream lasting = client.asProducer(name);
        lasting.next();
        for (int i = 0; i < 300; i++) {
            client.headers.discardAll(Stubs.key("x-mq-client-id"));
            client.headers.put(Stubs.key("x-mq-client-id"), "brief" + i);
            client.send(message(name, "once"));
        }

        assertFalse(lasting.end.isDone());
    }

    @Test
    void aClosedConsumerOfCppLeavesItsGroupAndItsLeaseRunsToItsEnd() throws InterruptedException {
        create(it -> it.consumeMessageOrderly(true));
        Stubs.TelemetryStream stream = client.speaking("CPP").asConsumer(name, name);
        stream.next();
        Message got = sendAndReceive(pushing());

        stream.out.onCompleted();

        Deadline.await(Duration.ofMillis(100), () -> members() == 0, () -> "it is still a member");
        try (Stubs next = new Stubs(gateway)) {
            assertCode(Code.MESSAGE_NOT_FOUND, next.receive(pushing()).status());
            assertCode(Code.OK, next.ack(name, name, handle(got)).getStatus());
        }
    }

    private long members() {
        return cluster.servers
                .admin("groupList")
                .lines()
                .filter(it -> it.startsWith(name))
                .mapToLong(it -> Long.parseLong(it.split(" +", -1)[2]))
                .sum();
    }

    @Test
    void theRetriesOfCppFollowThePolicyOfItsGroup() throws InterruptedException {
        create(it -> it.groupRetryPolicy(new GroupRetryPolicy.Exponential(5000, 20_000, 2)));
        RetryPolicy told =
                client.speaking("CPP")
                        .asConsumer(name, name)
                        .next()
                        .getSettings()
                        .getBackoffPolicy();
        String changed =
                client.change(name, name, handle(sendAndReceive(pushing())), 1000)
                        .getReceiptHandle();

        assertEquals(
                List.of(5L, 5L, 10L, 20L),
                told.getCustomizedBackoff().getNextList().stream()
                        .map(it -> it.getSeconds())
                        .toList());
        assertEquals(5000, Receipt.parse(changed).invisibleTime());
    }

    @Test
    void aLargeBodyThatGoCannotUnpackBecomesADeadLetterThatSaysWhy() {
        create(it -> it);
        try (Producer producer =
                Producer.builder()
                        .group("P")
                        .nameServers(cluster.servers.nameServers())
                        .compression(CompressionType.ZSTD)
                        .maxMessageSize(17 << 20)
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            producer.send(io.apogeemq.common.message.Message.of(name, new byte[17 << 20]));
        }
        client.speaking("GOLANG");

        assertEquals("only", sendAndReceive(pushing()).getBody().toStringUtf8());
        String why =
                cluster.awaitStored("%DLQ%" + name, 1)
                        .get(0)
                        .property(PropertyKeys.DLQ_REASON)
                        .orElse("");
        assertTrue(why.contains("ZSTD"), why);
    }

    @ParameterizedTest
    @CsvSource({
        "5.0.1-rc1,OK",
        "5.1.2,OK",
        "unknown,OK",
        "5.1.4,CONSUMER_GROUP_NOT_FOUND",
        "v5.10.0,CONSUMER_GROUP_NOT_FOUND"
    })
    void goHearsOfAMissingGroupAtItsStartIfItCan(String version, Code code)
            throws InterruptedException {
        cluster.topic(name, 1, broker);

        assertCode(
                code, client.speaking("GOLANG", version).asConsumer(name, name).next().getStatus());
    }
}
