package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How threads share the messages of one pull, and what interrupts them. */
@Live
class ConcurrentDeliveryTest {
    private static final String TOPIC = "orders";
    private static final MessageQueue Q0 = ScriptedBroker.queue(TOPIC, 0);

    private final ScriptedBroker broker = new ScriptedBroker();
    private final List<Long> consumed = new CopyOnWriteArrayList<>();
    private final CountDownLatch blocked = new CountDownLatch(2);
    private final CountDownLatch mayPass = new CountDownLatch(1);
    private PushConsumer consumer;

    @BeforeEach
    void addTopic() {
        broker.addTopic(TOPIC, 1);
    }

    @AfterEach
    void closeAll() {
        mayPass.countDown();
        consumer.close();
        broker.close();
    }

    @Test
    void aSlowMessageHoldsUpNoOther() {
        broker.send(TOPIC, 0, 200);

        start(
                2,
                message -> {
                    if (message.queueOffset() == 3) {
                        mayPass.await();
                    }
                    return collect(message);
                });

        await().until(() -> consumed.size() == 199);
        assertEquals(3L, consumer.progress().get(Q0));
        mayPass.countDown();
        await().until(() -> broker.offset(Q0).orElse(0L) == 200);
    }

    @Test
    void allThreadsWorkOnTheMessagesOfOnePull() {
        broker.send(TOPIC, 0, 20);
        CyclicBarrier all = new CyclicBarrier(20);

        start(
                20,
                message -> {
                    all.await();
                    return collect(message);
                });

        await().until(() -> consumed.size() == 20);
        assertEquals(1, broker.pulls.stream().filter(pull -> pull.queueOffset() == 0).count());
    }

    @Test
    void onlyFailedMessagesGoBack() {
        broker.onReturn = (message, reply) -> ScriptedBroker.ok(reply);
        broker.send(TOPIC, 0, 100);
        Set<Long> failing = Set.of(0L, 50L, 51L, 99L);

        start(
                4,
                message ->
                        failing.contains(message.queueOffset())
                                ? ConsumeResult.RETRY_LATER
                                : collect(message));

        await().until(() -> broker.offset(Q0).orElse(0L) == 100);
        assertEquals(
                failing.stream().map(offset -> offset * 100).sorted().toList(),
                broker.returns.stream()
                        .map(ConsumerSendMsgBackRequestHeader::offset)
                        .sorted()
                        .toList());
        assertEquals(
                LongStream.range(0, 100).boxed().filter(it -> !failing.contains(it)).toList(),
                consumed.stream().sorted().toList());
    }

    @Test
    void aQueueThatAnotherMemberGetsIsLeftAtItsFirstUnfinishedMessage() {
        MessageQueue queue1 = ScriptedBroker.queue(TOPIC, 1);
        broker.addTopic(TOPIC, 2);
        broker.send(TOPIC, 1, 100);
        start(2, this::blockAfterTheFifth);
        await().until(() -> consumed.size() == 5 && blocked.getCount() == 0);

        broker.addStranger("~stranger"); // sorts behind every address, so it gets queue 1
        broker.tellAll(
                RemotingCommand.request(
                        RequestCode.NOTIFY_CONSUMER_IDS_CHANGED,
                        new ConsumerGroupHeader("billing")));
        await().until(() -> !consumer.progress().containsKey(queue1));
        mayPass.countDown();
        consumer.close();

        assertEquals(LongStream.range(0, 7).boxed().toList(), consumed.stream().sorted().toList());
        assertEquals(5L, broker.offset(queue1).orElseThrow());
    }

    @Test
    void closingWaitsForMessagesInTheListenerAndLeavesTheOthers() throws Exception {
        broker.send(TOPIC, 0, 100);
        start(2, this::blockAfterTheFifth);
        await().until(() -> consumed.size() == 5 && blocked.getCount() == 0);

        Thread closer = new Thread(consumer::close, "closer");
        closer.start();
        await().until(() -> closer.getState() == Thread.State.TIMED_WAITING);
        mayPass.countDown();
        closer.join(10_000);

        assertEquals(LongStream.range(0, 7).boxed().toList(), consumed.stream().sorted().toList());
        assertEquals(7L, broker.offset(Q0).orElseThrow());
    }

    private ConsumeResult blockAfterTheFifth(MessageExt message) throws InterruptedException {
        if (message.queueOffset() >= 5) {
            blocked.countDown();
            mayPass.await();
        }
        return collect(message);
    }

    private ConsumeResult collect(MessageExt message) {
        consumed.add(message.queueOffset());
        return ConsumeResult.SUCCESS;
    }

    private void start(int threads, MessageListener listener) {
        consumer =
                PushConsumer.builder()
                        .nameServers(broker.address())
                        .group("billing")
                        .subscribe(TOPIC)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .timings(TestTimings.FAST)
                        .threads(threads)
                        .listener(listener)
                        .build();
    }
}
