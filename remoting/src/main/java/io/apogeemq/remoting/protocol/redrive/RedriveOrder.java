package io.apogeemq.remoting.protocol.redrive;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of a request to start a redrive: which dead letters go where.
 *
 * @param target topic that gets the copies; empty: the topic each message came from
 * @param messagesPerSecond maximum rate
 * @param dryRun only count the messages
 * @param sourceBroker usually empty; else the broker name whose dead letters are fetched. Only those are sent that need the filter's origin topic on this broker
 * @param sourceEnd queue offset behind the last dead letter there
 * @param openOnly leave out the letters that were redriven or dismissed
 */
public record RedriveOrder(
        String group,
        @Wire.Default DeadLetterFilter filter,
        @Wire.Default String target,
        int messagesPerSecond,
        boolean dryRun,
        @Wire.Sparse String sourceBroker,
        @Wire.Sparse long sourceEnd,
        @Wire.Sparse boolean openOnly)
        implements BoundBody {

    /** For the broker's own dead letters. */
    public RedriveOrder(
            String group,
            DeadLetterFilter filter,
            String target,
            int messagesPerSecond,
            boolean dryRun) {
        this(group, filter, target, messagesPerSecond, dryRun, "", 0, false);
    }

    /** The part of this order that a broker can't carry out because it no longer has a topic, for one that has it. */
    public RedriveOrder fetching(String topic, String broker, long end) {
        var ofTopic =
                new DeadLetterFilter(
                        filter.ids(),
                        filter.key(),
                        topic,
                        filter.beginMillis(),
                        filter.endMillis());
        return new RedriveOrder(
                group, ofTopic, target, messagesPerSecond, dryRun, broker, end, openOnly);
    }

    /** The same order, for the open letters only. */
    public RedriveOrder ofOpenLetters() {
        return new RedriveOrder(
                group, filter, target, messagesPerSecond, dryRun, sourceBroker, sourceEnd, true);
    }

    public boolean fetches() {
        return !sourceBroker.isEmpty();
    }
}
