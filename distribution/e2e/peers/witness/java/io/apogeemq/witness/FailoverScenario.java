package io.apogeemq.witness;

import io.apogeemq.witness.Ledger.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.hook.SendMessageContext;
import org.apache.rocketmq.client.hook.SendMessageHook;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Three senders, a concurrent and an orderly group work until a line comes on standard input. They
 * ask for routes every second. Then the topic is read again and compared with the {@link Ledger}.
 *
 * <p>Notes, ten times a second: {@code acknowledged=N each=N consumed=N pause=MILLIS}. Every sender
 * has at least {@code each} acknowledgements. The pause is the longest time between two of one
 * sender that has ended since the last note.
 */
@SuppressWarnings("deprecation") // the only ways to see each retry, and to pull at an offset
final class FailoverScenario {
    private static final int QUEUES = 4;
    private static final int SENDERS = 3;
    private static final int BODY_BYTES = 300;
    private static final int SEND_TIMEOUT_MILLIS = 3000; // the client's default
    private static final int SEND_EVERY_MILLIS = 20;
    private static final int NOTE_EVERY_MILLIS = 100;

    private final Bench bench;
    private final String topic;
    private final Ledger ledger = new Ledger(SENDERS);
    private final AtomicInteger numbers = new AtomicInteger();
    private final AtomicLong pauseNanos = new AtomicLong();
    private final long[] acknowledgedNanos = new long[SENDERS]; // each confined to its sender
    private final Map<MessageQueue, MessageQueue> queues = new ConcurrentHashMap<>(); // saves heap
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopped;

    private FailoverScenario(Bench bench) {
        this.bench = bench;
        bench.pollRoutesEverySecond();
        this.topic = Expect.success(() -> bench.newTopic(QUEUES));
    }

    static String run(Bench bench) throws Exception {
        return new FailoverScenario(bench).run();
    }

    private String run() throws Exception {
        List<DefaultMQPushConsumer> consumers = startConsumers();
        startSenders();
        Expect.soon(() -> haveBegun(consumers), () -> "nothing is consumed");
        repeat(NOTE_EVERY_MILLIS, this::note);

        bench.nextLine();

        isStopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        DefaultMQPullConsumer reader = bench.pullConsumer(bench.name("reader"));
        return Expect.success(() -> audit(reader));
    }

    private List<DefaultMQPushConsumer> startConsumers() throws MQClientException {
        // Each fault meets renewals of queue locks, which otherwise come every 20 s.
        System.setProperty("rocketmq.client.rebalance.lockInterval", "1000");
        DefaultMQPushConsumer concurrent = bench.member(bench.name("concurrent"));
        concurrent.registerMessageListener(
                (MessageListenerConcurrently)
                        (messages, context) -> {
                            deliver(false, context.getMessageQueue(), messages);
                            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
                        });
        DefaultMQPushConsumer orderly = bench.member(bench.name("orderly"));
        orderly.registerMessageListener(
                (MessageListenerOrderly)
                        (messages, context) -> {
                            deliver(true, context.getMessageQueue(), messages);
                            return ConsumeOrderlyStatus.SUCCESS;
                        });
        for (DefaultMQPushConsumer consumer : List.of(concurrent, orderly)) {
            consumer.subscribe(topic, "*");
            consumer.start();
        }
        return List.of(concurrent, orderly);
    }

    /** The client may leave out the heartbeat after its first rebalance, and then waits for the next. */
    private boolean haveBegun(List<DefaultMQPushConsumer> consumers) {
        for (DefaultMQPushConsumer consumer : consumers) {
            consumer.getDefaultMQPushConsumerImpl()
                    .getmQClientFactory()
                    .sendHeartbeatToAllBrokerWithLock();
        }
        return ledger.consumed() > 0;
    }

    private void deliver(boolean isOrderly, MessageQueue queue, List<MessageExt> messages) {
        for (MessageExt message : messages) {
            ledger.deliver(isOrderly, number(message), place(queue, message.getQueueOffset()));
        }
    }

    private void startSenders() throws MQClientException {
        DefaultMQProducer producer = bench.producer();
        producer.setSendMsgTimeout(SEND_TIMEOUT_MILLIS);
        producer.getDefaultMQProducerImpl().registerSendMessageHook(new Attempts());
        for (int i = 0; i < SENDERS; i++) {
            int sender = i;
            acknowledgedNanos[sender] = System.nanoTime();
            repeat(SEND_EVERY_MILLIS, () -> send(producer, sender));
        }
    }

    private void send(DefaultMQProducer producer, int sender) {
        int number = numbers.getAndIncrement();
        SendResult result;
        try {
            result = producer.send(new Message(topic, "", "" + number, new byte[BODY_BYTES]));
        } catch (Exception e) {
            return; // It may or may not be stored.
        }
        if (result.getSendStatus() == SendStatus.SEND_OK) {
            long now = System.nanoTime();
            pauseNanos.accumulateAndGet(now - acknowledgedNanos[sender], Math::max);
            acknowledgedNanos[sender] = now;
            ledger.acknowledge(
                    sender, number, place(result.getMessageQueue(), result.getQueueOffset()));
        }
    }

    private void note() {
        int each = ledger.acknowledgedToEach();
        long pause = TimeUnit.NANOSECONDS.toMillis(pauseNanos.getAndSet(0));
        bench.note(
                "acknowledged=%d each=%d consumed=%d pause=%d"
                        .formatted(ledger.acknowledged(), each, ledger.consumed(), pause));
    }

    private void repeat(int pauseMillis, Runnable step) {
        Thread thread =
                new Thread(
                        () -> {
                            while (!isStopped) {
                                step.run();
                                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMillis));
                            }
                        });
        threads.add(thread);
        thread.start();
    }

    /** May fail for a while: consumers can be behind, and the master can change once more. */
    private String audit(DefaultMQPullConsumer reader) throws Exception {
        Map<Place, Integer> stored = new HashMap<>();
        for (MessageQueue queue : queues.keySet()) {
            PullResult pulled = reader.pull(queue, "*", 0, 1000);
            while (pulled.getPullStatus() == PullStatus.FOUND) {
                for (MessageExt message : pulled.getMsgFoundList()) {
                    stored.put(place(queue, message.getQueueOffset()), number(message));
                }
                pulled = reader.pull(queue, "*", pulled.getNextBeginOffset(), 1000);
            }
        }
        return ledger.audit(stored);
    }

    private Place place(MessageQueue queue, long offset) {
        return new Place(queues.computeIfAbsent(queue, first -> first), offset);
    }

    private static int number(Message message) {
        return Integer.parseInt(message.getKeys());
    }

    private final class Attempts implements SendMessageHook {
        @Override
        public String hookName() {
            return "attempts";
        }

        @Override
        public void sendMessageBefore(SendMessageContext context) {
            ledger.attempt(number(context.getMessage()));
        }

        @Override
        public void sendMessageAfter(SendMessageContext context) {}
    }
}
