package io.apogeemq.client.producer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.DedupFields;
import io.apogeemq.remoting.protocol.send.DedupFields.Place;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retries and receipts of a producer whose topic de-duplicates. */
@Live
class DedupRetryTest {
    private static final Message MESSAGE = Message.of("orders", new byte[1]);
    private static final SendOptions SHORT = SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(2));

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private FakeNameServer nameServer;
    private FakeBroker a;
    private FakeBroker b;
    private Producer producer;

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        a = new FakeBroker("broker-a", loops);
        b = new FakeBroker("broker-b", loops);
        nameServer.addTopic("orders", 1, a, b);
        a.always(stored("A", DedupFields.ALL_NEW));
    }

    @AfterEach
    void stop() {
        producer.close();
        a.close();
        b.close();
        nameServer.close();
        loops.close();
    }

    private Producer.Builder builder() {
        return Producer.builder()
                .nameServers(nameServer.address())
                .group("g")
                .avoidSlowBrokers(false)
                .sendTimeout(Duration.ofSeconds(60));
    }

    /** Gets a receipt of broker-a, and leaves it next in turn. */
    private void learn(Producer.Builder builder) {
        producer = builder.build();
        sendUntilStoredBy("broker-a");
        sendUntilStoredBy("broker-b");
    }

    private void sendUntilStoredBy(String name) {
        assertTrue(
                Stream.generate(() -> producer.send(MESSAGE))
                        .limit(10)
                        .anyMatch(it -> it.queue().brokerName().equals(name)));
    }

    private static FakeBroker.Act stored(String offsetIds, DedupFields dedup) {
        var header = new SendMessageResponseHeader(offsetIds, 0, 7, "", "", "", "", false);
        return (request, reply) ->
                reply.send(
                        RemotingCommand.response(
                                ResponseCode.SUCCESS,
                                null,
                                out -> {
                                    header.write(out);
                                    dedup.write(out);
                                }));
    }

    @Test
    void anUnknownOutcomeIsRetriedAtTheSameNameBeyondTheNumberOfRetries() {
        learn(builder().retries(1));
        FakeBroker.Act slave = FakeBroker.refuse(ResponseCode.SERVICE_NOT_AVAILABLE, "a slave");
        a.next(FakeBroker.hangUp(), slave, FakeBroker.hangUp());
        int before = a.sends().size();

        assertEquals("broker-a", producer.send(MESSAGE).queue().brokerName());
        assertEquals(before + 4, a.sends().size());
    }

    @Test
    void theRetryWaitsForTheNextMasterOfThatName() {
        learn(builder());
        a.always(FakeBroker.hangUp());
        nameServer.addTopic("orders", 1, b);
        int lookUps = nameServer.routeRequests();

        CompletableFuture<SendReceipt> sent = producer.sendAsync(MESSAGE);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> nameServer.routeRequests() > lookUps + 1);
        try (FakeBroker successor = new FakeBroker("broker-a", loops)) {
            nameServer.addTopic("orders", 1, successor, b);

            assertEquals("broker-a", sent.join().queue().brokerName());
            assertEquals(1, successor.sends().size());
        }
    }

    @Test
    void anotherNameGetsTheEndOfTheTime() {
        learn(builder());
        a.always(FakeBroker.hangUp());

        SendReceipt receipt =
                producer.send(MESSAGE, SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(6)));

        assertEquals("broker-b", receipt.queue().brokerName());
    }

    @Test
    void aSelectedQueueIsRetriedUntilTheTimeout() {
        learn(builder());
        a.always(FakeBroker.hangUp());
        int before = b.sends().size();
        SendOptions toA = SHORT.withSelector((queues, message) -> queues.get(0));

        var failure = assertThrows(SendFailedException.class, () -> producer.send(MESSAGE, toA));

        assertTrue(failure.mayBeStored());
        assertEquals(before, b.sends().size());
    }

    @Test
    void aRefusalGoesToAnotherNameAtOnce() {
        learn(builder());
        a.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "too much"));

        assertEquals("broker-b", producer.send(MESSAGE).queue().brokerName());
    }

    @Test
    void aTopicThatNoLongerDeduplicatesFailsOverAtOnce() {
        learn(builder());
        a.always(stored("A", DedupFields.OFF));
        sendUntilStoredBy("broker-a");
        sendUntilStoredBy("broker-b");
        a.next(FakeBroker.hangUp());

        assertEquals("broker-b", producer.send(MESSAGE).queue().brokerName());
    }

    @Test
    void withoutRetriesThereIsOneAttempt() {
        learn(builder().retries(0));
        a.next(FakeBroker.hangUp());

        var failure = assertThrows(SendFailedException.class, () -> producer.send(MESSAGE));

        assertEquals(1, failure.attempts().size());
    }

    @Test
    void eachMessageOfAnAutomaticBatchGetsItsOwnPlace() {
        nameServer.addTopic("orders", 1, a);
        producer = builder().linger(Duration.ofSeconds(50)).maxBatch(2, 1 << 20).build();
        producer.publishQueues("orders");
        List<Place> places = List.of(new Place(0, 7, ""), new Place(3, 1L << 33, "first, ü:"));
        a.next(stored("A,B", new DedupFields(true, places)));

        CompletableFuture<SendReceipt> fresh = producer.sendAsync(MESSAGE);
        CompletableFuture<SendReceipt> repeat = producer.sendAsync(MESSAGE);
        producer.close(); // ends the linger

        assertEquals("A 0 7", describe(fresh.join()));
        assertEquals("B 3 " + (1L << 33), describe(repeat.join()));
        assertEquals("first, ü:", repeat.join().messageId());
    }

    private static String describe(SendReceipt receipt) {
        return receipt.offsetMessageId()
                + " "
                + receipt.queue().queueId()
                + " "
                + receipt.queueOffset();
    }
}
