package io.apogeemq.testkit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.FilterExpression;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageId;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Our client and our broker agree about the single messages in compressed batches. */
@WithEmbeddedBroker(settings = "enablePropertyFilter=true")
@Live
class PackedTopicTest {
    private static final int COUNT = 300;

    private final EmbeddedBroker broker;

    PackedTopicTest(EmbeddedBroker broker) {
        this.broker = broker;
    }

    @Test
    void receiptsConsumersAndLookupsNameTheSameMessages() {
        for (CompressionType type : CompressionType.values()) {
            String topic = "logs-" + type;
            List<SendReceipt> receipts = createAndSend(topic, type);

            Map<String, MessageExt> received = consume(topic, FilterExpression.ALL, COUNT, -1);

            for (int i = 0; i < COUNT; i++) {
                MessageExt message = received.get(receipts.get(i).messageId());
                assertArrayEquals(message(topic, i).body(), message.body());
                assertEquals(i, receipts.get(i).queueOffset());
                assertEquals(i, message.queueOffset());
                assertEquals(receipts.get(i).offsetMessageId(), message.offsetMsgId());
            }
            MessageId last = MessageId.parse(receipts.get(COUNT - 1).offsetMessageId());
            long logBytes =
                    last.physicalOffset()
                            - MessageId.parse(receipts.get(0).offsetMessageId()).physicalOffset();
            assertTrue(logBytes < 100 * COUNT, type + " took " + logBytes + " bytes");
            try (AdminClient admin = AdminClient.connect(broker.nameServerAddress())) {
                assertEquals(
                        receipts.get(COUNT - 1).messageId(),
                        admin.messages().at(topic, last).message().msgId());
            }
        }
    }

    @Test
    void filtersAndDeadLettersConcernSingleMessages() {
        List<SendReceipt> receipts = createAndSend("events", CompressionType.ZSTD);

        Map<String, MessageExt> third =
                consume("events", FilterExpression.tags("t1"), COUNT / 3, 151);
        Map<String, MessageExt> few = consume("events", FilterExpression.sql("n >= 290"), 10, -1);

        assertTrue(third.values().stream().allMatch(it -> it.queueOffset() % 3 == 1));
        assertTrue(few.values().stream().allMatch(it -> it.queueOffset() >= 290));
        String letters = "%DLQ%events-" + COUNT / 3;
        try (AdminClient admin = AdminClient.connect(broker.nameServerAddress())) {
            await().until(
                            () ->
                                    admin.topics().findRoute(letters).isPresent()
                                            && broker.messageCount(letters) > 0);
            var reader = admin.reader(letters);
            assertEquals(
                    List.of(receipts.get(151).messageId()),
                    reader.pull(reader.queues().get(0), 0, 32).messages().stream()
                            .map(MessageExt::msgId)
                            .toList());
        }
    }

    private List<SendReceipt> createAndSend(String topic, CompressionType type) {
        try (AdminClient admin = AdminClient.connect(broker.nameServerAddress())) {
            TopicConfig config = TopicConfig.of(topic, 1, 1, QueuePermission.READ_WRITE);
            admin.topics().update(broker.brokerAddress(), config, "+queue.type=BatchCQ");
            await().until(() -> admin.topics().findRoute(topic).isPresent());
        }
        List<CompletableFuture<SendReceipt>> sends;
        try (Producer producer =
                Producer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group("shop")
                        .sendTimeout(Duration.ofSeconds(60))
                        .linger(Duration.ofSeconds(30)) // so only full batches leave before the end
                        .maxBatch(50, 1 << 20)
                        .batchCompression(type)
                        .build()) {
            sends =
                    IntStream.range(0, COUNT)
                            .mapToObj(i -> producer.sendAsync(message(topic, i)))
                            .toList();
            sends.get(0).join(); // the route is known, and all messages are in line
        }
        return sends.stream().map(CompletableFuture::join).toList();
    }

    private static Message message(String topic, int number) {
        return Message.builder(topic)
                .tags("t" + number % 3)
                .property("n", "" + number)
                .body("a line of a log ".repeat(8) + number)
                .build();
    }

    /** Returns messages by their ids, and gives up on the one at {@code deadOffset}. */
    private Map<String, MessageExt> consume(
            String topic, FilterExpression filter, int count, long deadOffset) {
        Map<String, MessageExt> received = new ConcurrentHashMap<>();
        PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group(topic + "-" + count)
                        .subscribe(topic, filter)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(
                                message -> {
                                    received.put(message.msgId(), message);
                                    return message.queueOffset() == deadOffset
                                            ? ConsumeResult.DEAD_LETTER
                                            : ConsumeResult.SUCCESS;
                                })
                        .build();
        try (consumer) {
            await().atMost(Duration.ofSeconds(60)).until(() -> received.size() == count);
        }
        return received;
    }
}
