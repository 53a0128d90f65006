package io.apogeemq.sdk;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.FilterExpressionType;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;

/** Notes {@code GROUP BODY} for each message of the setting {@code filter}, in which + stands for a space. */
final class InstanceScenario {

    private static final Duration INVISIBLE = Duration.ofSeconds(10);
    private static final Duration WAIT = Duration.ofMillis(500);

    private InstanceScenario() {}

    static String run(Application application) throws Exception {
        String group = application.setting("group");
        String text = application.setting("filter").replace('+', ' ');
        var filter =
                new FilterExpression(
                        text,
                        text.contains("'") ? FilterExpressionType.SQL92 : FilterExpressionType.TAG);
        try (SimpleConsumer consumer = application.consumer(group, filter, WAIT)) {
            while (!application.isStopped()) {
                try {
                    for (MessageView message : consumer.receive(32, INVISIBLE)) {
                        application.note(group + " " + Application.text(message));
                        consumer.ack(message);
                    }
                } catch (ClientException duringFailover) {
                    LockSupport.parkNanos(WAIT.toNanos());
                }
            }
        }
        return "stopped";
    }
}
