package io.apogeemq.broker.send;

import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Refusals of a message because of its content; the text says what to change.
 */
final class IllegalMessage {

    /** Clients and tools know this text. */
    private static final String KNOWN_TEXT =
            "the message is illegal, maybe msg body or properties length not matched: ";

    private IllegalMessage() {}

    static RequestRefused propertiesTooLong(int bytes) {
        return illegal(
                KNOWN_TEXT + "properties of '" + bytes + "' bytes, at most 32767 can be stored");
    }

    static RequestRefused bodyTooLong(int bytes, int limit) {
        return illegal(
                KNOWN_TEXT
                        + "body of '"
                        + bytes
                        + "' bytes, at most "
                        + limit
                        + " are allowed; send less, or raise maxMessageSize");
    }

    static RequestRefused emptyBody() {
        return illegal("the message has no body: send at least one byte");
    }

    static RequestRefused dueTooLate(long delayMillis, Duration limit) {
        return illegal(
                "timer message illegal, the delay of '"
                        + TimeUnit.MILLISECONDS.toSeconds(delayMillis)
                        + "' s is longer than timerMaxDelaySec="
                        + limit.toSeconds()
                        + ": deliver it earlier, or raise the setting");
    }

    static RequestRefused notANumber(String name, String value) {
        return illegal("property " + name + " '" + shortened(value) + "' is not an integer");
    }

    static RequestRefused transactionWithoutProperty() {
        return illegal(
                "sysFlag marks a transaction, but the message has no property TRAN_MSG=true: send it"
                        + " with a transaction producer");
    }

    static RequestRefused recallTooLate() {
        return illegal(
                "too late: TIMER_DEL_UNIQKEY cancels only a message whose delivery time is still to come");
    }

    static RequestRefused delayedTransaction() {
        return illegal(
                "a transactional message can't be delayed: it is delivered when the"
                        + " transaction is committed");
    }

    static RequestRefused waitsInBatch(String property) {
        return illegal(
                "a batch is delivered at once, but this one has the property "
                        + property
                        + ": send that message alone, or without the property");
    }

    static RequestRefused transactionWithoutGroup() {
        return illegal(
                "a transactional message needs the property PGROUP: only that producer group can"
                        + " end the transaction");
    }

    static RequestRefused batchToRetryTopic(String topic) {
        return illegal(
                "a batch cannot be sent to the retry topic '" + topic + "': send single messages");
    }

    static RequestRefused badBatch(String problem) {
        return illegal(problem);
    }

    static RequestRefused delayedPopRetry(String topic) {
        return illegal(
                "no group would get a delayed message in the POP retry topic '"
                        + topic
                        + "': send it without a delay, or change the invisible time of the popped one");
    }

    static RequestRefused illegal(String reason) {
        return new RequestRefused(ResponseCode.MESSAGE_ILLEGAL, reason);
    }

    private static String shortened(String text) {
        return text.length() <= 64 ? text : text.substring(0, 64) + "...";
    }
}
