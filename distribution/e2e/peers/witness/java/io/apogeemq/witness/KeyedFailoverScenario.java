package io.apogeemq.witness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Sends by key to the six queues of {@code keyed}, with a new route every 100 ms, and counts what goes wrong.
 * The first line of input lets a second orderly consumer join. The second ends it, after some more sends.
 */
final class KeyedFailoverScenario implements MessageListenerOrderly {
    private static final String TOPIC = "keyed";
    private static final int KEYS = 6;
    private static final int MOST_STARTS = 20;
    private static final int PAUSE_MILLIS = 100;
    private static final int CLIENTS_DEFAULT_TIMEOUT_MILLIS = 3000;

    private final Bench bench;
    private final DefaultMQProducer producer;
    private final ScheduledExecutorService senders = Executors.newScheduledThreadPool(KEYS);
    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final Map<Integer, MessageQueue> queueOfKey = new ConcurrentHashMap<>();
    private final AtomicIntegerArray sent = new AtomicIntegerArray(KEYS);
    private final AtomicIntegerArray received = new AtomicIntegerArray(KEYS);
    private final Set<MessageQueue> inListener = ConcurrentHashMap.newKeySet();

    private KeyedFailoverScenario(Bench bench) throws Exception {
        this.bench = bench;
        bench.pollRoutesEvery(PAUSE_MILLIS);
        producer = bench.producer();
        producer.setSendMsgTimeout(CLIENTS_DEFAULT_TIMEOUT_MILLIS);
    }

    static String run(Bench bench) throws Exception {
        return new KeyedFailoverScenario(bench).play();
    }

    private String play() throws Exception {
        join();
        IntStream.range(0, KEYS).forEach(this::keepSending);
        awaitMore(20);
        counts.remove("failed"); // of cold servers
        bench.note("flowing");
        bench.nextLine();
        join();
        bench.nextLine();
        awaitMore(50);
        senders.shutdown();
        senders.awaitTermination(1, TimeUnit.MINUTES);
        awaitMore(0);
        List.of("moved", "skipped", "twoOwners").forEach(it -> counts.putIfAbsent(it, 0));
        counts.put(
                "sets",
                (int)
                        queueOfKey.values().stream()
                                .map(MessageQueue::getBrokerName)
                                .distinct()
                                .count());
        return counts.toString().replaceAll("[{},]", "");
    }

    /** The client's start fails if it happens to choose the dead NameServer. */
    private void join() throws Exception {
        for (int attempt = 1; ; attempt++) {
            DefaultMQPushConsumer consumer = bench.member(TOPIC);
            consumer.subscribe(TOPIC, "*");
            consumer.registerMessageListener(this);
            try {
                consumer.start();
                return;
            } catch (IllegalStateException e) {
                consumer.shutdown();
                if (attempt == MOST_STARTS) {
                    throw e;
                }
            }
        }
    }

    private void awaitMore(int messages) {
        int[] wanted = IntStream.range(0, KEYS).map(key -> sent.get(key) + messages).toArray();
        Expect.soon(
                () -> IntStream.range(0, KEYS).allMatch(key -> received.get(key) >= wanted[key]),
                () -> "sent " + sent + ", received " + received + ", " + counts);
    }

    private void keepSending(int key) {
        Runnable counted =
                () -> {
                    try {
                        sendKeyed(key);
                    } catch (Exception e) {
                        count("failed");
                    }
                };
        senders.scheduleWithFixedDelay(counted, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** After a failure, the next call sends the same message. */
    private void sendKeyed(int key) throws Exception {
        Message next = new Message(TOPIC, (key + " " + (sent.get(key) + 1)).getBytes(UTF_8));
        MessageQueue queue =
                producer.send(next, new SelectMessageQueueByHash(), key).getMessageQueue();
        sent.incrementAndGet(key);
        if (!queueOfKey.computeIfAbsent(key, any -> queue).equals(queue)) {
            count("moved");
        }
    }

    @Override
    public ConsumeOrderlyStatus consumeMessage(List<MessageExt> one, ConsumeOrderlyContext from) {
        if (!inListener.add(from.getMessageQueue())) {
            count("twoOwners");
        }
        String[] words = new String(one.get(0).getBody(), UTF_8).split(" ", -1);
        int number = Integer.parseInt(words[1]);
        if (number > received.getAndAccumulate(Integer.parseInt(words[0]), number, Math::max) + 1) {
            count("skipped");
        }
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5)); // so that two owners would meet
        inListener.remove(from.getMessageQueue());
        return ConsumeOrderlyStatus.SUCCESS;
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }
}
