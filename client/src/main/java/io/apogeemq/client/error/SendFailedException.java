package io.apogeemq.client.error;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.List;
import java.util.OptionalInt;

/**
 * A message was not acknowledged after all attempts. Lists each attempt with broker, outcome and
 * duration; the cause is that of the last one.
 *
 * <p>{@link #mayBeStored()} tells whether a broker may have stored the message without responding
 * in time. Sending it again may then create a duplicate. If a broker has stored it, and its
 * slave or disk has not confirmed it, this is a {@code SendNotConfirmedException} with the receipt.
 */
public class SendFailedException extends ClientException {
    private static final long serialVersionUID = 1L;

    private final String topic;

    @SuppressWarnings("serial") // an immutable list, which is serializable
    private final List<FailedAttempt> attempts;

    private final boolean mayBeStored;

    public SendFailedException(
            String topic, List<FailedAttempt> attempts, boolean mayBeStored, Throwable cause) {
        super(categoryOf(cause), describe(topic, attempts, mayBeStored, cause), cause);
        this.topic = topic;
        this.attempts = List.copyOf(attempts);
        this.mayBeStored = mayBeStored;
    }

    /** For a message that a broker has stored, but not as safely as its settings ask. */
    protected SendFailedException(String topic, List<FailedAttempt> attempts, String message) {
        super(ErrorCategory.BUSY, message);
        this.topic = topic;
        this.attempts = List.copyOf(attempts);
        this.mayBeStored = true;
    }

    /** The topic of the message. */
    public String topic() {
        return topic;
    }

    /** The attempts, in order. */
    public List<FailedAttempt> attempts() {
        return attempts;
    }

    /** Whether a broker may have stored the message without acknowledging it. */
    public boolean mayBeStored() {
        return mayBeStored;
    }

    /** The broker's response code if the last attempt was refused; empty without a response. */
    public OptionalInt responseCode() {
        return getCause() instanceof BrokerRefusedException refused
                ? OptionalInt.of(refused.code())
                : OptionalInt.empty();
    }

    private static ErrorCategory categoryOf(Throwable cause) {
        return cause instanceof MqException known ? known.category() : ErrorCategory.BUSY;
    }

    private static String describe(
            String topic, List<FailedAttempt> attempts, boolean mayBeStored, Throwable cause) {
        StringBuilder text =
                new StringBuilder("message to topic '")
                        .append(topic)
                        .append("' was not acknowledged after ")
                        .append(attempts.size())
                        .append(attempts.size() == 1 ? " attempt: " : " attempts: ")
                        .append(NameServersUnreachableException.describe(attempts));
        if (cause instanceof TimedOutException) {
            text.append("; ").append(cause.getMessage());
        } else if (!(cause instanceof BrokerRefusedException)) {
            text.append("; check that the broker runs and that this host can reach its address");
        }
        if (mayBeStored) {
            text.append("; a broker that did not answer may have stored it");
        }
        return text.toString();
    }
}
