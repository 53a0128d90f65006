package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.client.compress.BodyCodec;
import io.apogeemq.client.compress.UnpackedMessages;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.MessageQueue;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Consumers of a topic whose records are whole batches. */
@Live
class PackedTopicTest {
    private static final String TOPIC = "logs";
    private static final MessageQueue Q0 = ScriptedBroker.queue(TOPIC, 0);

    private final ScriptedBroker broker = new ScriptedBroker();
    private final List<PushConsumer> started = new ArrayList<>();
    private final List<MessageExt> received = new CopyOnWriteArrayList<>();

    @BeforeEach
    void addTopics() {
        broker.addTopic(TOPIC, 1);
        broker.addTopic("%RETRY%g", 1);
    }

    @AfterEach
    void closeAll() {
        started.forEach(PushConsumer::close);
        broker.close();
    }

    @Test
    void anOrderlyConsumerGoesOnInTheMiddleOfABatch() {
        store(0, 10, batch(0, 10));
        broker.send(TOPIC, 0, 1);
        store(11, 4, batch(11, 15));
        broker.setOffset(Q0, 7);

        started.add(builder().subscribe(TOPIC).orderly(this::take).build());

        awaitOffset(15);
        assertEquals(range(7, 15), offsets(received));
        received.forEach(it -> assertEquals("body-" + it.queueOffset(), TestMessages.bodyOf(it)));
    }

    @Test
    void aLargeAnswerKeepsItsOrderThoughItIsUnpackedInParts() {
        storeForOneAnswer();

        started.add(
                builder()
                        .subscribe(TOPIC)
                        .pullThreshold(15, 1 << 20, 30)
                        .orderly(this::take)
                        .build());

        awaitOffset(500);
        assertEquals(range(3, 500), offsets(received));
    }

    @Test
    void manyThreadsGetEachWantedMessageOfALargeAnswerOnce() {
        storeForOneAnswer();

        started.add(
                builder()
                        .subscribe(TOPIC, FilterExpression.tags("even"))
                        .pullThreshold(15, 1 << 20, 30)
                        .listener(this::take)
                        .build());

        awaitOffset(500);
        assertEquals(
                range(3, 500).stream().filter(it -> it % 2 == 0).toList(),
                offsets(received).stream().sorted().toList());
    }

    @Test
    void theRestOfAnAnswerWaitsPackedForASecond() {
        var answer = new PulledRecords(List.of(tenFrom(0), tenFrom(10), tenFrom(20)), 35, 0);

        UnpackedMessages first = answer.next(3, 15);

        assertEquals(range(3, 20), offsets(first.messages()));
        assertEquals(20, first.nextOffset());
        assertTrue(answer.hasNext(0));
        assertFalse(answer.hasNext(Duration.ofSeconds(1).toNanos()));
        assertEquals(35, answer.next(20, 15).nextOffset());
        assertFalse(answer.hasNext(0));
    }

    @Test
    void theRestOfAnAnswerIsPulledAgainIfAPartEndsEarly() {
        MessageExt lying = record(0, 10, batch(0, 3));
        var answer = new PulledRecords(List.of(lying, tenFrom(10), tenFrom(20)), 30, 0);

        assertEquals(10, answer.next(0, 15).nextOffset());
        assertFalse(answer.hasNext(0));
    }

    @Test
    void tagsAreFilteredForSingleMessages() {
        store(0, 6, batch(0, 6));

        started.add(
                builder()
                        .subscribe(TOPIC, FilterExpression.tags("even"))
                        .listener(this::take)
                        .build());

        awaitOffset(6);
        assertEquals(List.of(0L, 2L, 4L), offsets(received).stream().sorted().toList());
    }

    @Test
    void aPullConsumerSeeksIntoABatchAndPollsNoMoreThanAsked() throws Exception {
        store(0, 100, batch(0, 100));
        List<MessageExt> polled = new ArrayList<>();

        try (PullConsumer consumer =
                PullConsumer.builder().nameServers(broker.address()).group("g").build()) {
            consumer.assign(List.of(Q0));
            consumer.seek(Q0, 33);
            polled.addAll(consumer.poll(Duration.ofSeconds(30)));

            assertEquals(33L + polled.size(), consumer.positions().get(Q0));
        }

        assertTrue(polled.size() > 0 && polled.size() < 67, polled::toString);
        assertEquals(range(33, 33 + polled.size()), offsets(polled));
    }

    @Test
    void theAdminClientReadsSingleMessages() {
        store(0, 10, batch(0, 10));

        try (AdminClient admin = AdminClient.connect(broker.address())) {
            PulledMessages pulled = admin.reader(TOPIC).pull(Q0, 3, 4);

            assertEquals(range(3, 7), offsets(pulled.messages()));
            assertEquals(7, pulled.nextOffset());
        }
    }

    @Test
    void batchesThatLieOrExplodeReachTheListenerFlaggedAndTheQueueGoesOn() {
        byte[] huge =
                BatchEncoder.encode(
                        List.of(Message.of(TOPIC, new byte[PackedBatch.MAX_PLAIN_BYTES])));
        store(0, 5, batch(0, 3));
        store(5, 2, batch(5, 9));
        store(7, 1, huge);
        store(8, 2, batch(8, 10));
        broker.setOffset(Q0, 1);

        started.add(
                builder()
                        .subscribe(TOPIC, FilterExpression.tags("even"))
                        .orderly(this::take)
                        .build());

        awaitOffset(10);
        assertEquals(List.of(1L, 5L, 7L, 8L), offsets(received));
        assertEquals(
                List.of(true, true, true, false),
                received.stream().map(MessageExt::isPacked).toList());
    }

    @Test
    void aResponseIsUnpackedOnlyAsFarAsMemoryAllows() {
        byte[] large = BatchEncoder.encode(List.of(Message.of(TOPIC, new byte[9 << 20])));
        for (int offset = 0; offset < 3; offset++) {
            store(offset, 1, large);
        }

        started.add(builder().subscribe(TOPIC).orderly(this::take).build());

        awaitOffset(3);
        assertEquals(range(0, 3), offsets(received));
        assertTrue(
                broker.pulls.stream()
                        .anyMatch(it -> it.topic().equals(TOPIC) && it.queueOffset() == 2));
    }

    @Test
    void aFailedMessageIsReturnedByItsOwnPhysicalOffset() {
        broker.knowsPackedMessages = true;
        broker.onReturn = (message, reply) -> ScriptedBroker.ok(reply);

        failOnTheThirdOfFive();

        assertEquals(List.of(5002L), broker.returns.stream().map(it -> it.offset()).toList());
    }

    @Test
    void aBrokerThatOnlyKnowsWholeBatchesGetsACopyOfAFailedMessage() {
        failOnTheThirdOfFive();

        assertEquals(List.of(), broker.returns);
        assertEquals(1, broker.sends.size());
        assertEquals("even", broker.sends.get(0).properties().getOr(PropertyKeys.TAGS, ""));
    }

    private void failOnTheThirdOfFive() {
        store(0, 5, batch(0, 5));
        started.add(
                builder()
                        .subscribe(TOPIC)
                        .listener(
                                it -> it.queueOffset() == 2 ? ConsumeResult.RETRY_LATER : take(it))
                        .build());
        awaitOffset(5);
    }

    private PushConsumer.Builder builder() {
        return PushConsumer.builder()
                .nameServers(broker.address())
                .group("g")
                .timings(TestTimings.FAST)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    private ConsumeResult take(MessageExt message) {
        received.add(message);
        return ConsumeResult.SUCCESS;
    }

    private void awaitOffset(long offset) {
        await().atMost(Duration.ofSeconds(60)).until(() -> broker.offset(Q0).orElse(0L) == offset);
    }

    private static byte[] batch(long from, long to) {
        return BatchEncoder.encode(
                LongStream.range(from, to)
                        .mapToObj(
                                i ->
                                        Message.builder(TOPIC)
                                                .body("body-" + i)
                                                .tags(i % 2 == 0 ? "even" : "odd")
                                                .build())
                        .toList());
    }

    private void storeForOneAnswer() {
        broker.sendsAllAtOnce = true;
        for (int offset = 0; offset < 500; offset += 10) {
            broker.store(Q0, tenFrom(offset));
        }
        broker.setOffset(Q0, 3);
    }

    private void store(long offset, int claimed, byte[] plain) {
        broker.store(Q0, record(offset, claimed, plain));
    }

    private static MessageExt tenFrom(long offset) {
        return record(offset, 10, batch(offset, offset + 10));
    }

    private static MessageExt record(long offset, int claimed, byte[] plain) {
        byte[] body = BodyCodec.compress(CompressionType.ZSTD, plain);
        InetSocketAddress host = new InetSocketAddress("127.0.0.1", 10911);
        return new MessageExt(
                TOPIC,
                0,
                offset,
                5000 + 1000 * offset,
                0,
                SysFlag.withCompression(PackedBatch.FLAGS, CompressionType.ZSTD),
                1,
                host,
                2,
                host,
                0,
                0,
                MessageExt.crcOf(body),
                body,
                MessageProperties.EMPTY.with(PropertyKeys.INNER_NUM, "" + claimed),
                100);
    }

    private static List<Long> offsets(List<MessageExt> messages) {
        return messages.stream().map(MessageExt::queueOffset).toList();
    }

    private static List<Long> range(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }
}
