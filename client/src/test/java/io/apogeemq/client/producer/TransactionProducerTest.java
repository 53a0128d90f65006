package io.apogeemq.client.producer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.ClientClosedException;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.RequestSignature;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a broker is told about transactions, and what the application is. */
@Live
class TransactionProducerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Message MESSAGE =
            Message.builder("orders").keys("4711").body("paid").build();
    private static final InetSocketAddress HOST = new InetSocketAddress("127.0.0.1", 10911);

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final List<MessageExt> asked = new CopyOnWriteArrayList<>();
    private volatile TransactionChecker checker = half -> TransactionState.COMMIT;
    private FakeNameServer nameServer;
    private FakeBroker broker;
    private ClientConnections connections;
    private TransactionProducer producer;

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        broker = new FakeBroker("broker-a", loops);
        nameServer.addTopic("orders", 1, broker);
        connect(PATIENCE);
    }

    private void connect(Duration requestTimeout) {
        connections =
                ClientConnections.builder()
                        .nameServers(nameServer.address())
                        .requestTimeout(requestTimeout)
                        .build();
        producer = builder().build();
    }

    private TransactionProducer.Builder builder() {
        return TransactionProducer.builder()
                .sending(
                        Producer.builder()
                                .connections(connections)
                                .group("payments")
                                .sendTimeout(PATIENCE))
                .closeTimeout(Duration.ofMillis(200))
                .checker(
                        half -> {
                            asked.add(half);
                            return checker.check(half);
                        });
    }

    @AfterEach
    void stop() {
        producer.close();
        connections.close();
        broker.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void storesTheMessageRunsTheTransactionAndEndsIt() {
        TransactionReceipt receipt =
                producer.send(
                        MESSAGE,
                        messageId -> {
                            FakeBroker.Received half = broker.sends().get(0);
                            assertEquals(
                                    4, half.fields().requireInt("f"), "flag of a half message");
                            MessageProperties properties =
                                    MessageProperties.parse(half.properties());
                            assertEquals("true", properties.getOr("TRAN_MSG", ""));
                            assertEquals("payments", properties.getOr("PGROUP", ""));
                            assertEquals(messageId, properties.getOr("UNIQ_KEY", ""));
                            assertEquals(List.of(), broker.ends());
                            return TransactionState.COMMIT;
                        });

        assertEquals(TransactionState.COMMIT, receipt.state());
        assertEquals(
                List.of(
                        new EndTransactionRequestHeader(
                                "orders",
                                "payments",
                                0,
                                0,
                                EndTransactionRequestHeader.COMMIT,
                                false,
                                receipt.messageId(),
                                receipt.messageId())),
                broker.ends());
    }

    @Test
    void endsARolledBackTransactionAndLeavesAnUnknownOneOpen() {
        assertEquals(
                TransactionState.ROLLBACK,
                producer.send(MESSAGE, id -> TransactionState.ROLLBACK).state());
        assertEquals(
                TransactionState.UNKNOWN,
                producer.send(MESSAGE, id -> TransactionState.UNKNOWN).state());

        assertEquals(1, broker.ends().size());
        assertEquals(EndTransactionRequestHeader.ROLLBACK, broker.ends().get(0).commitOrRollback());
    }

    @Test
    void runsNothingWhenTheMessageIsNotStored() {
        broker.next(FakeBroker.refuse(ResponseCode.MESSAGE_ILLEGAL, "as scripted"));

        assertThrows(
                SendFailedException.class,
                () -> producer.send(MESSAGE, id -> fail("must not run")));
        assertEquals(List.of(), broker.ends());
    }

    @Test
    void rollsBackWhatIsNotStoredSafely() {
        broker.next(broker.store(ResponseCode.FLUSH_DISK_TIMEOUT));

        SendNotConfirmedException unsafe =
                assertThrows(
                        SendNotConfirmedException.class,
                        () -> producer.send(MESSAGE, id -> fail("must not run")));

        assertEquals(SendStatus.FLUSH_DISK_TIMEOUT, unsafe.receipt().status());
        assertTrue(unsafe.getMessage().contains("rolled back"), unsafe.getMessage());
        assertEquals(EndTransactionRequestHeader.ROLLBACK, broker.ends().get(0).commitOrRollback());
    }

    @Test
    void passesOnWhatTheTransactionThrowsAndLeavesTheRestToTheChecker() {
        IOException failure = new IOException("as scripted");

        IOException thrown =
                assertThrows(
                        IOException.class,
                        () ->
                                producer.send(
                                        MESSAGE,
                                        id -> {
                                            throw failure;
                                        }));

        assertSame(failure, thrown);
        assertThrows(NullPointerException.class, () -> producer.send(MESSAGE, id -> null));
        assertEquals(List.of(), broker.ends());
    }

    @Test
    void doesNotPassOffALostAnswerAsAFailure() {
        producer.close();
        connections.close();
        connect(Duration.ofSeconds(2));
        broker.nextEnd(
                FakeBroker.silence(),
                FakeBroker.hangUp(),
                FakeBroker.refuse(ResponseCode.SYSTEM_ERROR, "as scripted"));

        for (int i = 0; i < 3; i++) {
            assertEquals(
                    TransactionState.UNKNOWN,
                    producer.send(MESSAGE, id -> TransactionState.COMMIT).state());
        }

        assertEquals(3, broker.ends().size(), "each end is sent once");
    }

    @Test
    void answersABrokerThatAsks() {
        producer.send(MESSAGE, id -> TransactionState.UNKNOWN);
        byte[] body = "a body that was compressed".getBytes(StandardCharsets.UTF_8);

        broker.askAbout(half("id-1", BodyCodec.compress(CompressionType.ZLIB, body), true));

        await().until(() -> broker.ends().size() == 1);
        assertEquals(
                new EndTransactionRequestHeader(
                        "orders",
                        "payments",
                        7,
                        4711,
                        EndTransactionRequestHeader.COMMIT,
                        true,
                        "id-1",
                        "id-1"),
                broker.ends().get(0));
        assertEquals("id-1", asked.get(0).msgId());
        assertEquals(
                new String(body, StandardCharsets.UTF_8),
                new String(asked.get(0).body(), StandardCharsets.UTF_8));
    }

    @Test
    void signsItsAnswer() {
        producer.close();
        connections.close();
        connections =
                ClientConnections.builder()
                        .nameServers(nameServer.address())
                        .credentials(new Credentials("shop", "secret"))
                        .build();
        producer = builder().build();
        var signer = new CompletableFuture<String>();
        producer.send(MESSAGE, id -> TransactionState.UNKNOWN);
        broker.nextEnd(
                (request, reply) -> {
                    signer.complete(request.fields().stringOr(RequestSignature.ACCESS_KEY, ""));
                    reply.succeed();
                });

        broker.askAbout(half("id-1", new byte[1], false));

        assertEquals("shop", signer.join());
    }

    @Test
    void goesOnAnsweringAfterTheCheckerFailed() {
        producer.send(MESSAGE, id -> TransactionState.UNKNOWN);
        AtomicInteger calls = new AtomicInteger();
        checker =
                half ->
                        switch (calls.incrementAndGet()) {
                            case 1 -> throw new StackOverflowError("as scripted");
                            case 2 -> null;
                            case 3 -> TransactionState.UNKNOWN;
                            default -> TransactionState.ROLLBACK;
                        };

        for (int i = 0; i < 4; i++) {
            broker.askAbout(half("id-" + i));
        }

        await().until(() -> !broker.ends().isEmpty());
        assertEquals(List.of("id-3"), broker.ends().stream().map(end -> end.msgId()).toList());
    }

    @Test
    void doesNotAskTheCheckerAboutATransactionThatIsRunning() {
        checker = half -> TransactionState.ROLLBACK;

        TransactionReceipt receipt =
                producer.send(
                        MESSAGE,
                        id -> {
                            broker.askAbout(half(id));
                            broker.askAbout(half("another"));
                            await().until(() -> broker.ends().size() == 1);
                            return TransactionState.COMMIT;
                        });

        assertEquals(TransactionState.COMMIT, receipt.state());
        assertEquals(List.of("another"), asked.stream().map(MessageExt::msgId).toList());
    }

    @Test
    void canBeAskedBeforeItHasSentAnything() {
        nameServer.addTopic(TopicName.TRANSACTION_HALF, 1, broker);
        producer.close();
        connections.close(); // they may be about to learn that the topic is missing
        connections = ClientConnections.builder().nameServers(nameServer.address()).build();
        producer = builder().build();

        await().until(() -> !broker.heartbeats().isEmpty());
        broker.askAbout(half("of a crashed process"));

        await().until(() -> broker.ends().size() == 1);
    }

    @Test
    void closingWaitsForARunningTransaction() throws Exception {
        producer.close();
        producer = builder().closeTimeout(Duration.ofSeconds(30)).build();
        CountDownLatch isRunning = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CompletableFuture<TransactionReceipt> running = sendAndWait(isRunning, mayEnd);
        assertTrue(isRunning.await(10, TimeUnit.SECONDS));

        Thread closer = new Thread(producer::close, "closer");
        closer.start();
        await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);
        assertThrows(
                ClientClosedException.class,
                () -> producer.send(MESSAGE, id -> fail("must not run")));
        assertFalse(running.isDone());
        mayEnd.countDown();

        assertEquals(TransactionState.COMMIT, running.get(10, TimeUnit.SECONDS).state());
        closer.join(10_000);
        assertFalse(closer.isAlive());
    }

    @Test
    void aTransactionThatOutlivesItsProducerIsLeftToOthers() throws Exception {
        CountDownLatch isRunning = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CompletableFuture<TransactionReceipt> running = sendAndWait(isRunning, mayEnd);
        assertTrue(isRunning.await(10, TimeUnit.SECONDS));

        producer.close();
        connections.close();
        mayEnd.countDown();

        assertEquals(TransactionState.UNKNOWN, running.get(10, TimeUnit.SECONDS).state());
    }

    private CompletableFuture<TransactionReceipt> sendAndWait(
            CountDownLatch isRunning, CountDownLatch mayEnd) {
        CompletableFuture<TransactionReceipt> result = new CompletableFuture<>();
        LocalTransaction<InterruptedException> transaction =
                id -> {
                    isRunning.countDown();
                    mayEnd.await();
                    return TransactionState.COMMIT;
                };
        Runnable send =
                () -> {
                    try {
                        result.complete(producer.send(MESSAGE, transaction));
                    } catch (InterruptedException | RuntimeException e) {
                        result.completeExceptionally(e);
                    }
                };
        new Thread(send, "sender").start();
        return result;
    }

    @Test
    void tellsBrokersWhenToAskFirst() {
        producer.close();
        producer = builder().checkAfter(Duration.ofMinutes(2)).build();

        producer.send(MESSAGE, id -> TransactionState.COMMIT);

        assertEquals(
                "120",
                MessageProperties.parse(broker.sends().get(0).properties())
                        .getOr(PropertyKeys.CHECK_IMMUNITY_TIME_IN_SECONDS, ""));
    }

    @Test
    void refusesWhatCannotWork() {
        Message delayed = Message.builder("orders").delayLevel(3).body("x").build();

        assertThrows(
                InvalidMessageException.class,
                () -> producer.send(delayed, id -> TransactionState.COMMIT));
        assertThrows(ClientConfigException.class, () -> builder().build()); // a second one
        assertThrows(ClientConfigException.class, () -> TransactionProducer.builder().build());
        assertThrows(ClientConfigException.class, () -> builder().checkAfter(Duration.ZERO));
    }

    private static MessageExt half(String id) {
        return half(id, new byte[] {1}, false);
    }

    private static MessageExt half(String id, byte[] body, boolean isCompressed) {
        return new MessageExt(
                "orders",
                0,
                7,
                4711,
                0,
                isCompressed ? SysFlag.withCompression(0, CompressionType.ZLIB) : 0,
                1,
                HOST,
                2,
                HOST,
                0,
                0,
                MessageExt.crcOf(body),
                body,
                MessageProperties.builder()
                        .put(PropertyKeys.UNIQUE_KEY, id)
                        .put(PropertyKeys.PRODUCER_GROUP, "payments")
                        .build(),
                100);
    }
}
