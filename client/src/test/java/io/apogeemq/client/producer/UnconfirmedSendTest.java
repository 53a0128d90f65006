package io.apogeemq.client.producer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A send fails if its broker has stored the message, but answers another status than SEND_OK. */
@Live
class UnconfirmedSendTest {
    private static final Message ORDER = Message.of("orders", new byte[1]);
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker alone = new FakeBroker("broker-a", loops);
    private final FakeBroker healthy = new FakeBroker("broker-b", loops);

    @BeforeEach
    void start() {
        nameServer.addTopic("orders", 1, alone);
        alone.always(alone.store(ResponseCode.SLAVE_NOT_AVAILABLE));
    }

    @AfterEach
    void stop() {
        alone.close();
        healthy.close();
        nameServer.close();
        loops.close();
    }

    @ParameterizedTest
    @CsvSource({"10, FLUSH_DISK_TIMEOUT", "11, SLAVE_NOT_AVAILABLE", "12, FLUSH_SLAVE_TIMEOUT"})
    void throwsWithTheReceiptAndIsNotRepeated(int code, SendStatus status) {
        alone.always(alone.store(code));
        try (Producer producer = builder().build()) {
            var failed = assertThrows(SendNotConfirmedException.class, () -> producer.send(ORDER));

            assertTrue(failed.mayBeStored());
            assertEquals(status, failed.receipt().status());
            assertTrue(failed.getMessage().contains(status.name()), failed::getMessage);
            assertEquals(1, alone.sends().size());
        }
    }

    @Test
    void failsInEveryWayOfSending() {
        List<Message> batch = List.of(ORDER, ORDER);
        try (Producer producer = builder().build()) {
            assertThrows(SendNotConfirmedException.class, () -> producer.send(batch));
            assertThrows(SendNotConfirmedException.class, () -> producer.request(ORDER, PATIENCE));
            receiptOf(producer.sendAsync(ORDER));
            receiptOf(producer.sendAsyncWhenRoom(ORDER));

            assertEquals(2, receiptOf(producer.sendAsync(batch)).messageIds().size());
            assertEquals(5, alone.sends().size());
        }
    }

    @Test
    void eachGatheredMessageGetsItsOwnReceipt() {
        try (Producer producer = builder().linger(PATIENCE).build()) {
            var withoutRoute = producer.sendAsync(ORDER);
            producer.flush();
            receiptOf(withoutRoute);

            var sends = Stream.generate(() -> producer.sendAsync(ORDER)).limit(3).toList();
            producer.flush();

            List<SendReceipt> receipts =
                    sends.stream().map(UnconfirmedSendTest::receiptOf).toList();

            assertEquals(2, alone.sends().size());
            assertEquals(3, receipts.stream().map(SendReceipt::messageId).distinct().count());
            assertEquals(3, receipts.stream().map(SendReceipt::queueOffset).distinct().count());
        }
    }

    @Test
    void laterSendsAvoidThatSetButAKeyKeepsItsQueue() {
        nameServer.addTopic("orders", 1, alone, healthy);
        SendOptions keyed = SendOptions.DEFAULT.withSelector((queues, message) -> queues.get(0));
        try (Producer producer = builder().build()) {
            receiptOf(producer.sendAsync(ORDER, keyed));

            for (int i = 0; i < 10; i++) {
                assertEquals("broker-b", producer.send(ORDER).queue().brokerName());
            }
            assertEquals(
                    "broker-a", receiptOf(producer.sendAsync(ORDER, keyed)).queue().brokerName());
        }
    }

    private Producer.Builder builder() {
        return Producer.builder()
                .nameServers(nameServer.address())
                .group("g")
                .sendTimeout(PATIENCE);
    }

    private static SendReceipt receiptOf(Future<SendReceipt> send) {
        var failed = assertThrows(ExecutionException.class, () -> send.get(30, SECONDS));
        return assertInstanceOf(SendNotConfirmedException.class, failed.getCause()).receipt();
    }
}
