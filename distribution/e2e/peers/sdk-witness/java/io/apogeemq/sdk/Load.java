package io.apogeemq.sdk;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;

/**
 * Steps of a benchmark: each sends or receives a number of {@code messages}, and says how many
 * succeeded. The clients stay for the next step.
 *
 * <p>Threads: guarded by itself.
 */
final class Load {
    private static final int IN_FLIGHT = 32;
    private static final Duration INVISIBLE = Duration.ofSeconds(10);
    private static final Duration WAIT = Duration.ofSeconds(5); // the least that Apache takes

    private final Semaphore window = new Semaphore(IN_FLIGHT);
    private final AtomicInteger succeeded = new AtomicInteger();
    private final Map<String, SimpleConsumer> consumers = new HashMap<>(); // by group
    private Producer producer; // null: none yet

    synchronized String send(Application app) throws ClientException {
        if (producer == null) {
            producer = app.producer();
        }
        byte[] body = new byte[app.number("bytes")];
        Message message = app.message().setBody(body).build();
        for (int left = app.number("messages"); left > 0; left--) {
            window.acquireUninterruptibly();
            count(producer.sendAsync(message));
        }
        return finish();
    }

    synchronized String receive(Application app) throws ClientException {
        String group = app.setting("group");
        if (!consumers.containsKey(group)) {
            consumers.put(group, app.consumer(group, FilterExpression.SUB_ALL, WAIT));
        }
        SimpleConsumer consumer = consumers.get(group);
        for (int left = app.number("messages"); left > 0; ) {
            List<MessageView> messages = consumer.receive(Math.min(left, IN_FLIGHT), INVISIBLE);
            Expect.isTrue(!messages.isEmpty(), "the topic has no more messages");
            for (MessageView message : messages) {
                window.acquireUninterruptibly();
                count(consumer.ackAsync(message));
            }
            left -= messages.size();
        }
        return finish();
    }

    private void count(CompletableFuture<?> call) {
        call.whenComplete(
                (result, failure) -> {
                    if (failure == null) {
                        succeeded.incrementAndGet();
                    }
                    window.release();
                });
    }

    private String finish() {
        window.acquireUninterruptibly(IN_FLIGHT);
        window.release(IN_FLIGHT);
        return "messages=" + succeeded.getAndSet(0);
    }
}
