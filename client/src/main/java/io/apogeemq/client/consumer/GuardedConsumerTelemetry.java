package io.apogeemq.client.consumer;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TelemetryFailures;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.message.MessageExt;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a meter or tracer from failing a consumer. If it throws, the listener still runs once, and its outcome counts.
 *
 * <p>Threads: as the telemetry.
 */
final class GuardedConsumerTelemetry implements ConsumerTelemetry {
    private final ConsumerTelemetry telemetry;
    private final TelemetryFailures failures;

    GuardedConsumerTelemetry(ConsumerTelemetry telemetry) {
        this.telemetry = telemetry;
        this.failures = new TelemetryFailures(telemetry.getClass());
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the very exception that the listener has thrown
    public ConsumeResult intercept(String group, List<MessageExt> messages, BatchListener next)
            throws Exception {
        ListenerCall call = new ListenerCall(next);
        try {
            return telemetry.intercept(group, messages, call);
        } catch (Throwable failure) { // the boundary to the application's code
            if (failure != call.thrown) {
                failures.report(failure);
            }
        }
        return call.hasBegun ? call.outcome() : next.consume(messages);
    }

    @Override
    public Registration onStart(GroupConsumer consumer) {
        try {
            Registration registration = telemetry.onStart(consumer);
            return () -> failures.run(() -> registration.close());
        } catch (Throwable failure) { // the boundary to the application's code
            failures.report(failure);
            return () -> {};
        }
    }

    @Override
    public void onReceive(String group, List<MessageExt> messages, Duration took) {
        failures.run(() -> telemetry.onReceive(group, messages, took));
    }

    @Override
    public void onAck(String group, MessageExt message, CompletionStage<Void> outcome) {
        failures.run(() -> telemetry.onAck(group, message, failures.watching(outcome)));
    }

    @Override
    public void onError(String group, ClientException error) {
        failures.run(() -> telemetry.onError(group, error));
    }

    /** Remembers how the listener ended, in case the telemetry throws afterwards. */
    private static final class ListenerCall implements BatchListener {
        private final BatchListener listener;
        private boolean hasBegun;
        private ConsumeResult result;
        private Throwable thrown;

        ListenerCall(BatchListener listener) {
            this.listener = listener;
        }

        @Override
        public ConsumeResult consume(List<MessageExt> messages) throws Exception {
            hasBegun = true;
            try {
                result = listener.consume(messages);
                return result;
            } catch (Throwable failure) {
                thrown = failure;
                throw failure;
            }
        }

        ConsumeResult outcome() throws Exception {
            if (thrown instanceof Error error) {
                throw error;
            }
            if (thrown != null) {
                throw thrown instanceof Exception exception ? exception : new Exception(thrown);
            }
            return result;
        }
    }
}
