package io.apogeemq.grpc;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.AckMessageRequest;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.QueryAssignmentRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Status;
import apache.rocketmq.v2.SystemProperties;
import com.google.protobuf.ByteString;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.grpc.status.Refusal;
import io.apogeemq.remoting.access.ClientAddresses;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.Forwarded;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.pop.FurtherAcks;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is sent again and what is not, against one scripted server that is name server and master. */
@Live
class ForwardingTest {
    private static final Duration LONG = Duration.ofSeconds(90);
    private static final ServerConfig ANY_PORT =
            new ServerConfig("127.0.0.1", List.of(0), 100, ConnectionOptions.DEFAULT);

    // Ports that are ours, and on which nothing listens.
    private final Socket dead = new Socket();
    private final Socket mapped = new Socket();

    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final Queue<Consumer<Reply>> script = new ConcurrentLinkedQueue<>();
    private final List<Forwarded> senders = new CopyOnWriteArrayList<>();
    private final List<String> signers = new CopyOnWriteArrayList<>();
    private final List<Long> further = new CopyOnWriteArrayList<>();
    private final AtomicInteger routeQuestions = new AtomicInteger();
    private volatile String master;
    private volatile boolean isSecondSetElecting;
    private RemotingServer server;
    private Gateway gateway;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        dead.bind(new InetSocketAddress("127.0.0.1", 0));
        mapped.bind(new InetSocketAddress("127.0.0.1", 0));
        RequestProcessor settings =
                (request, reply) ->
                        reply.send(
                                RemotingCommand.response(
                                        ResponseCode.SUCCESS,
                                        null,
                                        null,
                                        TopicConfigJson.toJson(TopicConfig.named("T"))));
        var orderly = SubscriptionGroupConfig.builder("G").consumeMessageOrderly(true).build();
        ProcessorTable requests =
                ProcessorTable.builder()
                        .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, (request, reply) -> route(reply))
                        .on(
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                (request, reply) ->
                                        reply.succeedWith(
                                                new ClusterInfo(Map.of("a", firstSet()), Map.of())))
                        .on(RequestCode.GET_TOPIC_CONFIG, settings)
                        .on(
                                RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                                (request, reply) ->
                                        reply.succeed(
                                                CommandHeader.EMPTY,
                                                SubscriptionGroupConfigJson.toJson(orderly)))
                        .on(RequestCode.SEND_MESSAGE_V2, this::play)
                        .on(RequestCode.ACK_MESSAGE, this::play)
                        .build();
        server = new RemotingServer(ANY_PORT, loops, requests, ConnectionListener.NONE);
        server.start();
        master = address();
        startGateway(address(), Credentials.NONE);
    }

    private void startGateway(String ownBroker, Credentials credentials) {
        gateway =
                new Gateway(
                        new GatewayConfig(
                                new InetSocketAddress("127.0.0.1", 0),
                                () -> 100_000,
                                new GatewayConfig.Broker(addressOf(mapped), ownBroker),
                                () -> List.of(addressOf(dead), address()),
                                credentials,
                                ClientAddresses.USUAL),
                        loops);
        gateway.start(); // the first call waits in the backlog
        channel =
                NettyChannelBuilder.forAddress(new InetSocketAddress("127.0.0.1", gateway.port()))
                        .usePlaintext()
                        .build();
    }

    @AfterEach
    void stop() throws IOException {
        channel.shutdownNow();
        gateway.close();
        server.close();
        loops.close();
        dead.close();
        mapped.close();
    }

    @Test
    void aSendThatWasNotTakenIsHeldUntilItIs() {
        script.add(reply -> reply.fail(ResponseCode.SERVICE_NOT_AVAILABLE, "a slave"));
        script.add(reply -> reply.fail(ResponseCode.SERVICE_NOT_AVAILABLE, "a slave"));

        assertEquals(Code.OK, send().getCode());
        assertEquals(Collections.nCopies(3, new Forwarded("127.0.0.1", "", "", "")), senders);
    }

    @Test
    void aSendIsHeldWhileItsMasterLacksSlaves() {
        RequestRefused tooFew = Reason.TOO_FEW_REPLICAS.refusal("1 of 2");
        script.add(reply -> reply.fail(tooFew));
        script.add(
                reply ->
                        reply.fail(
                                tooFew.responseCode(), tooFew.getMessage())); // without the field

        assertEquals(Code.OK, send().getCode());
        assertEquals(3, senders.size());
    }

    @Test
    void aSendWaitsForTheNextMaster() {
        master = addressOf(dead);
        CompletableFuture<Status> sent =
                CompletableFuture.supplyAsync(this::send, task -> new Thread(task).start());
        await().atMost(LONG).until(() -> routeQuestions.get() >= 3);

        master = address();

        assertEquals(Code.OK, sent.join().getCode());
        assertEquals(1, senders.size());
    }

    @Test
    void reachesItsOwnBrokerBehindAMappedPort() {
        master = addressOf(mapped);

        assertEquals(Code.OK, send().getCode());
    }

    /** Apache's would take the request for the gateway's own. Like this server, it does not know WHO_AM_I. */
    @Test
    void lendsItsSignatureToNoBrokerThatIgnoresTheClient() {
        channel.shutdownNow();
        gateway.close();
        startGateway(addressOf(mapped), new Credentials("servers", "secret-of-servers"));

        assertEquals(Code.OK, send().getCode());
        assertEquals(Code.OK, send().getCode());

        assertEquals(List.of("", ""), signers);
    }

    @Test
    void aSendThatMayBeStoredIsNotRepeated() {
        script.add(reply -> reply.connection().close());

        Status status = send();

        assertEquals(Code.PROXY_TIMEOUT, status.getCode());
        assertTrue(status.getMessage().contains("may have done"), status::getMessage);
        assertEquals(1, senders.size());
    }

    @Test
    void anAcknowledgementIsRepeated() {
        script.add(reply -> reply.connection().close());
        assertEquals(Code.OK, acknowledge("0 0 0 0 0 a 0 0 0"));
        assertEquals(2, senders.size());
    }

    /** It has lost power, so it closes no connection. */
    @Test
    void aRequestLeavesAMasterThatHasBeenReplaced() {
        var reached = new CompletableFuture<Reply>();
        ProcessorTable silent =
                ProcessorTable.builder()
                        .on(RequestCode.ACK_MESSAGE, (request, reply) -> reached.complete(reply))
                        .build();
        try (var former = new RemotingServer(ANY_PORT, loops, silent, ConnectionListener.NONE)) {
            former.start();
            master = "127.0.0.1:" + former.port();
            reached.thenRun(() -> master = address());

            assertEquals(Code.OK, acknowledge("0 0 0 0 0 a 0 0 0"));
            assertTrue(reached.isDone());
        }
    }

    /** So a new master learns of those that the former one had not recorded. */
    @Test
    void anOrderlyAcknowledgementNamesTheEarlierOnesOfItsPop() {
        for (String handle :
                List.of(
                        "7 1 0 999 0 a 0 7 0",
                        "7 1 0 999 0 a 0 9 0",
                        "7 1 0 999 0 a 0 8 0",
                        "10 2 0 999 0 a 0 11 0")) {
            assertEquals(Code.OK, acknowledge(handle));
        }

        assertEquals(List.of(0L, 0b001L, 0b101L, 0L), further);
    }

    @Test
    void anOrderlyGroupKeepsItsAssignmentDuringAnElection() {
        isSecondSetElecting = true;
        var request = QueryAssignmentRequest.newBuilder().setGroup(named("G")).setTopic(named("T"));
        request.getEndpointsBuilder()
                .addAddressesBuilder()
                .setHost("127.0.0.1")
                .setPort(gateway.port());

        assertEquals(
                List.of("a", "b"),
                stub().queryAssignment(request.build()).getAssignmentsList().stream()
                        .map(it -> it.getMessageQueue().getBroker().getName())
                        .toList());
    }

    private Code acknowledge(String handle) {
        AckMessageRequest.Builder request =
                AckMessageRequest.newBuilder().setGroup(named("G")).setTopic(named("T"));
        request.addEntriesBuilder().setReceiptHandle(handle);
        return stub().ackMessage(request.build()).getStatus().getCode();
    }

    @Test
    void acknowledgementsOfOnePopShareARequest() {
        script.add(reply -> reply.succeed(out -> out.put(FurtherAcks.DONE, 0b110)));

        assertEquals(List.of(Code.OK, Code.OK, Code.OK), acknowledgeThree());
        assertEquals(List.of(0b110L), further);
    }

    /** As Apache's master does. */
    @Test
    void aMasterThatIgnoresFurtherAcknowledgementsGetsEachAlone() {
        assertEquals(List.of(Code.OK, Code.OK, Code.OK), acknowledgeThree());
        assertEquals(List.of(0b110L, 0L, 0L), further);
    }

    @Test
    void aSharedAcknowledgementIsRepeatedWhole() {
        script.add(reply -> reply.connection().close());
        script.add(reply -> reply.succeed(out -> out.put(FurtherAcks.DONE, 0b010)));
        script.add(reply -> reply.fail(ResponseCode.RECEIPT_EXPIRED, "too late"));

        assertEquals(List.of(Code.OK, Code.OK, Code.INVALID_RECEIPT_HANDLE), acknowledgeThree());
        assertEquals(List.of(0b110L, 0b110L, 0L), further);
    }

    @Test
    void aRefusedAcknowledgementFailsNoOther() {
        script.add(reply -> reply.fail(ResponseCode.RECEIPT_EXPIRED, "too late"));

        assertEquals(List.of(Code.INVALID_RECEIPT_HANDLE, Code.OK, Code.OK), acknowledgeThree());
    }

    private List<Code> acknowledgeThree() {
        AckMessageRequest.Builder request =
                AckMessageRequest.newBuilder().setGroup(named("G")).setTopic(named("T"));
        for (int offset = 7; offset < 10; offset++) {
            request.addEntriesBuilder().setReceiptHandle("7 0 0 0 0 a 0 " + offset + " 0");
        }
        return stub().ackMessage(request.build()).getEntriesList().stream()
                .map(it -> it.getStatus().getCode())
                .toList();
    }

    @Test
    void aCancelledSendKeepsItsMemoryWhileItsMasterHasIt() {
        CompletableFuture<Reply> held = new CompletableFuture<>();
        script.add(held::complete);
        var sent =
                MessagingServiceGrpc.newFutureStub(stub().getChannel())
                        .withDeadlineAfter(LONG)
                        .sendMessage(request(100_000));
        await().atMost(LONG).until(held::isDone);

        sent.cancel(true);
        assertEquals(Code.OK, send().getCode()); // behind the cancellation

        assertTrue(gateway.usage().bytes() > 100_000);
        succeed(held.join());
        await().atMost(LONG).until(() -> gateway.usage().bytes() < 100_000);
    }

    @ParameterizedTest
    @CsvSource({
        "1, INTERNAL_SERVER_ERROR",
        "2, TOO_MANY_REQUESTS",
        "10, MASTER_PERSISTENCE_TIMEOUT",
        "11, HA_NOT_AVAILABLE",
        "12, SLAVE_PERSISTENCE_TIMEOUT",
        "13, BAD_REQUEST"
    })
    void passesOnWhatTheMasterSays(int responseCode, Code code) {
        script.add(reply -> reply.fail(responseCode, "in the master's words"));

        assertEquals(new Refusal(code, "in the master's words").status(), send());
        assertEquals(Map.of(code.name(), 1L), gateway.usage().refusedCalls());
        assertEquals(1, senders.size());
    }

    private void play(RemotingCommand request, Reply reply) {
        senders.add(Forwarded.read(request.fields()).orElseThrow());
        further.add(request.fields().longOr(FurtherAcks.ASKED, 0));
        signers.add(request.fields().stringOr(RequestSignature.ACCESS_KEY, ""));
        Objects.requireNonNullElse(script.poll(), (Consumer<Reply>) ForwardingTest::succeed)
                .accept(reply);
    }

    private static void succeed(Reply reply) {
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null, CommandHeader.EMPTY));
    }

    private BrokerData firstSet() {
        return BrokerData.of("C", "a", new TreeMap<>(Map.of(0L, master, 1L, address())));
    }

    private void route(Reply reply) {
        BrokerData electing = BrokerData.of("C", "b", new TreeMap<>(Map.of(1L, addressOf(dead))));
        List<BrokerData> sets =
                isSecondSetElecting ? List.of(firstSet(), electing) : List.of(firstSet());
        var route =
                TopicRouteData.of(
                        sets.stream()
                                .map(
                                        it ->
                                                new QueueData(
                                                        it.brokerName(),
                                                        1,
                                                        1,
                                                        QueuePermission.READ_WRITE,
                                                        0))
                                .toList(),
                        sets);
        routeQuestions.incrementAndGet();
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null, null, route.toJson()));
    }

    private static String addressOf(Socket bound) {
        return "127.0.0.1:" + bound.getLocalPort();
    }

    private String address() {
        return "127.0.0.1:" + server.port();
    }

    private Status send() {
        return stub().sendMessage(request(1)).getStatus();
    }

    private static SendMessageRequest request(int bodyBytes) {
        Message.Builder message =
                Message.newBuilder()
                        .setTopic(named("T"))
                        .setBody(ByteString.copyFrom(new byte[bodyBytes]))
                        .setSystemProperties(SystemProperties.newBuilder().setMessageId("id"));
        return SendMessageRequest.newBuilder().addMessages(message).build();
    }

    private MessagingServiceGrpc.MessagingServiceBlockingStub stub() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), "test");
        return MessagingServiceGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(LONG);
    }

    private static Resource named(String name) {
        return Resource.newBuilder().setName(name).build();
    }
}
