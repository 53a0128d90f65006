package io.apogeemq.client.consumer;

import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the application wants to hear from a consumer, beside its messages.
 *
 * <p>Threads: immutable.
 */
record Observers(
        String group,
        List<ConsumerTelemetry> telemetry,
        List<Consumer<ClientException>> ofErrors,
        List<Consumer<Set<MessageQueue>>> ofAssigned,
        List<Consumer<Set<MessageQueue>>> ofRevoked) {
    private static final Logger log = LoggerFactory.getLogger(Observers.class);

    boolean watchQueues() {
        return !ofAssigned.isEmpty() || !ofRevoked.isEmpty();
    }

    void assigned(Set<MessageQueue> queues) {
        tell(ofAssigned, it -> it.accept(queues));
    }

    void revoked(Set<MessageQueue> queues) {
        tell(ofRevoked, it -> it.accept(queues));
    }

    void received(List<MessageExt> messages, long beganNanos) {
        if (!telemetry.isEmpty() && !messages.isEmpty()) {
            Duration took = Duration.ofNanos(System.nanoTime() - beganNanos);
            tell(telemetry, it -> it.onReceive(group, messages, took));
        }
    }

    void acknowledging(MessageExt message, CompletionStage<Void> outcome) {
        tell(telemetry, it -> it.onAck(group, message, outcome));
    }

    /** One that throws must cost neither a message nor a rebalance. */
    private <T> void tell(List<T> listeners, Consumer<T> call) {
        for (T listener : listeners) {
            try {
                call.accept(listener);
            } catch (Throwable failure) { // the boundary to the application's code
                log.warn("a callback failed, the consumer goes on group={}", group, failure);
            }
        }
    }
}
