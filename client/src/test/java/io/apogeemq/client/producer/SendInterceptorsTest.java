package io.apogeemq.client.producer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@Live
class SendInterceptorsTest {
    private static final Message ORDER = Message.builder("orders").body("paid").build();

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker broker = new FakeBroker("broker-a", loops);
    private final List<String> outcomes = new CopyOnWriteArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private Producer.Builder builder;

    @BeforeEach
    void start() {
        nameServer.addTopic("orders", 1, broker);
        builder =
                Producer.builder()
                        .nameServers(nameServer.address())
                        .group("shop")
                        .sendTimeout(Duration.ofSeconds(20))
                        .interceptor(
                                (message, outcome) -> {
                                    threads.add(Thread.currentThread());
                                    outcome.whenComplete(
                                            (receipt, failure) ->
                                                    outcomes.add(
                                                            failure != null
                                                                    ? "failed"
                                                                    : receipt.isPresent()
                                                                            ? "stored"
                                                                            : "written"));
                                    return marked(message, "a");
                                });
    }

    @AfterEach
    void stop() {
        broker.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void seesEveryKindOfSendOnceAndOnTheCallersThread() throws Exception {
        try (Producer producer = builder.build()) {
            producer.requestAsync(ORDER, Duration.ofSeconds(20));
            await().atMost(20, SECONDS).until(() -> outcomes.size() == 1);
            producer.send(ORDER);
            producer.sendAsync(ORDER).get(20, SECONDS);
            producer.sendAsyncWhenRoom(ORDER).get(20, SECONDS);
            producer.send(List.of(ORDER, ORDER));
            producer.sendAsync(List.of(ORDER, ORDER)).get(20, SECONDS);
            producer.sendOneway(ORDER);
        }

        assertEquals("stored ".repeat(8) + "written", String.join(" ", outcomes));
        assertEquals(9, threads.stream().filter(Thread.currentThread()::equals).count());
    }

    @Test
    void sendsWhatTheLastInterceptorReturnsInEveryAttempt() {
        broker.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "busy"));

        try (Producer producer = builder.interceptor((it, outcome) -> marked(it, "b")).build()) {
            producer.send(ORDER);
        }

        assertEquals(List.of("stored"), outcomes);
        assertEquals(2, broker.sends().size());
        broker.sends().forEach(send -> assertTrue(send.properties().contains("marks\1ab\2")));
    }

    @Test
    void aReplacedMessageStaysATransactionOrARequest() {
        builder.interceptor((it, outcome) -> Message.of(it.topic(), it.body()));

        try (TransactionProducer producer =
                TransactionProducer.builder()
                        .sending(builder)
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            producer.send(ORDER, id -> TransactionState.UNKNOWN);
        }
        try (Producer producer = builder.build()) {
            producer.requestAsync(ORDER, Duration.ofSeconds(20));
            await().atMost(20, SECONDS).until(() -> broker.sends().size() == 2);
        }

        MessageProperties half = MessageProperties.parse(broker.sends().get(0).properties());
        assertEquals("true", half.getOr(PropertyKeys.TRANSACTION_PREPARED, ""));
        assertEquals("shop", half.getOr(PropertyKeys.PRODUCER_GROUP, ""));
        assertFalse(half.has("marks"));
        MessageProperties request = MessageProperties.parse(broker.sends().get(1).properties());
        assertTrue(request.has(PropertyKeys.CORRELATION_ID));
        assertTrue(request.has(PropertyKeys.REPLY_TO_CLIENT));
    }

    @Test
    void tellsOfARefusalAndOfAnInvalidMessage() {
        broker.always(FakeBroker.refuse(ResponseCode.MESSAGE_ILLEGAL, "no"));

        try (Producer producer = builder.build()) {
            assertThrows(ClientException.class, () -> producer.send(ORDER));
            assertThrows(
                    ExecutionException.class,
                    () -> producer.sendAsync(ORDER.withTopic("no topic")).get(20, SECONDS));
        }

        assertEquals(List.of("failed", "failed"), outcomes);
    }

    @Test
    void sendsNothingIfAnInterceptorThrows() {
        RuntimeException veto = new IllegalStateException("no tenant");
        builder.interceptor(
                (message, outcome) -> {
                    throw veto;
                });

        try (Producer producer = builder.build()) {
            assertSame(veto, assertThrows(RuntimeException.class, () -> producer.send(ORDER)));
            var sent = producer.sendAsync(ORDER);
            assertSame(
                    veto,
                    assertThrows(ExecutionException.class, () -> sent.get(20, SECONDS)).getCause());
        }

        assertEquals(List.of("failed", "failed"), outcomes);
        assertEquals(List.of(), broker.sends());
    }

    private static Message marked(Message message, String mark) {
        String marks = message.property("marks").orElse("") + mark;
        return message.withProperties(message.properties().with("marks", marks));
    }
}
