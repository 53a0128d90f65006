package io.apogeemq.remoting.protocol.pop;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.HeaderWriter;

/**
 * Header of POP_MESSAGE (200050). The answer is SUCCESS with records, POLLING_TIMEOUT if there are none, or
 * POLLING_FULL if too many requests wait.
 *
 * <p>Source: wire spec, requests-core, "POP". {@code hold} is ours; Apache's broker ignores it.
 *
 * @param invisibleTime milliseconds until a message that is not acknowledged comes again
 * @param pollTime milliseconds to wait for a message
 * @param bornTime when the request was sent; Apache's broker drops one that is older than its wait
 * @param initMode where a group without an offset begins: {@link #FROM_FIRST} or {@link #FROM_LAST}
 * @param order whether a queue gives nothing more until these messages are acknowledged
 * @param attemptId an orderly pop with the id of an earlier one gets its messages again; may be empty
 * @param hold whether the invisible time is renewed, for up to three hours, while this connection is open
 */
public record PopMessageRequestHeader(
        String consumerGroup,
        String topic,
        int queueId,
        int maxMsgNums,
        long invisibleTime,
        long pollTime,
        long bornTime,
        int initMode,
        String expType, // empty means TAG
        String exp,
        boolean order,
        String attemptId,
        boolean hold)
        implements CommandHeader {

    public static final int ANY_QUEUE = -1;

    /** A further field of ours: the consumer's own limit of retries, for the tools. */
    public static final String MAX_RETRIES = "maxRetries";

    public static final int MAX_MESSAGES = 32;
    public static final int FROM_FIRST = 0;
    public static final int FROM_LAST = 1;

    public PopMessageRequestHeader {
        requireNonNull(consumerGroup, "consumerGroup");
        requireNonNull(topic, "topic");
        requireNonNull(expType, "expType");
        requireNonNull(exp, "exp");
        requireNonNull(attemptId, "attemptId");
    }

    public static PopMessageRequestHeader read(HeaderFields in) {
        return read(in, in.requireString("consumerGroup"));
    }

    /** With another group than the one that it names. */
    public static PopMessageRequestHeader read(HeaderFields in, String group) {
        return new PopMessageRequestHeader(
                group,
                in.requireString("topic"),
                in.requireInt("queueId"),
                in.requireInt("maxMsgNums"),
                in.requireLong("invisibleTime"),
                in.requireLong("pollTime"),
                in.longOr("bornTime", 0),
                in.requireInt("initMode"),
                in.stringOr("expType", ""),
                in.stringOr("exp", ""),
                in.booleanOr("order", false),
                in.stringOr("attemptId", ""),
                in.booleanOr("hold", false));
    }

    @Override
    public void write(HeaderWriter out) {
        out.put("consumerGroup", consumerGroup);
        out.put("topic", topic);
        out.put("queueId", queueId);
        out.put("maxMsgNums", maxMsgNums);
        out.put("invisibleTime", invisibleTime);
        out.put("pollTime", pollTime);
        out.put("bornTime", bornTime);
        out.put("initMode", initMode);
        out.putUnlessEmpty("expType", expType);
        out.putUnlessEmpty("exp", exp);
        out.put("order", order);
        out.putUnlessEmpty("attemptId", attemptId);
        if (hold) {
            out.put("hold", true);
        }
    }
}
