package io.apogeemq.client.producer;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.TelemetryFailures;
import io.apogeemq.common.message.Message;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Keeps a meter or tracer from failing a send. If it throws, the message is sent as it was.
 *
 * <p>Threads: as the telemetry.
 */
final class GuardedSendTelemetry implements SendInterceptor {
    private final SendInterceptor telemetry;
    private final TelemetryFailures failures;

    GuardedSendTelemetry(SendInterceptor telemetry) {
        this.telemetry = telemetry;
        this.failures = new TelemetryFailures(telemetry.getClass());
    }

    @Override
    public Message intercept(Message message, CompletionStage<Optional<SendReceipt>> outcome) {
        try {
            return requireNonNull(
                    telemetry.intercept(message, failures.watching(outcome)),
                    "the telemetry returned null, not the message to send");
        } catch (Throwable failure) { // the boundary to the application's code
            failures.report(failure);
            return message;
        }
    }
}
