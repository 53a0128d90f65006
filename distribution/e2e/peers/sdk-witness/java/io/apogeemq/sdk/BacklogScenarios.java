package io.apogeemq.sdk;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.MessageListener;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/** Consumers of a backlog. The first two always fail on the body "poison", and note each other body. */
final class BacklogScenarios {
    private BacklogScenarios() {}

    static String push(Application app) throws Exception {
        app.startPushConsumer(
                message -> consume(app, message) ? ConsumeResult.SUCCESS : ConsumeResult.FAILURE);
        return "";
    }

    static String simple(Application app) throws Exception {
        try (SimpleConsumer consumer = app.consumer()) {
            while (!app.isStopped()) {
                for (MessageView message : consumer.receive(1, Application.INVISIBLE)) {
                    if (consume(app, message)) {
                        consumer.ack(message);
                    } else {
                        consumer.changeInvisibleDuration(message, Duration.ofMillis(100));
                    }
                }
            }
        }
        return "";
    }

    /** Fails once for "2", and returns the first five bodies that have succeeded. With {@code lite}, it reads "chat". */
    static String inTurn(Application app) throws Exception {
        List<String> done = new CopyOnWriteArrayList<>();
        var hasFailed = new AtomicBoolean();
        MessageListener listener =
                message -> {
                    String body = Application.text(message);
                    if (body.equals("2") && !hasFailed.getAndSet(true)) {
                        return ConsumeResult.FAILURE;
                    }
                    done.add(body);
                    return ConsumeResult.SUCCESS;
                };
        if (Boolean.parseBoolean(app.setting("lite"))) {
            LiteScenarios.call(LiteScenarios.pushConsumer(app, listener), "subscribeLite", "chat");
        } else {
            app.startPushConsumer(listener);
        }
        Expect.soon(() -> done.size() >= 5, () -> "only " + done);
        return done.toString();
    }

    /** Sends {@code messages} with a thousand keys. */
    static String fill(Application app) throws Exception {
        try (Producer producer = app.producer()) {
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 0; i < app.number("messages"); i++) {
                sent.add(producer.sendAsync(app.message("" + i).setMessageGroup("key" + i % 1000).build()));
                if (i >= 100) {
                    sent.get(i - 100).join();
                }
            }
            sent.forEach(CompletableFuture::join);
        }
        return "";
    }

    /** Returns how many messages a push consumer gets in a second, after the first tenth of {@code messages}. */
    static String drain(Application app) throws Exception {
        int messages = app.number("messages");
        var got = new AtomicInteger();
        var warmNanos = new AtomicLong();
        var endNanos = new CompletableFuture<Long>();
        app.startPushConsumer(
                20,
                message -> {
                    int count = got.incrementAndGet();
                    if (count == messages / 10) {
                        warmNanos.set(System.nanoTime());
                    } else if (count == messages) {
                        endNanos.complete(System.nanoTime());
                    }
                    return ConsumeResult.SUCCESS;
                });
        long nanos = endNanos.get() - warmNanos.get();
        return Long.toString(Math.round(0.9e9 * messages / (double) nanos));
    }

    private static boolean consume(Application app, MessageView message) {
        String body = Application.text(message);
        if (body.equals("poison")) {
            return false;
        }
        app.note(body);
        return true;
    }
}
