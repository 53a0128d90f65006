package io.apogeemq.gateway;

import static io.apogeemq.gateway.Stubs.assertCode;
import static io.apogeemq.gateway.Stubs.assertRefused;
import static io.apogeemq.gateway.Stubs.bodies;
import static io.apogeemq.gateway.Stubs.handle;
import static io.apogeemq.gateway.Stubs.message;
import static io.apogeemq.gateway.Stubs.named;
import static io.apogeemq.gateway.Stubs.receiving;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.AckMessageResponse;
import apache.rocketmq.v2.ChangeInvisibleDurationResponse;
import apache.rocketmq.v2.ClientType;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Encoding;
import apache.rocketmq.v2.GetOffsetRequest;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.Publishing;
import apache.rocketmq.v2.QueryRouteRequest;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.TelemetryCommand;
import com.google.protobuf.ByteString;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients that send what no SDK would, or stop half way. A well-behaved one must notice nothing. */
@Live
class GatewayBadInputTest {
    private static final int MIB = 1024 * 1024;
    private static final String SEND =
            MessagingServiceGrpc.getSendMessageMethod().getFullMethodName();
    private static final String RECEIVE =
            MessagingServiceGrpc.getReceiveMessageMethod().getFullMethodName();

    @TempDir static Path directory;
    private static GatewayCluster cluster;
    private static BrokerServer broker;
    private static Gateway gateway;

    private final Stubs client = new Stubs(gateway);

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster(directory, Credentials.NONE);
        broker = cluster.master("a", "maxMessageSize=4m", "mappedFileSizeCommitLog=16m");
        gateway = cluster.gatewayOf(broker);
        cluster.topic("T", 1, broker);
    }

    @AfterEach
    void othersAreServedAndNoMemoryStays() {
        try (var bystander = new Stubs(gateway)) {
            bystander.send(message("T", "still there"));
        }
        client.close();
        Deadline.await(
                () -> gateway.usage().bytes() == 0,
                () -> gateway.usage().bytes() + " bytes in use");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void forgedAndExpiredReceiptsAreRefusedOneByOne() {
        cluster.topic("Leased", 1, broker);
        String id = client.send(message("Leased", "x")).getMessageId();
        var request = receiving("G", "Leased", "a");
        String expired =
                handle(
                        client.receive(request.clone().setInvisibleDuration(Times.duration(1)), 1)
                                .get(0));
        String valid = handle(client.receive(request, 1).get(0));

        for (String bad :
                List.of(
                        expired,
                        "",
                        "forged",
                        "0 0 0 0 0 a 0 0 0",
                        "0 0 0 0 0 nobody 0 0 0",
                        "0 0 0 0 0 a 99 0 0",
                        "0 0 0 0 0 a 0 -7 -7",
                        "0 0 0 0 9 a 0 0 0",
                        "9".repeat(100_000))) {
            assertCode(Code.INVALID_RECEIPT_HANDLE, client.ack("G", "Leased", bad).getStatus());
            assertCode(
                    Code.INVALID_RECEIPT_HANDLE,
                    client.change("G", "Leased", bad, 1000).getStatus());
            assertCode(Code.INVALID_RECEIPT_HANDLE, client.deadLetter("G", "Leased", bad, id));
        }
        ChangeInvisibleDurationResponse tooLong =
                client.change("G", "Leased", valid, Duration.ofDays(1).toMillis());
        AckMessageResponse mixed = client.ack("G", "Leased", expired, valid);

        assertRefused(Code.ILLEGAL_INVISIBLE_TIME, "12 hours", tooLong.getStatus());
        assertEquals(valid, tooLong.getReceiptHandle());
        assertCode(Code.MULTIPLE_RESULTS, mixed.getStatus());
        assertCode(Code.INVALID_RECEIPT_HANDLE, mixed.getEntries(0).getStatus());
        assertCode(Code.OK, mixed.getEntries(1).getStatus());
    }

    @Test
    void takesTheLargestMessageAndNoLargerOne() {
        cluster.topic("Large", 1, broker);

        client.send(withBody("Large", 4 * MIB));

        assertEquals(
                4 * MIB, client.receive(receiving("G", "Large", "a"), 1).get(0).getBody().size());
        assertRefused(
                Code.MESSAGE_BODY_TOO_LARGE,
                "maxMessageSize",
                client.trySend(withBody("Large", 4 * MIB + 1)));
        assertRefused(
                Code.MESSAGE_BODY_TOO_LARGE,
                "fewer",
                client.trySend(withBody("Large", 2 * MIB), withBody("Large", 2 * MIB)));
        var failure =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> client.trySend(withBody("Large", 6 * MIB)));
        assertEquals(io.grpc.Status.Code.RESOURCE_EXHAUSTED, failure.getStatus().getCode());
        assertTrue(failure.getMessage().contains("maximum size"), failure::getMessage);
    }

    @Test
    void aBodyThatUnpacksToGigabytesIsRefused() throws IOException {
        ByteString.Output member = ByteString.newOutput();
        try (var out = new GZIPOutputStream(member)) {
            out.write(new byte[MIB]);
        }
        ByteString twoGigabytes =
                ByteString.copyFrom(Collections.nCopies(2048, member.toByteString()));
        Message.Builder packed = message("T", "", it -> it.setBodyEncoding(Encoding.GZIP));

        assertRefused(
                Code.MESSAGE_BODY_TOO_LARGE,
                "unpacks",
                client.trySend(packed.setBody(twoGigabytes)));
        assertCode(
                Code.MESSAGE_CORRUPTED,
                client.trySend(packed.setBody(ByteString.copyFromUtf8("not packed"))));
    }

    @Test
    void aStoredBodyThatUnpacksToTooMuchGoesToTheDeadLetters() {
        cluster.topic("Bombed", 1, broker);
        try (Producer producer =
                Producer.builder()
                        .group("P")
                        .nameServers(cluster.servers.nameServers())
                        .sendTimeout(Deadline.LONG)
                        .compression(CompressionType.ZSTD)
                        .maxMessageSize(32 * MIB)
                        .build()) {
            producer.send(io.apogeemq.common.message.Message.of("Bombed", new byte[17 * MIB]));
        }
        client.send(message("Bombed", "behind it"));

        assertEquals(
                List.of("behind it"),
                bodies(client.receive(receiving("Victims", "Bombed", "a"), 1)));
        cluster.awaitStored("%DLQ%Victims", 1);
    }

    @Test
    void theMessagesOfAStreamThatIsNeverReadGoToAnotherConsumer() throws IOException {
        cluster.topic("Unread", 1, broker);
        for (int i = 0; i < 3; i++) {
            client.send(withBody("Unread", 50_000));
        }
        cluster.awaitStored("Unread", 3);
        var request = receiving("Readers", "Unread", "a");

        try (var deaf = RawHttp2.withoutWindow(gateway)) {
            int stream = deaf.call(RECEIVE, request.build().toByteArray());
            deaf.awaitHeaders(stream);
            assertCode(Code.MESSAGE_NOT_FOUND, client.receive(request).status());
        }

        List<Message> got = client.receive(request, 3);
        got.forEach(it -> assertEquals(1, it.getSystemProperties().getDeliveryAttempt()));
    }

    @Test
    void aMessageForACancelledCallIsGivenBack() throws IOException {
        cluster.topic("Cancelled", 1, broker);
        var request = receiving("Cancellers", "Cancelled", "a");
        try (var raw = new RawHttp2(gateway)) {
            raw.awaitHeaders(raw.call(RECEIVE, request.build().toByteArray()));
            int waiting =
                    raw.call(
                            RECEIVE,
                            request.clone()
                                    .setLongPollingTimeout(Times.duration(60_000))
                                    .build()
                                    .toByteArray());
            raw.awaitHeaders(
                    raw.call(
                            RECEIVE,
                            request.build().toByteArray())); // so the first is at the master
            raw.reset(waiting);
            raw.awaitHeaders(raw.call(RECEIVE, request.build().toByteArray()));

            client.send(message("Cancelled", "x"));

            assertEquals(
                    1,
                    client.receive(request, 1).get(0).getSystemProperties().getDeliveryAttempt());
        }
    }

    @Test
    void aFloodOfResetsEndsItsConnection() throws IOException {
        try (var flood = new RawHttp2(gateway)) {
            int answer = RawHttp2.ALIVE;
            for (int round = 0; round < 1000 && answer == RawHttp2.ALIVE; round++) {
                for (int i = 0; i < 100; i++) {
                    flood.reset(flood.open(SEND));
                }
                answer = flood.awaitHandled();
            }

            assertEquals(RawHttp2.ENHANCE_YOUR_CALM, answer);
        }
    }

    @Test
    void requestsThatNeverEndTakeBoundedMemory() throws IOException {
        try (var hog = new RawHttp2(gateway)) {
            long most = 0;
            int sent = 0;
            while (!hog.hasHeaders()) { // of a refusal
                hog.beginRequest(hog.open(SEND), 5 * MIB, 48 * 1024);
                sent++;
                most = Math.max(most, gateway.usage().bytes());
                assertTrue(
                        48L * 1024 * sent < Runtime.getRuntime().maxMemory() / 4,
                        "nothing is refused");
            }

            long ofClient = 8192;
            assertTrue(
                    most - ofClient <= Math.max(10 * MIB, Runtime.getRuntime().maxMemory() / 6),
                    most + " bytes");
            client.send(withBody("T", MIB));
        }
    }

    @Test
    void aTelemetryStreamThatIsNeverReadTakesBoundedMemory() throws IOException {
        byte[] settings =
                TelemetryCommand.newBuilder()
                        .setSettings(
                                Settings.newBuilder()
                                        .setPublishing(Publishing.getDefaultInstance())
                                        .putClientProperties("echoed", "x".repeat(10_000)))
                        .build()
                        .toByteArray();
        try (var deaf = RawHttp2.withoutWindow(gateway)) {
            int stream = deaf.open(MessagingServiceGrpc.getTelemetryMethod().getFullMethodName());
            for (int i = 0; i < 500; i++) {
                deaf.message(stream, settings, false);
            }

            assertEquals(RawHttp2.ALIVE, deaf.awaitHandled());
            assertTrue(gateway.usage().bytes() < MIB, gateway.usage().bytes() + " bytes");
        }
    }

    @Test
    void refusesRequestsThatAreNoneOrAllStructure() {
        SendMessageRequest.Builder manyKeys = Stubs.request(message("T", "x")).toBuilder();
        manyKeys.getMessagesBuilder(0)
                .getSystemPropertiesBuilder()
                .addAllKeys(Collections.nCopies(400_000, "k"));
        var send = MessagingServiceGrpc.getSendMessageMethod();
        var asRoute =
                send.toBuilder(
                                MessagingServiceGrpc.getQueryRouteMethod().getRequestMarshaller(),
                                send.getResponseMarshaller())
                        .build();
        var noSend = QueryRouteRequest.newBuilder().setTopic(named("not a message")).build();

        assertCode(Code.PAYLOAD_TOO_LARGE, client.call().sendMessage(manyKeys.build()).getStatus());
        assertCode(
                Code.BAD_REQUEST,
                ClientCalls.blockingUnaryCall(
                                client.channel, asRoute, client.call().getCallOptions(), noSend)
                        .getStatus());
        assertCode(Code.MESSAGE_CORRUPTED, client.trySend());
        assertCode(Code.MESSAGE_CORRUPTED, client.trySend(message("T", "x"), message("U", "x")));
        assertCode(
                Code.BAD_REQUEST,
                client.receive(receiving("G", "T", "a").setBatchSize(0)).status());
        assertCode(
                Code.ILLEGAL_INVISIBLE_TIME,
                client.receive(receiving("G", "T", "a").clearInvisibleDuration()).status());
        assertCode(Code.ILLEGAL_CONSUMER_GROUP, client.receive(receiving("", "T", "a")).status());
        assertCode(
                Code.ILLEGAL_ACCESS_POINT,
                client.call()
                        .queryRoute(QueryRouteRequest.newBuilder().setTopic(named("T")).build())
                        .getStatus());
    }

    @Test
    void saysWhatIsNotOffered() throws InterruptedException {
        var failure =
                assertThrows(
                        StatusRuntimeException.class,
                        () -> client.call().getOffset(GetOffsetRequest.getDefaultInstance()));
        Stubs.TelemetryStream pulling =
                client
                .new TelemetryStream(Settings.newBuilder().setClientType(ClientType.PULL_CONSUMER));

        assertEquals(io.grpc.Status.Code.UNIMPLEMENTED, failure.getStatus().getCode());
        assertTrue(failure.getMessage().contains("GetOffset"), failure::getMessage);
        assertRefused(Code.NOT_IMPLEMENTED, "simple consumer", pulling.next().getStatus());
    }

    @Test
    void everyCallNamesItsClientAndAConnectionHasNotTooMany() throws InterruptedException {
        Metadata.Key<String> id = Stubs.key("x-mq-client-id");
        client.headers.discardAll(id);
        assertCode(Code.CLIENT_ID_REQUIRED, client.heartbeat());

        for (int i = 0; i <= 256; i++) {
            client.headers.discardAll(id);
            client.headers.put(id, "client-" + i);
            assertCode(
                    i < 256 ? Code.OK : Code.TOO_MANY_REQUESTS,
                    client.asProducer("Absent").next().getStatus());
        }
    }

    private static Message.Builder withBody(String topic, int bytes) {
        return message(topic, "").setBody(ByteString.copyFrom(new byte[bytes]));
    }
}
