package io.apogeemq.client.telemetry;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.remoting.transport.RemotingException;
import java.util.Optional;

/** Names from OpenTelemetry's semantic conventions for messaging, which spans and metrics share. */
final class Conventions {
    static final String SYSTEM = "messaging.system";
    static final String OPERATION = "messaging.operation.name";
    static final String DESTINATION = "messaging.destination.name";
    static final String GROUP = "messaging.consumer.group.name";
    static final String ERROR = "error.type";

    /** The system is named after the protocol, as in the spans of Apache's clients. */
    static final String ROCKETMQ = "rocketmq";

    private Conventions() {}

    static String errorType(Throwable failure) {
        return RemotingException.causeOf(failure).getClass().getName();
    }

    /** Empty if all messages were consumed. A listener may have returned null. */
    static Optional<String> errorType(ConsumeResult result, int messages) {
        if (result != null && result.consumedOf(messages) == messages) {
            return Optional.empty();
        }
        return Optional.of(result == ConsumeResult.DEAD_LETTER ? "dead_letter" : "retry");
    }
}
