package io.apogeemq.witness;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Traffic on one topic while an operator changes its queues and brokers. One producer sends numbered
 * messages by key, and repeats each until it is acknowledged. An orderly and a concurrent group read
 * them; the latter fails some at first.
 *
 * <pre>
 * arguments   name server list, topic
 * hold        the orderly group stops at the queues that it has read so far; release: it goes on
 * queues N    waits until a message was sent to one of N queues
 * check       waits until both groups have all that is acknowledged now, and some more
 * </pre>
 *
 * Each line of standard input is answered with {@code @done} and the counters, or with {@code @fail}.
 */
public final class GrowthTraffic {
    private static final int KEYS = 24;
    private static final int FAILING_EVERY = 50;
    private static final int POLL_MILLIS = 300;
    private static final int SEND_EVERY_MILLIS = 5;

    private final String nameServers;
    private final String topic;
    private final Set<Integer> inOrder = ConcurrentHashMap.newKeySet();
    private final Set<Integer> concurrently = ConcurrentHashMap.newKeySet();
    private final Set<MessageQueue> read = ConcurrentHashMap.newKeySet();
    private final Map<String, AtomicInteger> byBroker = new ConcurrentHashMap<>();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();
    private final AtomicInteger repeated = new AtomicInteger();
    private final AtomicInteger overtaking = new AtomicInteger();
    private volatile Set<MessageQueue> held = Set.of();
    private volatile int queuesOfLastSend;

    private GrowthTraffic(String nameServers, String topic) {
        this.nameServers = nameServers;
        this.topic = topic;
    }

    public static void main(String[] arguments) throws Exception {
        System.setProperty("rocketmq.client.rebalance.waitInterval", "" + POLL_MILLIS);
        System.setProperty("rocketmq.client.rebalance.lockInterval", "1000");
        var traffic = new GrowthTraffic(arguments[0], arguments[1]);
        traffic.start();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            try {
                traffic.obey(line.split(" ", -1));
                Witness.say("@done " + traffic.counters());
            } catch (AssertionError | RuntimeException e) {
                Witness.say("@fail " + e + " " + traffic.counters());
            }
        }
        System.exit(0);
    }

    private void start() throws MQClientException {
        DefaultMQPushConsumer orderly = consumer("orderly");
        orderly.registerMessageListener(
                (MessageListenerOrderly)
                        (messages, context) -> consumeInOrder(messages, context.getMessageQueue()));
        orderly.start();
        DefaultMQPushConsumer concurrent = consumer("concurrent");
        concurrent.registerMessageListener(
                (MessageListenerConcurrently) (messages, context) -> consume(messages.get(0)));
        concurrent.start();
        // Groups start at the end of a queue that they have no offset for.
        Expect.soon(() -> hasQueues(orderly) && hasQueues(concurrent), () -> "no rebalance");

        var producer = configured(new DefaultMQProducer("keyed"), "producer");
        producer.start();
        Thread sender = new Thread(() -> send(producer));
        sender.setDaemon(true);
        sender.start();
    }

    @SuppressWarnings("deprecation") // the only way to see a rebalance
    private boolean hasQueues(DefaultMQPushConsumer consumer) {
        return consumer
                .getDefaultMQPushConsumerImpl()
                .getRebalanceImpl()
                .getProcessQueueTable()
                .keySet()
                .stream()
                .anyMatch(queue -> queue.getTopic().equals(topic));
    }

    private DefaultMQPushConsumer consumer(String group) throws MQClientException {
        DefaultMQPushConsumer consumer = configured(new DefaultMQPushConsumer(group), group);
        consumer.setSuspendCurrentQueueTimeMillis(100);
        consumer.subscribe(topic, "*");
        return consumer;
    }

    private <T extends ClientConfig> T configured(T client, String instance) {
        client.setNamesrvAddr(nameServers);
        client.setInstanceName(instance);
        client.setPollNameServerInterval(POLL_MILLIS);
        client.setHeartbeatBrokerInterval(1000);
        client.setPersistConsumerOffsetInterval(500);
        return client;
    }

    private void send(DefaultMQProducer producer) {
        var byHash = new SelectMessageQueueByHash();
        while (true) {
            int number = acknowledged.get();
            int[] queues = new int[1];
            try {
                SendResult result =
                        producer.send(
                                new Message(topic, "", "" + number, new byte[100]),
                                (all, message, key) -> {
                                    queues[0] = all.size();
                                    return byHash.select(all, message, key);
                                },
                                number % KEYS);
                byBroker.computeIfAbsent(
                                result.getMessageQueue().getBrokerName(), it -> new AtomicInteger())
                        .incrementAndGet();
                acknowledged.incrementAndGet();
                queuesOfLastSend = queues[0];
            } catch (Exception e) {
                refused.incrementAndGet();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SEND_EVERY_MILLIS));
        }
    }

    private ConsumeOrderlyStatus consumeInOrder(List<MessageExt> messages, MessageQueue queue) {
        if (held.contains(queue)) {
            return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        }
        read.add(queue);
        int number = Integer.parseInt(messages.get(0).getKeys());
        if (number >= KEYS && !inOrder.contains(number - KEYS)) {
            overtaking.incrementAndGet();
        }
        if (!inOrder.add(number)) {
            repeated.incrementAndGet();
        }
        return ConsumeOrderlyStatus.SUCCESS;
    }

    private ConsumeConcurrentlyStatus consume(MessageExt message) {
        int number = Integer.parseInt(message.getKeys());
        if (number % FAILING_EVERY == 0 && message.getReconsumeTimes() == 0) {
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        concurrently.add(number);
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private void obey(String[] words) {
        switch (words[0]) {
            case "hold" -> held = Set.copyOf(read);
            case "release" -> held = Set.of();
            case "queues" ->
                    Expect.soon(
                            () -> queuesOfLastSend == Integer.parseInt(words[1]),
                            () -> "the producer has " + queuesOfLastSend + " queues");
            case "check" -> {
                int wanted = acknowledged.get() + 2 * KEYS;
                Expect.soon(
                        () -> hasAll(inOrder, wanted) && hasAll(concurrently, wanted),
                        () -> "messages below " + wanted + " are missing");
            }
            default -> throw new IllegalArgumentException("no order '" + words[0] + "'");
        }
    }

    private static boolean hasAll(Set<Integer> consumed, int below) {
        for (int number = 0; number < below; number++) {
            if (!consumed.contains(number)) {
                return false;
            }
        }
        return true;
    }

    private String counters() {
        var text =
                new StringBuilder(
                        "acknowledged=%s refused=%s repeated=%s overtaking=%s"
                                .formatted(acknowledged, refused, repeated, overtaking));
        byBroker.forEach((broker, count) -> text.append(" " + broker + "=" + count));
        return text.toString();
    }
}
