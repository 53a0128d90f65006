package io.apogeemq.broker.send;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Rejects a message because of its content; the text says what to change. Without a stack trace,
 * since peers can cause it at will.
 */
final class IllegalMessage extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Clients and tools know this text. */
    private static final String KNOWN_TEXT =
            "the message is illegal, maybe msg body or properties length not matched: ";

    private IllegalMessage(String message) {
        super(message, null, false, false);
    }

    static IllegalMessage propertiesTooLong(int bytes) {
        return new IllegalMessage(
                KNOWN_TEXT + "properties of '" + bytes + "' bytes, at most 32767 can be stored");
    }

    static IllegalMessage bodyTooLong(int bytes, int limit) {
        return new IllegalMessage(
                KNOWN_TEXT
                        + "body of '"
                        + bytes
                        + "' bytes, at most "
                        + limit
                        + " are allowed; send less, or raise maxMessageSize");
    }

    static IllegalMessage emptyBody() {
        return new IllegalMessage("the message has no body: send at least one byte");
    }

    static IllegalMessage dueTooLate(long delayMillis, Duration limit) {
        return new IllegalMessage(
                "timer message illegal, the delay of '"
                        + TimeUnit.MILLISECONDS.toSeconds(delayMillis)
                        + "' s is longer than timerMaxDelaySec="
                        + limit.toSeconds()
                        + ": deliver it earlier, or raise the setting");
    }

    static IllegalMessage notANumber(String name, String value) {
        return new IllegalMessage(
                "property " + name + " '" + shortened(value) + "' is not an integer");
    }

    static IllegalMessage transactionWithoutProperty() {
        return new IllegalMessage(
                "sysFlag marks a transaction, but the message has no property TRAN_MSG=true: send it"
                        + " with a transaction producer");
    }

    static IllegalMessage delayedTransaction() {
        return new IllegalMessage(
                "a transactional message can't be delayed: it is delivered when the"
                        + " transaction is committed");
    }

    static IllegalMessage transactionWithoutGroup() {
        return new IllegalMessage(
                "a transactional message needs the property PGROUP: only that producer group can"
                        + " end the transaction");
    }

    static IllegalMessage batchToRetryTopic(String topic) {
        return new IllegalMessage(
                "a batch cannot be sent to the retry topic '" + topic + "': send single messages");
    }

    private static String shortened(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "...";
    }
}
