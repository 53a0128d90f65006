package io.apogeemq.client.producer;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.client.trace.TraceRecord;
import io.apogeemq.client.trace.TraceRecord.Kind;
import io.apogeemq.client.trace.TraceRecord.Sent;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a producer writes to the trace topic, and that this holds up nobody. */
@Live
class TraceWriterTest {
    private static final String TRACES = "RMQ_SYS_TRACE_TOPIC";

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private FakeNameServer nameServer;
    private FakeBroker broker;
    private FakeBroker traceBroker;

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        broker = new FakeBroker("broker-a", loops);
        traceBroker = new FakeBroker("broker-t", loops);
        nameServer.addTopic("orders", 1, broker);
        nameServer.addTopic(TRACES, 1, traceBroker);
    }

    @AfterEach
    void stop() {
        broker.close();
        traceBroker.close();
        nameServer.close();
        loops.close();
    }

    private Producer.Builder builder() {
        return Producer.builder()
                .nameServers(nameServer.address())
                .group("g")
                .sendTimeout(Duration.ofSeconds(30));
    }

    private List<Sent> traced() {
        return all().stream().map(record -> (Sent) record).toList();
    }

    private List<TraceRecord> all() {
        List<TraceRecord> records = new ArrayList<>();
        for (FakeBroker.Received sent : traceBroker.sends()) {
            int sysFlag = sent.fields().requireInt("f");
            for (byte[] body : sent.bodies()) {
                records.addAll(
                        TraceRecord.decodeAll(
                                BodyCodec.plainBody(sysFlag, body, BodyCodec.DEFAULT_MAX_BYTES)));
            }
        }
        return records;
    }

    @Test
    void tracesEveryAttemptWithItsOutcome() {
        Message delayed =
                Message.builder("orders")
                        .tags("t")
                        .keys("k1", "k2")
                        .delayLevel(3)
                        .body("x")
                        .build();
        broker.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "later"));

        SendReceipt receipt;
        try (Producer producer = builder().trace().build()) {
            receipt = producer.send(delayed);
        }

        List<Sent> attempts = traced();
        assertEquals(List.of(false, true), attempts.stream().map(Sent::success).toList());
        Sent last = attempts.get(1);
        assertEquals(receipt.messageId(), last.messageId());
        assertEquals(receipt.offsetMessageId(), last.offsetMessageId());
        assertEquals(List.of("g", "orders", "t"), List.of(last.group(), last.topic(), last.tags()));
        assertEquals(broker.address(), last.brokerAddress());
        assertEquals(Kind.DELAYED, last.kind());
        assertTrue(Math.abs(last.timeMillis() - System.currentTimeMillis()) < 60_000);
        assertEquals(
                receipt.messageId() + " k1 k2",
                MessageProperties.parse(traceBroker.sends().get(0).properties()).getOr("KEYS", ""));
    }

    @Test
    void tracesTheEndOfATransaction() {
        try (TransactionProducer producer =
                TransactionProducer.builder()
                        .sending(builder().trace())
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            producer.send(Message.of("orders", new byte[1]), id -> TransactionState.ROLLBACK);
        }

        List<TraceRecord> records = all();
        assertEquals(Kind.HALF, ((Sent) records.get(0)).kind());
        var end = (TraceRecord.TransactionEnded) records.get(1);
        assertEquals(((Sent) records.get(0)).messageId(), end.messageId());
        assertEquals(
                List.of("g", "orders", "ROLLBACK_MESSAGE"),
                List.of(end.group(), end.topic(), end.state()));
    }

    @Test
    void findsEachMessageOfABatchByItsId() {
        SendReceipt receipt;
        try (Producer producer = builder().trace().build()) {
            receipt =
                    producer.send(
                            List.of(
                                    Message.of("orders", new byte[1]),
                                    Message.of("orders", new byte[1])));
        }

        assertEquals(
                String.join(" ", receipt.messageIds()),
                MessageProperties.parse(traceBroker.sends().get(0).properties()).getOr("KEYS", ""));
    }

    @Test
    void tracesAMessageWithMoreKeysThanATraceCanHave() {
        String many = "k" + "ä".repeat(15_900);
        try (Producer producer = builder().trace().build()) {
            producer.send(Message.builder("orders").keys("first", many).body("x").build());
            producer.send(Message.builder("orders").keys("second", many + "2").body("x").build());
        }

        assertEquals(2, traced().size());
    }

    @Test
    void tracesNothingUnlessTheProducerAndTheBrokerWantIt() {
        try (Producer producer = builder().build()) {
            producer.send(Message.of("orders", new byte[1]));
        }
        broker.always(
                (request, reply) ->
                        reply.send(
                                RemotingCommand.response(
                                        0,
                                        null,
                                        new SendMessageResponseHeader(
                                                "7F01", 0, 0, "", "", "", "R", false))));
        try (Producer producer = builder().trace().build()) {
            producer.send(Message.of("orders", new byte[1]));
        }

        assertEquals(2, broker.sends().size());
        assertEquals(List.of(), traceBroker.sends());
    }

    @Test
    void losesTracesRatherThanDelayingMessages() {
        traceBroker.always(FakeBroker.silence());
        try (ClientConnections connections =
                ClientConnections.builder().nameServers(nameServer.address()).build()) {
            Producer producer = builder().connections(connections).trace().build();
            long begin = System.nanoTime();

            for (int i = 0; i < 20_000; i++) {
                producer.sendAsyncWhenRoom(Message.of("orders", new byte[1]));
            }
            producer.send(Message.of("orders", new byte[1]));

            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
            await().until(() -> broker.sentBodies().size() == 20_001);
            await("traces were sent, and not answered").until(() -> !traceBroker.sends().isEmpty());
            assertFasterThan(Duration.ofSeconds(60), Duration.ofMillis(millis));
        }
    }

    @Test
    void sendsMoreTracesThanOneMessageHolds() {
        int count = 1500; // as many may wait
        try (Producer producer = builder().trace().build()) {
            for (int i = 0; i < count; i++) {
                producer.sendAsyncWhenRoom(
                        Message.builder("orders").keys("key-" + i).body("x").build());
            }
        }

        assertEquals(count, traced().size());
        assertTrue(traceBroker.sentBodies().size() > 3, "trace messages");
    }

    @Test
    void needsNoTraceTopic() {
        nameServer.removeTopic(TRACES);
        try (Producer producer = builder().trace().build()) {
            producer.send(Message.of("orders", new byte[1]));
        }

        assertEquals(1, broker.sends().size());
        assertThrows(ClientConfigException.class, () -> builder().trace("bad.name"));
    }
}
