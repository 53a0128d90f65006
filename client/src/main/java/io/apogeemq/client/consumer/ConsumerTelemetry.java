package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Measures or traces consumers. It runs around each call of a listener, and hears what consumers without one do. See {@link
 * io.apogeemq.client.telemetry} for Micrometer and OpenTelemetry.
 *
 * <p>Threads: called on many at once. Its own methods must not block. If one throws, the consumer goes on, and the first
 * failure is logged.
 */
public interface ConsumerTelemetry extends ConsumeInterceptor {
    /** A consumer has started. The registration is closed with it. */
    default Registration onStart(GroupConsumer consumer) {
        return () -> {};
    }

    /** A {@code poll} or {@code receive} returns these messages, at least one, after this time. Runs on its thread. */
    default void onReceive(String group, List<MessageExt> messages, Duration took) {}

    /** The application acknowledges a message. Runs on its thread. */
    default void onAck(String group, MessageExt message, CompletionStage<Void> outcome) {}

    /** See {@link ConsumerBuilder#onError}. */
    default void onError(String group, ClientException error) {}
}
