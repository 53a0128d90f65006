package io.apogeemq.sdk;

import static java.util.stream.Collectors.groupingBy;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Consumers of a group with {@code order=key}. Messages are numbered, and the first one holds up its key. */
final class KeyScenarios {
    /** More than the queues, so that some share one. */
    private static final int KEYS = 12;

    private static final int STEPS = 3;
    private static final int MESSAGES = KEYS * STEPS;

    private KeyScenarios() {}

    /** Message 1 also fails once. */
    static String push(Application app) throws Exception {
        send(app);
        Phaser hang = new Phaser(1);
        List<Integer> done = new CopyOnWriteArrayList<>();
        app.startPushConsumer(
                message -> {
                    if (number(message) == 0) {
                        hang.awaitAdvance(0);
                    } else if (number(message) == 1 && message.getDeliveryAttempt() == 1) {
                        return ConsumeResult.FAILURE;
                    }
                    done.add(number(message));
                    return ConsumeResult.SUCCESS;
                });

        Expect.soon(() -> done.size() >= MESSAGES - STEPS, () -> "only " + done);
        hang.arrive();
        Expect.soon(() -> done.size() >= MESSAGES, () -> "only " + done);
        return expectOrder(done);
    }

    /** Works through each batch backwards. */
    static String simple(Application app) throws Exception {
        send(app);
        List<Integer> done = new ArrayList<>();
        List<MessageView> held = new ArrayList<>();
        try (SimpleConsumer consumer = app.consumer()) {
            Expect.soon(
                    () -> {
                        var batch = new ArrayList<>(consumer.receive(32, Application.INVISIBLE));
                        Collections.reverse(batch);
                        if (done.size() == MESSAGES - STEPS) {
                            batch.addAll(held);
                            held.clear();
                        }
                        for (MessageView message : batch) {
                            if (number(message) == 0 && done.size() < MESSAGES - STEPS) {
                                held.add(message);
                            } else {
                                done.add(number(message));
                                consumer.ack(message);
                            }
                        }
                        return done.size() >= MESSAGES;
                    },
                    () -> "only " + done);
        }
        return expectOrder(done);
    }

    private static void send(Application app) throws Exception {
        try (Producer producer = app.producer()) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(app.message("" + i).setMessageGroup("key" + i % KEYS).build());
            }
        }
    }

    private static int number(MessageView message) {
        return Integer.parseInt(Application.key(message));
    }

    private static String expectOrder(List<Integer> done) {
        Expect.equal(
                IntStream.range(0, MESSAGES).boxed().collect(groupingBy(i -> i % KEYS)),
                done.stream().collect(groupingBy(i -> i % KEYS)),
                "order");
        return "";
    }
}
