package io.apogeemq.sdk;

import java.time.Duration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;

/** Consumers that always fail on the body "poison", and note each other body. */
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

    private static boolean consume(Application app, MessageView message) {
        String body = Application.text(message);
        if (body.equals("poison")) {
            return false;
        }
        app.note(body);
        return true;
    }
}
