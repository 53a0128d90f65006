package io.apogeemq.sdk;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** The lite consumers. By reflection, because old SDKs have none. The first letter of a key is its lite topic. */
final class LiteScenarios {
    private static final List<String> KEYS =
            List.of("a0", "b0", "a1", "c0", "d0", "a2", "b1", "x0");

    private LiteScenarios() {}

    /** Says the keys by lite topic, each in the order of its arrival; then those that a second, exclusive consumer gets. */
    static String simple(Application app) throws Exception {
        try (Producer producer = app.producer();
                AutoCloseable first = simpleConsumer(app);
                AutoCloseable second = simpleConsumer(app)) {
            for (String channel : List.of("a", "b", "c", "d")) {
                call(first, "subscribeLite", channel);
            }
            send(app, producer, KEYS);
            List<String> ofFirst = receive(first, KEYS.size() - 1);

            call(second, "subscribeLite", "a");
            Expect.soon(
                    () -> !((Set<?>) call(first, "getLiteTopicSet")).contains("a"),
                    () -> "the first is not evicted");
            send(app, producer, List.of("a3"));
            return ofFirst + " " + receive(second, 1);
        }
    }

    /** Suspends a1 once, and fails on b0 until it is a dead letter. Says what has succeeded. */
    static String push(Application app) throws Exception {
        List<String> done = new CopyOnWriteArrayList<>();
        AtomicBoolean hasSuspended = new AtomicBoolean();
        Object suspension =
                Class.forName("org.apache.rocketmq.client.apis.consumer.ConsumeResultSuspend")
                        .getMethod("of", Duration.class)
                        .invoke(null, Duration.ofMillis(100));
        MessageListener listener =
                message -> {
                    String key = Application.key(message);
                    if (key.equals("a1") && !hasSuspended.getAndSet(true)) {
                        return (ConsumeResult) suspension;
                    }
                    return !key.equals("b0") && done.add(key)
                            ? ConsumeResult.SUCCESS
                            : ConsumeResult.FAILURE;
                };
        Object consumer = pushConsumer(app, listener);
        call(consumer, "subscribeLite", "a");
        call(consumer, "subscribeLite", "b");
        try (Producer producer = app.producer()) {
            send(app, producer, KEYS);
        }
        Expect.soon(() -> done.containsAll(List.of("a2", "b1")), () -> "only " + done);
        return byChannel(done).toString();
    }

    /** It stays open, because closing it waits for its long polls. */
    static Object pushConsumer(Application app, MessageListener listener) throws Exception {
        Object builder = builder(app, "newLitePushConsumerBuilder");
        call(builder, "setMessageListener", listener);
        return call(builder, "build");
    }

    private static void send(Application app, Producer producer, List<String> keys)
            throws Exception {
        for (String key : keys) {
            producer.send(
                    ((MessageBuilder) call(app.message(key), "setLiteTopic", key.substring(0, 1)))
                            .build());
        }
    }

    private static List<String> receive(Object consumer, int count) throws Exception {
        List<String> keys = new ArrayList<>();
        Expect.soon(
                () -> {
                    for (Object message :
                            (List<?>) call(consumer, "receive", 32, Application.INVISIBLE)) {
                        String key = Application.key((MessageView) message);
                        Expect.equal(
                                Optional.of(key.substring(0, 1)),
                                call(message, "getLiteTopic"),
                                "lite topic");
                        keys.add(key);
                        call(consumer, "ack", message);
                    }
                    return keys.size() >= count;
                },
                () -> "only " + keys);
        return byChannel(keys);
    }

    private static List<String> byChannel(List<String> keys) {
        return keys.stream().sorted(Comparator.comparing(key -> key.charAt(0))).toList();
    }

    private static AutoCloseable simpleConsumer(Application app) throws Exception {
        Object builder = builder(app, "newLiteSimpleConsumerBuilder");
        call(builder, "setAwaitDuration", Duration.ofMillis(100));
        return (AutoCloseable) call(builder, "build");
    }

    private static Object builder(Application app, String factory) throws Exception {
        Object builder = call(ClientServiceProvider.loadService(), factory);
        call(builder, "setClientConfiguration", app.configuration());
        call(builder, "setConsumerGroup", app.setting("group"));
        call(builder, "bindTopic", app.topic());
        return builder;
    }

    static Object call(Object target, String name, Object... arguments) throws Exception {
        Method method =
                Stream.of(target.getClass().getMethods())
                        .filter(
                                it ->
                                        it.getName().equals(name)
                                                && it.getParameterCount() == arguments.length)
                        .findFirst()
                        .orElseThrow(
                                () -> new NoSuchMethodException(name + " of " + target.getClass()));
        method.setAccessible(true);
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(name + " has failed", e.getCause());
        }
    }
}
