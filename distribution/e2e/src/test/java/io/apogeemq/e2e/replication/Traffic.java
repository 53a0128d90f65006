package io.apogeemq.e2e.replication;

import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendNotConfirmedException;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.e2e.Deadline;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Sends numbered messages, and consumes all of them. */
final class Traffic {
    private final String nameServers;

    Traffic(String nameServers) {
        this.nameServers = nameServers;
    }

    Producer producer() {
        return Producer.builder()
                .nameServers(nameServers)
                .group("P")
                .sendTimeout(Deadline.LONG)
                .build();
    }

    /** Sends messages one by one; the master stores each. Returns their bodies. */
    List<String> send(int first, int count) {
        List<String> bodies = new ArrayList<>();
        try (Producer producer = producer()) {
            for (int i = first; i < first + count; i++) {
                store(producer, message(i));
                bodies.add(body(i));
            }
        }
        return bodies;
    }

    /** Many tests fill the log of a synchronous master while its slave is away. */
    static void store(Producer producer, Message message) {
        try {
            producer.send(message);
        } catch (SendNotConfirmedException e) {
            // The master has it, which is all that the caller needs.
        }
    }

    static Message message(int number) {
        return Message.builder("Orders").keys("k" + number).body(body(number)).build();
    }

    private static String body(int number) {
        return String.format("%06d", number) + "x".repeat(number % 700);
    }

    /** The bodies of all messages, sorted; fewer if they don't come within a minute. */
    List<String> consume(int count) throws InterruptedException {
        try (PullConsumer consumer = consumer("C")) {
            return poll(consumer, count);
        }
    }

    /** The same for a group that will go on behind them. */
    List<String> consumeAndCommit(String group, int count) throws InterruptedException {
        try (PullConsumer consumer = consumer(group)) {
            List<String> bodies = poll(consumer, count);
            consumer.commit();
            return bodies;
        }
    }

    private PullConsumer consumer(String group) {
        return PullConsumer.builder()
                .nameServers(nameServers)
                .group(group)
                .subscribe("Orders")
                .build();
    }

    private static List<String> poll(PullConsumer consumer, int count) throws InterruptedException {
        List<String> bodies = new ArrayList<>();
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (bodies.size() < count && System.nanoTime() < deadline) {
            for (MessageExt message : consumer.poll(Duration.ofSeconds(1))) {
                bodies.add(new String(message.body(), StandardCharsets.UTF_8));
            }
        }
        Collections.sort(bodies);
        return bodies;
    }
}
