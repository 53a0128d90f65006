package io.apogeemq.e2e.replication;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** One producer and one consumer that go on while brokers change. Some messages have a delivery time. */
final class LiveTraffic implements AutoCloseable {
    private static final String TOPIC = "Live";

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private final Set<String> failures = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
    private final ClientConnections connections;
    private final Producer producer;
    private final PushConsumer consumer;
    private final Consumer<Message.Builder> delay;
    private int sent; // confined to the sender

    LiveTraffic(String nameServers) {
        this(nameServers, it -> it.deliverAfter(Duration.ofSeconds(2)));
    }

    LiveTraffic(String nameServers, Consumer<Message.Builder> delay) {
        this.delay = delay;
        connections =
                ClientConnections.builder()
                        .nameServers(nameServers)
                        .routeRefreshInterval(Duration.ofSeconds(1))
                        .build();
        producer = Producer.builder().connections(connections).group("LiveP").build();
        var unused = sender.scheduleWithFixedDelay(this::send, 0, 20, TimeUnit.MILLISECONDS);
        consumer =
                PushConsumer.builder()
                        .connections(connections)
                        .group("LiveC")
                        .subscribe(TOPIC)
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(this::consume)
                        .build();
    }

    private void send() {
        String body = Integer.toString(++sent);
        Message.Builder message = Message.builder(TOPIC).body(body);
        if (sent % 5 == 0) {
            delay.accept(message);
        }
        try {
            Traffic.store(producer, message.build());
            acknowledged.add(body);
        } catch (ClientException e) {
            failures.add(e.toString()); // there is no master now, and the message may be missing
        }
    }

    private ConsumeResult consume(MessageExt message) {
        consumed.add(new String(message.body(), StandardCharsets.UTF_8));
        return ConsumeResult.SUCCESS;
    }

    /** Waits until sends succeed, and every message acknowledged so far is consumed. */
    void awaitAll() {
        int before = acknowledged.size();
        Deadline.await(
                () -> acknowledged.size() > before + 10, () -> "no send succeeds: " + failures);
        Set<String> missing = ConcurrentHashMap.newKeySet();
        missing.addAll(acknowledged);
        Deadline.await(
                () -> {
                    missing.removeAll(consumed);
                    return missing.isEmpty();
                },
                () -> "not consumed: " + missing);
    }

    @Override
    public void close() {
        sender.shutdownNow();
        producer.close();
        consumer.close();
        connections.close();
    }
}
