package io.apogeemq.console.deadletter;

import io.apogeemq.console.api.Doc;
import io.apogeemq.console.api.PageOnly;
import io.apogeemq.console.message.MessageRow;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;

/** A redrive on one broker, and its progress. */
public record Redrive(
        String brokerName,
        long id,
        State state,
        @Doc("Empty: the topic that each message came from") String target,
        boolean dryRun,
        String requestedBy,
        long beganMillis,
        @Doc("In a dry run: would be sent") long sent,
        @Doc("Selected, but can't be sent to the target") long skipped,
        @Doc("Dead letters that are yet to be looked at") long remaining,
        @Doc("Why the last one was skipped, or what it waits for") String problem,
        @PageOnly RedriveStatus status) {

    /** Where a redrive stands. */
    public enum State {
        RUNNING,
        COMPLETE,
        STOPPED
    }

    static Redrive of(String brokerName, RedriveStatus status, String noteIfSkipped) {
        State ended = status.complete() ? State.COMPLETE : State.STOPPED;
        return new Redrive(
                brokerName,
                status.id(),
                status.isRunning() ? State.RUNNING : ended,
                status.order().target(),
                status.order().dryRun(),
                status.requestedBy(),
                status.beganMillis(),
                status.sent(),
                status.skipped(),
                status.complete() ? 0 : Math.max(0, status.endOffset() - status.nextOffset()),
                status.problem() + (status.skipped() > 0 ? noteIfSkipped : ""),
                status);
    }

    /** The broker whose dead letters it sends. */
    public String source() {
        return status.order().fetches() ? status.order().sourceBroker() : brokerName;
    }

    boolean fetchesFor(Redrive own) {
        String topic = status.order().filter().originTopic();
        var part = own.status.order().fetching(topic, own.brokerName, own.status.endOffset());
        return part.equals(status.order()) && beganMillis >= own.beganMillis;
    }

    /** Whether it has certainly sent this dead letter. It does not record which ones it skipped. */
    boolean hasSent(MessageRow letter) {
        return !dryRun
                && sent > 0
                && skipped == 0
                && source().equals(letter.brokerName())
                && letter.storeTimestamp() <= beganMillis
                && letter.queueOffset() < status.nextOffset()
                && status.order()
                        .filter()
                        .matches(
                                letter.properties(), letter.offsetMsgId(), letter.storeTimestamp());
    }
}
