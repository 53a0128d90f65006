package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.common.Live;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.remoting.protocol.pull.PullMessageRequestHeader;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a consumer does differently for a very fast listener. The clock decides how fast that is. */
@Live
class FastListenerTest {
    private static final String TOPIC = "orders";

    private final ScriptedBroker broker = new ScriptedBroker();
    private final ManualClock clock = new ManualClock();
    private final AtomicInteger consumed = new AtomicInteger();
    private final ClientConnections connections =
            ClientConnections.builder().nameServers(broker.address()).clock(clock).build();

    @BeforeEach
    void addTopic() {
        broker.addTopic(TOPIC, 1);
    }

    @AfterEach
    void closeAll() {
        connections.close();
        broker.close();
    }

    @Test
    void allThreadsComeWhenItSuddenlyBlocks() {
        int threads = 200; // more than have been called when a sprint begins
        int messages = 900;
        CountDownLatch all = new CountDownLatch(threads);
        consume(
                messages,
                builder().threads(threads),
                message -> {
                    if (message.queueOffset() >= messages - threads) {
                        all.countDown();
                        all.await();
                    }
                    return ConsumeResult.SUCCESS;
                });
    }

    @Test
    void pullsGrow() {
        assertEquals(4000, largestPull(builder(), 0));
    }

    @Test
    void pullsOfASlowListenerDoNot() {
        assertEquals(1000, largestPull(builder(), 100_000));
    }

    @Test
    void filteredOutMessagesDoNotCountAsSpeed() {
        broker.send(TOPIC, 0, 5000);
        try (PushConsumer consumer =
                builder()
                        .subscribe(TOPIC, FilterExpression.tags("rare"))
                        .listener(message -> ConsumeResult.SUCCESS)
                        .build()) {
            await().until(() -> consumer.progress().containsValue(5000L));
        }

        assertTrue(broker.pulls.stream().allMatch(pull -> pull.maxMsgNums() == 1000));
    }

    @Test
    void pullsKeepToAChosenSize() {
        assertEquals(500, largestPull(builder().pullBatchSize(500), 0));
    }

    @Test
    void pullsKeepToAChosenThreshold() {
        assertEquals(700, largestPull(builder().pullThreshold(700, 1 << 20, 2000), 0));
    }

    private int largestPull(PushConsumer.Builder builder, long nanosPerMessage) {
        consume(
                5000,
                builder.threads(1),
                message -> {
                    clock.advance(Duration.ofNanos(nanosPerMessage));
                    return ConsumeResult.SUCCESS;
                });
        return broker.pulls.stream()
                .mapToInt(PullMessageRequestHeader::maxMsgNums)
                .max()
                .orElseThrow();
    }

    private void consume(int messages, PushConsumer.Builder builder, MessageListener listener) {
        broker.send(TOPIC, 0, messages);
        builder.listener(
                message -> {
                    consumed.incrementAndGet();
                    return listener.consume(message);
                });
        try (PushConsumer consumer = builder.build()) {
            await().until(() -> consumer.progress().containsValue((long) messages));
        }
        assertEquals(messages, consumed.get());
    }

    private PushConsumer.Builder builder() {
        return PushConsumer.builder()
                .connections(connections)
                .group("billing")
                .subscribe(TOPIC)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .closeTimeout(Duration.ZERO)
                .timings(TestTimings.FAST);
    }
}
