package io.apogeemq.e2e.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.examples.ApacheExamples;
import io.apogeemq.client.examples.WaitingExample;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Servers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example programs do what those of Apache's client do. The same on whosever servers. */
abstract class ExampleScenarios {
    private static final int QUEUES = 4;

    private final List<MessageExt> printed = new CopyOnWriteArrayList<>();

    abstract Servers servers();

    private String nameServers() {
        return servers().nameServers();
    }

    private String newTopic() {
        try (OurClients clients = new OurClients(nameServers())) {
            return clients.newTopic(QUEUES);
        }
    }

    private void awaitPrinted(int count) {
        Deadline.await(() -> printed.size() >= count, () -> "only " + printed.size() + " printed");
        assertEquals(count, printed.size());
    }

    private Set<String> printedKeys() {
        return new HashSet<>(printed.stream().map(message -> message.keys().get(0)).toList());
    }

    @Test
    void quickstartAndBatch() {
        String topic = newTopic();
        try (PushConsumer consumer = ApacheExamples.consume(nameServers(), topic, printed::add)) {
            ApacheExamples.produce(nameServers(), topic, 20);
            ApacheExamples.produceBatches(nameServers(), topic, 100);

            awaitPrinted(120);
            assertEquals("please_rename_unique_group_name_4", consumer.group());
        }
    }

    @Test
    void ordered() {
        String topic = newTopic();
        ApacheExamples.produceInOrder(nameServers(), topic);

        PushConsumer consumer = ApacheExamples.consumeInOrder(nameServers(), topic, printed::add);
        awaitPrinted(60);
        consumer.close();

        Map<Integer, List<Long>> offsets = new HashMap<>();
        for (MessageExt message : printed) {
            offsets.computeIfAbsent(message.queueId(), id -> new ArrayList<>())
                    .add(message.queueOffset());
        }
        offsets.values().forEach(seen -> assertEquals(seen.stream().sorted().toList(), seen));
    }

    @Test
    void scheduled() {
        String topic = newTopic();
        List<String> lines = new CopyOnWriteArrayList<>();
        PushConsumer consumer = ApacheExamples.consumeScheduled(nameServers(), topic, lines::add);

        ApacheExamples.produceScheduled(nameServers(), topic);

        Deadline.await(() -> lines.size() >= 30, () -> "only these lines: " + lines);
        consumer.close();
    }

    @Test
    void transactions() {
        String topic = newTopic();
        PushConsumer consumer = ApacheExamples.consume(nameServers(), topic, printed::add);

        TransactionProducer producer = ApacheExamples.produceInTransactions(nameServers(), topic);
        awaitPrinted(3);
        producer.close();
        consumer.close();

        assertEquals(Set.of("KEY1", "KEY4", "KEY7"), printedKeys());
    }

    @Test
    void filteredAndBroadcast(@TempDir Path folder) {
        String topic = newTopic();
        ApacheExamples.produceTags(nameServers(), topic);

        PushConsumer filtering = ApacheExamples.consumeTags(nameServers(), topic, printed::add);
        awaitPrinted(40);
        filtering.close();
        printed.clear();
        PushConsumer broadcast =
                ApacheExamples.consumeBroadcast(nameServers(), topic, folder, printed::add);
        awaitPrinted(40);
        broadcast.close();

        assertTrue(printed.stream().noneMatch(message -> message.tags().get().equals("TagB")));
    }

    @Test
    void ofTheGuide() {
        Payments database = new Payments();
        Set<String> shipped = ConcurrentHashMap.newKeySet();
        TransactionProducer payments = WaitingExample.startPayments(nameServers(), database);
        Producer producer = Producer.builder().nameServers(nameServers()).group("shop").build();

        String handle = WaitingExample.remindLater(producer, "4711", Duration.ofMinutes(1));
        assertTrue(WaitingExample.cancelReminder(producer, handle));
        WaitingExample.pay(payments, database, "first"); // creates the topic
        PushConsumer shipping =
                WaitingExample.startShipping(
                        nameServers(), message -> shipped.addAll(message.keys()));
        Deadline.await(
                () -> {
                    WaitingExample.pay(payments, database, "order-" + database.size());
                    return !shipped.isEmpty();
                },
                () -> "nothing shipped of " + database.size() + " orders");

        database.isSlow = true;
        assertThrows(
                IllegalStateException.class, () -> WaitingExample.pay(payments, database, "slow"));
        Deadline.await(
                () -> shipped.contains("slow"),
                () -> "the checker has rolled back a running transaction");

        shipping.close();
        payments.close();
        producer.close();
    }

    private static final class Payments implements WaitingExample.Payments {
        private final Map<String, String> orders = new ConcurrentHashMap<>(); // by message id
        private final Map<String, String> running = new ConcurrentHashMap<>();
        volatile boolean isSlow;

        @Override
        public void insert(String orderId, String messageId) {
            if (isSlow) {
                running.put(messageId, orderId);
                throw new IllegalStateException("the commit has timed out, and goes on");
            }
            orders.put(messageId, orderId);
        }

        @Override
        public boolean hasMessage(String messageId) {
            boolean isStored = orders.containsKey(messageId);
            // A slow transaction ends just after the first question.
            Optional.ofNullable(running.remove(messageId))
                    .ifPresent(it -> orders.put(messageId, it));
            return isStored;
        }

        int size() {
            return orders.size();
        }
    }

    @Test
    void pulled() throws InterruptedException {
        String topic = newTopic();
        ApacheExamples.produceBatches(nameServers(), topic, 30); // to one queue
        ApacheExamples.produce(nameServers(), topic, 80);

        ApacheExamples.pullSubscribed(nameServers(), topic, 110, printed::add);
        assertEquals(110, printed.size());
        printed.clear();
        ApacheExamples.pullAssigned(nameServers(), topic, 30, printed::add);
        assertTrue(printed.size() >= 30);
    }
}
