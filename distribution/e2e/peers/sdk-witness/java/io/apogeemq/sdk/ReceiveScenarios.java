package io.apogeemq.sdk;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** The ways of consuming. */
final class ReceiveScenarios {
    private static final int MESSAGE_GROUPS = 4;
    private static final int STEPS = 10;

    private ReceiveScenarios() {}

    /** What {@link SendScenarios#forOtherClients} sends, from another client; says the ids. */
    static String fromOtherClients(Application app) throws Exception {
        try (SimpleConsumer consumer = app.consumer()) {
            Map<String, MessageView> byKey = new HashMap<>();
            for (MessageView message :
                    Application.receiveExactly(consumer, Set.of("small", "large"))) {
                SendScenarios.expectDescribed(message);
                byKey.put(Application.key(message), message);
            }
            Expect.equal("small", Application.text(byKey.get("small")), "small body");
            Expect.isTrue(
                    Application.text(byKey.get("large"))
                            .equals("large".repeat(SendScenarios.LARGE_REPEATS)),
                    "the large body differs");
            return byKey.get("small").getMessageId() + " " + byKey.get("large").getMessageId();
        }
    }

    /** The tags Aa and BB have the same hash. */
    static String filters(Application app) throws Exception {
        var sql = new FilterExpression("n >= 6 AND TAGS = 'BB'", FilterExpressionType.SQL92);
        try (Producer producer = app.producer();
                SimpleConsumer byTag = app.consumer("-tag", new FilterExpression("Aa || other"));
                SimpleConsumer bySql = app.consumer("-sql", sql)) {
            List<String> tags = List.of("BB", "Aa", "unwanted");
            for (int n = 0; n < 12; n++) {
                producer.send(
                        app.message("k" + n)
                                .setTag(tags.get(n % tags.size()))
                                .addProperty("n", Integer.toString(n))
                                .build());
            }

            Application.receiveExactly(byTag, Set.of("k1", "k4", "k7", "k10"));
            Application.receiveExactly(bySql, Set.of("k6", "k9"));
            return "";
        }
    }

    /** Says the priorities in the order of their arrival. By reflection, because old SDKs have none. */
    static String priorities(Application app) throws Exception {
        try (Producer producer = app.producer();
                SimpleConsumer consumer = app.consumer()) {
            List<Integer> priorities = List.of(0, 1, 2, 9, 0);
            List<String> keys = new ArrayList<>();
            for (int priority : priorities) {
                keys.add("k" + keys.size());
                MessageBuilder message = app.message(keys.get(keys.size() - 1));
                MessageBuilder.class.getMethod("setPriority", int.class).invoke(message, priority);
                producer.send(message.build());
            }
            app.note("sent");
            Expect.soon(app::isStopped, () -> "the messages are not stored");
            List<Object> arrived = new ArrayList<>();
            for (MessageView message : Application.receiveExactly(consumer, keys)) {
                arrived.add(
                        ((Optional<?>) MessageView.class.getMethod("getPriority").invoke(message))
                                .orElseThrow());
            }
            return arrived.toString();
        }
    }

    /** A message whose invisible time ends comes again; one whose time was extended does not. */
    static String invisibleTime(Application app) throws Exception {
        try (Producer producer = app.producer();
                SimpleConsumer consumer = app.consumer()) {
            producer.send(app.message("extended").build());
            producer.send(app.message("again").build());
            Map<String, MessageView> first = new HashMap<>();
            Expect.soon(
                    () -> {
                        consumer.receive(2, Application.INVISIBLE)
                                .forEach(message -> first.put(Application.key(message), message));
                        return first.size() == 2;
                    },
                    () -> "only " + first.keySet());

            consumer.changeInvisibleDuration(first.get("extended"), Duration.ofHours(1));
            consumer.changeInvisibleDuration(first.get("again"), Duration.ofMillis(100));

            MessageView again = Application.receiveExactly(consumer, Set.of("again")).get(0);
            consumer.ack(first.get("extended"));
            Expect.equal(2, again.getDeliveryAttempt(), "attempt");
            Expect.equal(app.topic(), again.getTopic(), "topic");
            Expect.equal(first.get("again").getMessageId(), again.getMessageId(), "id");
            return "";
        }
    }

    /** For a group with one retry, after which the message "hopeless" is a dead letter. */
    static String pushWithRetries(Application app) throws Exception {
        SimpleConsumer dead = app.consumerOfDeadLetters(); // before there is one
        List<String> calls = new CopyOnWriteArrayList<>();
        app.startPushConsumer(
                message -> {
                    String call = Application.key(message) + "#" + message.getDeliveryAttempt();
                    calls.add(call);
                    return call.equals("good#1") || call.equals("moody#2")
                            ? ConsumeResult.SUCCESS
                            : ConsumeResult.FAILURE;
                });
        try (Producer producer = app.producer()) {
            for (String key : List.of("good", "moody", "hopeless")) {
                producer.send(app.message(key).build());
            }
        }

        List<String> expected = List.of("good#1", "hopeless#1", "hopeless#2", "moody#1", "moody#2");
        Expect.soon(() -> calls.size() >= expected.size(), () -> "only " + calls);
        Expect.equal(expected, calls.stream().sorted().toList(), "calls");
        try (dead) {
            Application.receiveExactly(dead, List.of("hopeless"));
        }
        return "";
    }

    /**
     * For an orderly group with one retry. Each message group keeps its order, though step 3 fails
     * once and the message "hopeless" always.
     */
    static String fifo(Application app) throws Exception {
        return inOrder(app, true);
    }

    /** The same without a message that always fails, for a group with the usual 16 retries. */
    static String steps(Application app) throws Exception {
        return inOrder(app, false);
    }

    private static String inOrder(Application app, boolean withHopeless) throws Exception {
        Map<String, List<String>> expected = new HashMap<>();
        Map<String, List<String>> consumed = new ConcurrentHashMap<>();
        app.startPushConsumer(
                message -> {
                    String key = Application.key(message);
                    if (key.equals("hopeless")
                            || (key.equals("step3") && message.getDeliveryAttempt() == 1)) {
                        return ConsumeResult.FAILURE;
                    }
                    consumed.computeIfAbsent(
                                    message.getMessageGroup().orElseThrow(),
                                    group -> new CopyOnWriteArrayList<>())
                            .add(key);
                    return ConsumeResult.SUCCESS;
                });
        try (Producer producer = app.producer()) {
            if (withHopeless) {
                producer.send(app.message("hopeless").setMessageGroup("order-0").build());
            }
            for (int i = 0; i < MESSAGE_GROUPS * STEPS; i++) {
                String group = "order-" + i % MESSAGE_GROUPS;
                String key = "step" + i / MESSAGE_GROUPS;
                producer.send(app.message(key).setMessageGroup(group).build());
                expected.computeIfAbsent(group, any -> new ArrayList<>()).add(key);
            }
        }

        Expect.soon(
                () ->
                        consumed.values().stream().mapToInt(List::size).sum()
                                >= MESSAGE_GROUPS * STEPS,
                () -> "only " + consumed);
        Expect.equal(expected, consumed, "order");
        return "";
    }
}
