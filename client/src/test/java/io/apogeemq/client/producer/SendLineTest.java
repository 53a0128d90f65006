package io.apogeemq.client.producer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.error.SendFailedException;
import io.apogeemq.client.error.TimedOutException;
import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchProperties;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.EventLoops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How messages that are sent one by one gather in batches, and part again. */
@Live
class SendLineTest {
    private static final SendOptions TO_FIRST_QUEUE =
            SendOptions.DEFAULT.withSelector((queues, message) -> queues.get(0));

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private FakeNameServer nameServer;
    private FakeBroker broker;
    private final Held held = new Held();

    @BeforeEach
    void start() {
        nameServer = new FakeNameServer(loops);
        broker = new FakeBroker("broker-a", loops);
        nameServer.addTopic("orders", 4, broker);
    }

    @AfterEach
    void stop() {
        broker.close();
        nameServer.close();
        loops.close();
    }

    /** Requests that a test answers later. */
    private final class Held implements FakeBroker.Act {
        private final Queue<Runnable> answers = new ConcurrentLinkedQueue<>();

        @Override
        public void on(RemotingCommand request, Reply reply) {
            RemotingCommand kept = request.detach();
            answers.add(
                    () -> {
                        broker.store(ResponseCode.SUCCESS).on(kept, reply);
                        kept.release();
                    });
        }

        void answer() {
            await().until(() -> !answers.isEmpty());
            answers.remove().run();
        }
    }

    private Producer.Builder builder() {
        return Producer.builder()
                .nameServers(nameServer.address())
                .group("g")
                .sendTimeout(Duration.ofSeconds(30));
    }

    private static Message message(String body) {
        return Message.of("orders", body.getBytes(UTF_8));
    }

    private List<String> sent(int request) {
        return broker.sends().get(request).bodies().stream()
                .map(b -> new String(b, UTF_8))
                .toList();
    }

    private static List<CompletableFuture<SendReceipt>> sendAll(
            Producer producer, SendOptions options, String... bodies) {
        List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
        for (String body : bodies) {
            sends.add(producer.sendAsync(message(body), options));
        }
        return sends;
    }

    private static Throwable failure(CompletableFuture<SendReceipt> send) {
        return assertThrows(ExecutionException.class, () -> send.get(30, SECONDS)).getCause();
    }

    @Test
    void messagesSentDuringARequestLeaveTogetherAfterIt() throws Exception {
        broker.next(held);
        try (Producer producer = builder().build()) {
            var sends = sendAll(producer, SendOptions.DEFAULT, "a", "b", "c", "d");
            held.answer();

            Set<String> ids = new HashSet<>();
            for (int i = 0; i < 4; i++) {
                SendReceipt receipt = sends.get(i).get(30, SECONDS);
                assertEquals(i, receipt.queueOffset());
                assertEquals(String.format("7F00000100002AB3%016X", i), receipt.offsetMessageId());
                assertEquals(1, receipt.messageIds().size());
                assertTrue(ids.add(receipt.messageId()));
            }
            assertEquals(List.of("a"), sent(0));
            assertEquals(List.of("b", "c", "d"), sent(1));
            assertEquals(RequestCode.SEND_MESSAGE_V2, broker.sends().get(0).code());
            assertEquals(RequestCode.SEND_BATCH_MESSAGE, broker.sends().get(1).code());
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 8", "100, 8", "4000, 64"})
    void noQueueGetsMoreThanTwiceItsShareOfABurst(int messages, int queues) {
        nameServer.addTopic("orders", queues, broker);
        try (Producer producer = builder().build()) {
            for (int burst = 0; burst < 2; burst++) {
                broker.next(held);
                var sends = sendAll(producer, SendOptions.DEFAULT, "m".repeat(messages).split(""));
                held.answer();

                int[] counts = new int[queues];
                sends.forEach(send -> counts[send.join().queue().queueId()]++);
                assertTrue(
                        IntStream.of(counts).allMatch(count -> count <= 2 * messages / queues),
                        Arrays.toString(counts));
            }
            assertTrue(broker.sends().size() < messages / 2, "still in batches");
        }
    }

    @Test
    void topicsThatTakeTurnsUseAllTheirQueues() {
        nameServer.addTopic("bills", 4, broker);
        try (Producer producer = builder().build()) {
            Set<MessageQueue> used = new HashSet<>();
            for (int i = 0; i < 4; i++) {
                used.add(producer.send(message("a")).queue());
                used.add(producer.send(message("a").withTopic("bills")).queue());
            }

            assertEquals(8, used.size());
        }
    }

    @Test
    void theTurnsOfAFailedBrokerGoToAllQueuesOfTheNext() {
        try (FakeBroker failed = new FakeBroker("broker-b", loops)) {
            failed.always(FakeBroker.hangUp());
            nameServer.addTopic("orders", 8, broker, failed);
            try (Producer producer = builder().build()) {
                int[] counts = new int[8];
                for (int i = 0; i < 80; i++) {
                    counts[producer.send(message("a")).queue().queueId()]++;
                }

                assertTrue(
                        IntStream.of(counts).allMatch(count -> count <= 20),
                        Arrays.toString(counts));
            }
        }
    }

    @Test
    void receivedMessagesKeepTheirOrderInASelectedQueue() {
        broker.next(held);
        Message received =
                message("b")
                        .withProperties(
                                MessageProperties.parse(
                                        "CLUSTER\1c\2MSG_REGION\1r\2RETRY_TOPIC\1t\2"));
        try (Producer producer = builder().build()) {
            producer.sendAsync(message("a"), TO_FIRST_QUEUE);
            producer.sendAsync(received, TO_FIRST_QUEUE);
            var last = producer.sendAsync(message("c"), TO_FIRST_QUEUE);
            held.answer();
            last.join();

            assertEquals(List.of("b", "c"), sent(1));
        }
    }

    @Test
    void messagesOfASelectedQueueStayInOrderWhenTheirBrokerRefusesSome() throws Exception {
        broker.next(
                FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "busy"),
                broker.store(ResponseCode.SUCCESS),
                FakeBroker.hangUp());
        String[] bodies = IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new);
        try (Producer producer = builder().maxBatch(10, 1000).build()) {
            var sends = sendAll(producer, TO_FIRST_QUEUE, bodies);

            long last = -1;
            for (CompletableFuture<SendReceipt> send : sends) {
                SendReceipt receipt = send.get(30, SECONDS);
                assertEquals(0, receipt.queue().queueId());
                assertTrue(receipt.queueOffset() > last, "in order");
                last = receipt.queueOffset();
            }
        }
    }

    @Test
    void onlyTheMessageFailsThatABrokerRefuses() throws Exception {
        broker.next(held);
        broker.always(
                (request, reply) -> {
                    if (new String(request.bodyBytes(), UTF_8).contains("bad")) {
                        reply.fail(ResponseCode.MESSAGE_ILLEGAL, "as scripted");
                    } else {
                        broker.store(ResponseCode.SUCCESS).on(request, reply);
                    }
                });
        try (Producer producer = builder().build()) {
            var sends = sendAll(producer, TO_FIRST_QUEUE, "a", "b", "c", "d", "bad", "e", "f", "g");
            held.answer();

            for (int i = 0; i < sends.size(); i++) {
                if (i == 4) {
                    SendFailedException refused =
                            assertInstanceOf(SendFailedException.class, failure(sends.get(i)));
                    assertInstanceOf(BrokerRefusedException.class, refused.getCause());
                    assertFalse(refused.mayBeStored());
                } else {
                    assertEquals(i < 4 ? i : i - 1, sends.get(i).get(30, SECONDS).queueOffset());
                }
            }
        }
    }

    @Test
    void learnsThatATopicTakesNoBatches() throws Exception {
        broker.always(
                (request, reply) -> {
                    if (request.code() == RequestCode.SEND_BATCH_MESSAGE) {
                        reply.fail(ResponseCode.MESSAGE_ILLEGAL, "no batches");
                    } else {
                        broker.store(ResponseCode.SUCCESS).on(request, reply);
                    }
                });
        String[] bodies = IntStream.range(0, 20).mapToObj(i -> "m" + i).toArray(String[]::new);
        try (Producer producer = builder().build()) {
            for (CompletableFuture<SendReceipt> send : sendAll(producer, TO_FIRST_QUEUE, bodies)) {
                send.get(30, SECONDS);
            }
            int before = broker.sends().size();

            for (CompletableFuture<SendReceipt> send : sendAll(producer, TO_FIRST_QUEUE, bodies)) {
                send.get(30, SECONDS);
            }

            assertEquals(before + 20, broker.sends().size());
        }
    }

    @Test
    void eachMessageHasItsOwnTimeout() throws Exception {
        broker.next(held);
        try (Producer producer = builder().build()) {
            var first = producer.sendAsync(message("a"));
            var impatient =
                    producer.sendAsync(
                            message("b"), SendOptions.DEFAULT.withTimeout(Duration.ofMillis(50)));
            var patient = producer.sendAsync(message("c"));

            assertInstanceOf(TimedOutException.class, failure(impatient));
            held.answer();

            first.get(30, SECONDS);
            patient.get(30, SECONDS);
            assertEquals(List.of("c"), sent(1), "the late message never left");
        }
    }

    @Test
    void aMessageInABatchTimesOutBeforeTheOthers() throws Exception {
        broker.next(held, held);
        try (Producer producer = builder().build()) {
            var first = producer.sendAsync(message("a"));
            var impatient =
                    producer.sendAsync(
                            message("b"), SendOptions.DEFAULT.withTimeout(Duration.ofSeconds(2)));
            var patient = producer.sendAsync(message("c"));
            held.answer();
            await().until(() -> broker.sends().size() == 2);

            SendFailedException late =
                    assertInstanceOf(SendFailedException.class, failure(impatient));
            assertTrue(late.mayBeStored());
            held.answer();

            first.get(30, SECONDS);
            assertEquals(2, patient.get(30, SECONDS).queueOffset());
        }
    }

    @Test
    void aMessageWaitsForOthersOnlyAsLongAsAskedTo() throws Exception {
        try (Producer producer = builder().linger(Duration.ofMillis(50)).build()) {
            producer.sendAsync(message("a")).get(30, SECONDS);
        }
    }

    @Test
    void closingSendsWhatWaits() throws Exception {
        Producer producer = builder().linger(Duration.ofSeconds(20)).build();
        producer.publishQueues("orders");
        var sends = sendAll(producer, SendOptions.DEFAULT, "a", "b", "c");

        producer.close();

        for (CompletableFuture<SendReceipt> send : sends) {
            assertEquals(SendStatus.SEND_OK, send.get(30, SECONDS).status());
        }
        assertEquals(List.of("a", "b", "c"), sent(0));
    }

    @Test
    void whatBatchesCannotCarryLeavesAlone() throws Exception {
        broker.next(held);
        try (Producer producer = builder().build()) {
            var first = producer.sendAsync(message("a"));
            await().until(() -> broker.sends().size() == 1); // or the next one may overtake it
            var delayed =
                    producer.sendAsync(Message.builder("orders").delayLevel(3).body("b").build());
            delayed.get(30, SECONDS);
            held.answer();
            first.get(30, SECONDS);

            assertEquals(RequestCode.SEND_MESSAGE_V2, broker.sends().get(1).code());
        }
    }

    @Test
    void theTimersOfTheCloudsAndDeadLettersAreNotGathered() {
        var timer = Message.builder("orders").property("__STARTDELIVERTIME", "9999999999999");

        assertFalse(BatchProperties.fitsIntoBatch(timer.body("a").build()));
        assertFalse(BatchProperties.fitsIntoBatch(Message.builder("%DLQ%g").body("a").build()));
    }

    @Test
    void messagesWithDifferentWaitPropertiesAreInDifferentBatches() throws Exception {
        broker.next(held);
        try (Producer producer = builder().build()) {
            var sends = sendAll(producer, TO_FIRST_QUEUE, "a", "b", "c");
            for (String body : List.of("d", "e")) {
                Message fast = Message.builder("orders").waitStoreOk(false).body(body).build();
                sends.add(producer.sendAsync(fast, TO_FIRST_QUEUE));
            }
            held.answer();
            for (CompletableFuture<SendReceipt> send : sends) {
                send.get(30, SECONDS);
            }

            assertEquals(List.of("b", "c"), sent(1));
            assertEquals(List.of("d", "e"), sent(2));
            assertTrue(broker.sends().get(2).properties().contains("WAIT\u0001false"));
        }
    }

    @Test
    void aHungBrokerDoesNotHoldUpTheOthers() throws Exception {
        try (FakeBroker hung = new FakeBroker("broker-b", loops)) {
            hung.always(FakeBroker.silence());
            nameServer.addTopic("orders", 4, broker, hung);
            try (Producer producer = builder().build()) {
                List<CompletableFuture<SendReceipt>> sends = new ArrayList<>();
                for (int i = 0; i < 10; i++) {
                    sends.add(producer.sendAsync(message("m" + i)));
                    int done = i;
                    await().until(
                                    () ->
                                            sends.stream().filter(CompletableFuture::isDone).count()
                                                    >= done);
                }

                assertEquals(1, hung.sends().size());
                hung.hangUpOnAll(); // so that closing does not wait for it
            }
        }
    }

    @Test
    void messagesLeaveInOrderEvenIfTheRouteWasUnknown() throws Exception {
        String[] bodies = IntStream.range(0, 50).mapToObj(i -> "m" + i).toArray(String[]::new);
        try (Producer producer = builder().build()) {
            var sends = sendAll(producer, TO_FIRST_QUEUE, bodies);

            for (int i = 0; i < bodies.length; i++) {
                assertEquals(i, sends.get(i).get(30, SECONDS).queueOffset());
            }
        }
    }

    @Test
    void aFullBatchWaitsNeitherForAnAnswerNorForAnotherMessage() throws Exception {
        try (Producer producer =
                builder().sendTimeout(Duration.ofMinutes(5)).maxBatch(3, 1 << 20).build()) {
            producer.send(message("connects"));
            broker.next(held);

            var sends = sendAll(producer, SendOptions.DEFAULT, "held", "a", "b", "c");

            assertEquals(SendStatus.SEND_OK, sends.get(3).get(30, SECONDS).status());
            assertFalse(sends.get(0).isDone());
            held.answer();
        }
    }

    @Test
    void aSelectedQueueKeepsItsOrderWithoutBatches() throws Exception {
        try (Producer producer = builder().maxBatch(1, 1).build()) {
            producer.send(message("connects"));
            broker.next(FakeBroker.refuse(ResponseCode.SYSTEM_BUSY, "busy"));
            var sends = sendAll(producer, TO_FIRST_QUEUE, "a", "b");

            assertEquals(1, sends.get(0).get(30, SECONDS).queueOffset());
            assertEquals(2, sends.get(1).get(30, SECONDS).queueOffset());
        }
    }

    @Test
    void theOnlyQueueStaysSelectedWhenTheTopicGrows() throws Exception {
        nameServer.addTopic("orders", 1, broker);
        broker.next(held);
        try (ClientConnections connections =
                        ClientConnections.builder()
                                .nameServers(nameServer.address())
                                .routeRefreshInterval(Duration.ofMillis(50))
                                .build();
                Producer producer =
                        Producer.builder()
                                .connections(connections)
                                .group("g")
                                .sendTimeout(Duration.ofSeconds(30))
                                .maxBatch(2, 1000)
                                .build()) {
            producer.publishQueues("orders");
            var sends = sendAll(producer, TO_FIRST_QUEUE, "a", "b", "c", "d", "e");
            nameServer.addTopic("orders", 4, broker);
            await().until(() -> producer.publishQueues("orders").size() == 4);
            held.answer();

            for (CompletableFuture<SendReceipt> send : sends) {
                assertEquals(0, send.get(30, SECONDS).queue().queueId());
            }
        }
    }

    @Test
    void aBatchThatMayBeStoredSaysSoAfterARefusal() {
        broker.next(held, FakeBroker.hangUp());
        broker.always(FakeBroker.refuse(ResponseCode.MESSAGE_ILLEGAL, "as scripted"));
        try (Producer producer = builder().build()) {
            var sends = sendAll(producer, TO_FIRST_QUEUE, "a", "b", "c");
            held.answer();

            assertTrue(
                    assertInstanceOf(SendFailedException.class, failure(sends.get(1)))
                            .mayBeStored());
        }
    }
}
