package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.command.RemotingCommand;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A broker that no longer has the offset it is asked for, while the listener is slow. */
@Live
class OffsetCorrectionTest {
    private static final String TOPIC = "orders";
    private static final MessageQueue Q0 = ScriptedBroker.queue(TOPIC, 0);

    private final ScriptedBroker broker = new ScriptedBroker();
    private final List<Long> consumed = new CopyOnWriteArrayList<>();
    private final CountDownLatch mayPass = new CountDownLatch(1);
    private volatile boolean isBlocked;
    private PushConsumer consumer;

    /** Ten messages are in hand, and the listener has got as far as the third. */
    @BeforeEach
    void startWithASlowListener() {
        broker.addTopic(TOPIC, 1);
        broker.send(TOPIC, 0, 10);
        consumer =
                PushConsumer.builder()
                        .nameServers(broker.address())
                        .group("billing")
                        .subscribe(TOPIC)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .timings(TestTimings.FAST)
                        .threads(1)
                        .listener(this::consume)
                        .build();
        await().until(() -> isBlocked && isWaitingAt(10));
    }

    @AfterEach
    void closeAll() {
        mayPass.countDown();
        consumer.close();
        broker.close();
    }

    @Test
    void deliversWhatIsLeftAndWhatIsNewWhenTheQueueEndsEarlierThanBefore() {
        broker.endQueueAt(Q0, 6);
        await().until(() -> isWaitingAt(6));
        broker.send(TOPIC, 0, 2);
        mayPass.countDown();

        await().untilAsserted(() -> assertEquals(8L, consumer.progress().get(Q0)));
        assertEquals(
                LongStream.range(0, 8).boxed().toList(),
                consumed.stream().distinct().sorted().toList());
    }

    @Test
    void deliversWhatIsInHandWhenTheBrokerHasDeletedItMeanwhile() {
        broker.startQueueAt(Q0, 20);
        await().until(() -> isWaitingAt(20));
        broker.send(TOPIC, 0, 1);
        mayPass.countDown();

        await().untilAsserted(() -> assertEquals(21L, consumer.progress().get(Q0)));
        assertEquals(
                LongStream.concat(LongStream.range(0, 10), LongStream.of(20)).boxed().toList(),
                consumed);
    }

    @Test
    void skipsWhatIsInHandWhenAnOperatorResetsTheOffset() {
        broker.nextPulls.add(
                (pull, reply) ->
                        reply.send(
                                RemotingCommand.response(
                                        21, "OFFSET_RESET", broker.header(Q0, 9))));
        broker.send(TOPIC, 0, 1);
        await().until(() -> hasPulledAt(9) && isWaitingAt(11));
        mayPass.countDown();

        await().untilAsserted(() -> assertEquals(11L, consumer.progress().get(Q0)));
        assertEquals(List.of(0L, 1L, 2L, 9L, 10L), consumed);
    }

    private ConsumeResult consume(MessageExt message) throws InterruptedException {
        if (message.queueOffset() == 2) {
            isBlocked = true;
            mayPass.await();
        }
        consumed.add(message.queueOffset());
        return ConsumeResult.SUCCESS;
    }

    private boolean hasPulledAt(long offset) {
        return broker.pulls.stream().anyMatch(pull -> pull.queueOffset() == offset);
    }

    private boolean isWaitingAt(long offset) {
        return !broker.pulls.isEmpty()
                && broker.pulls.get(broker.pulls.size() - 1).queueOffset() == offset;
    }
}
