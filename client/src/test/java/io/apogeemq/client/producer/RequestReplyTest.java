package io.apogeemq.client.producer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.error.ProducerBusyException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.client.examples.RequestExample;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.PushReplyMessageRequestHeader;
import io.apogeemq.remoting.transport.Connection;
import io.apogeemq.remoting.transport.EventLoops;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests get the reply that a broker pushes, and replies go where the request says. */
@Live
class RequestReplyTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final LinkedBlockingQueue<Integer> confirmed = new LinkedBlockingQueue<>();
    private FakeNameServer nameServer;
    private FakeBroker broker;
    private FakeBroker other;
    private Producer producer;

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        broker = new FakeBroker("broker-a", loops);
        other = new FakeBroker("broker-b", loops);
        nameServer.addTopic("questions", 1, broker);
        nameServer.addTopic("C_REPLY_TOPIC", 1, broker, other);
        producer =
                Producer.builder()
                        .nameServers(nameServer.address())
                        .group("g")
                        .sendTimeout(LONG)
                        .retries(0)
                        .maxInFlight(2, 1000)
                        .build();
    }

    @AfterEach
    void stop() {
        producer.close();
        broker.close();
        other.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void returnsTheReplyAndIsKnownToAllBrokersBeforeItAsks() {
        broker.always(
                (request, reply) -> {
                    assertFalse(other.heartbeats().isEmpty(), "a reply may come from any broker");
                    broker.store(0).on(request, reply);
                    push(reply.connection(), "to nobody", "lost", 0);
                    push(reply.connection(), correlationId(request), "42", 0);
                    push(reply.connection(), correlationId(request), "43", 0);
                });

        Message reply = producer.request(Message.builder("questions").body("?").build(), LONG);

        assertEquals("42", text(reply));
        assertEquals("yes", reply.property("sure").orElseThrow());
        MessageProperties sent = MessageProperties.parse(broker.sends().get(0).properties());
        assertEquals("30000", sent.getOr("TTL", ""));
        assertTrue(sent.getOr("REPLY_TO_CLIENT", "").contains("@"), sent::toString);
        assertEquals(List.of(0, 0, 0), List.of(confirmation(), confirmation(), confirmation()));
    }

    @Test
    void theExampleAsksForAPrice() {
        nameServer.addTopic("prices", 1, broker);
        broker.always(
                (request, reply) -> {
                    broker.store(0).on(request, reply);
                    push(reply.connection(), correlationId(request), "7", 0);
                });

        assertEquals("7", RequestExample.priceOf("tea", producer));
    }

    @Test
    void unpacksACompressedReply() throws Exception {
        String answer = "a long answer ".repeat(500);
        broker.always(
                (request, reply) -> {
                    broker.store(0).on(request, reply);
                    push(
                            reply.connection(),
                            correlationId(request),
                            answer,
                            SysFlag.withCompression(0, CompressionType.ZLIB));
                });

        CompletableFuture<Message> reply = producer.requestAsync(question(), LONG);

        assertEquals(answer, text(reply.get(30, TimeUnit.SECONDS)));
    }

    /** On a busy machine the first request may not even be stored in time. */
    @Test
    void saysThatNoConsumerRepliedInTime() {
        await().atMost(LONG)
                .until(
                        () ->
                                assertThrows(
                                                TimedOutException.class,
                                                () -> producer.request(question(), SHORT))
                                        .getMessage(),
                        text ->
                                text.startsWith(
                                        "no consumer replied to the request to topic 'questions'"));
    }

    @Test
    void failsAtOnceIfTheRequestIsRefused() {
        broker.always(FakeBroker.refuse(ResponseCode.MESSAGE_ILLEGAL, "no questions"));

        SendFailedException refused =
                assertThrows(SendFailedException.class, () -> producer.request(question(), LONG));

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, refused.responseCode().orElseThrow());
    }

    @Test
    void limitsTheRequestsWithoutReply() {
        CompletableFuture<Message> first = producer.requestAsync(question(), LONG);
        CompletableFuture<Message> second = producer.requestAsync(question(), LONG);

        CompletableFuture<Message> third = producer.requestAsync(question(), LONG);
        await().until(() -> broker.sentBodies().size() == 2);
        // Sends have a limit of their own. Both are answered before a later one is.
        await().ignoreExceptions().until(() -> producer.send(question()) != null);
        first.cancel(false);
        CompletableFuture<Message> fourth = producer.requestAsync(question(), LONG);

        assertInstanceOf(
                ProducerBusyException.class,
                assertThrows(ExecutionException.class, third::get).getCause());
        assertFalse(second.isDone());
        assertFalse(fourth.isDone());
    }

    @Test
    void sendsAReplyToTheRequester() {
        MessageExt request =
                received(
                        "CLUSTER\1C\2CORRELATION_ID\1id-7\2REPLY_TO_CLIENT\1client@1\2TTL\1"
                                + "3000\2own\1x\2");
        broker.always(broker.store(0));

        assertTrue(producer.reply(request, new byte[] {7}));

        FakeBroker.Received sent =
                broker.sends().isEmpty() ? other.sends().get(0) : broker.sends().get(0);
        MessageProperties properties = MessageProperties.parse(sent.properties());
        assertEquals(RequestCode.SEND_REPLY_MESSAGE_V2, sent.code());
        assertEquals("C_REPLY_TOPIC", sent.topic());
        assertArrayEquals(new byte[] {7}, sent.body());
        assertEquals("reply", properties.getOr("MSG_TYPE", ""));
        assertEquals("id-7", properties.getOr("CORRELATION_ID", ""));
        assertEquals("client@1", properties.getOr("REPLY_TO_CLIENT", ""));
        assertEquals("3000", properties.getOr("TTL", ""));
        assertFalse(properties.has("own"));
    }

    @Test
    void tellsAGoneRequesterFromABrokerThatDoesNotAnswer() {
        MessageExt request = received("CLUSTER\1C\2CORRELATION_ID\1c\2REPLY_TO_CLIENT\1gone@1\2");

        FakeBroker.Act gone = FakeBroker.refuse(ResponseCode.SYSTEM_ERROR, "not connected");
        broker.always(gone);
        other.always(gone);
        assertFalse(producer.reply(request, new byte[1]));

        broker.always(FakeBroker.hangUp());
        other.always(FakeBroker.hangUp());
        assertThrows(SendFailedException.class, () -> producer.reply(request, new byte[1]));
    }

    @Test
    void repliesToRequestsOnly() {
        InvalidMessageException wrong =
                assertThrows(
                        InvalidMessageException.class,
                        () -> producer.reply(received("CLUSTER\1C\2"), new byte[1]));

        assertTrue(wrong.getMessage().contains("was not sent with request"), wrong.getMessage());
    }

    private static Message question() {
        return Message.builder("questions").body("?").build();
    }

    private static MessageExt received(String properties) {
        InetSocketAddress host = new InetSocketAddress("127.0.0.1", 1);
        return new MessageExt(
                "questions",
                0,
                0,
                0,
                0,
                0,
                0,
                host,
                0,
                host,
                0,
                0,
                0,
                new byte[1],
                MessageProperties.parse(properties),
                100);
    }

    private static String correlationId(RemotingCommand request) {
        return MessageProperties.parse(request.fields().requireString("i"))
                .getOr("CORRELATION_ID", "");
    }

    /** What a broker does with the reply of a consumer. */
    private void push(Connection requester, String correlationId, String answer, int sysFlag) {
        byte[] body = answer.getBytes(StandardCharsets.UTF_8);
        if (sysFlag != 0) {
            body = BodyCodec.compress(CompressionType.ZLIB, body);
        }
        requester
                .call(
                        RemotingCommand.request(
                                RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT,
                                new PushReplyMessageRequestHeader(
                                        "repliers",
                                        "C_REPLY_TOPIC",
                                        "TBW102",
                                        4,
                                        0,
                                        sysFlag,
                                        1,
                                        0,
                                        "sure\1yes\2CORRELATION_ID\1" + correlationId + '\2',
                                        0,
                                        false,
                                        "127.0.0.1:1",
                                        "127.0.0.1:2",
                                        2),
                                body),
                        LONG)
                .thenAccept(
                        answered -> {
                            confirmed.add(answered.code());
                            answered.release();
                        });
    }

    private int confirmation() {
        try {
            return confirmed.poll(30, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String text(Message message) {
        return new String(message.body(), StandardCharsets.UTF_8);
    }
}
