package io.apogeemq.grpc.send;

import static io.apogeemq.remoting.protocol.transaction.CheckTransactionStateRequestHeader.COMMIT_ONLY;

import apache.rocketmq.v2.Code;
import io.apogeemq.grpc.status.Refusal;

/**
 * Where the half message of a transaction is stored. The id says it all, so any gateway can end the
 * transaction.
 *
 * <pre>
 * text: [commit-only:][+]physicalOffset-queueOffset-brokerName
 * </pre>
 */
public record TransactionId(String brokerName, long physicalOffset, long queueOffset) {
    /** Marks the id of a check. Older gateways read it as the sign of the number. */
    public static final String OF_CHECK = "+";

    /** @throws Refusal if it is no such id */
    static TransactionId parse(String text) {
        String[] parts = text.substring(markOf(text).length()).split("-", 3);
        try {
            if (parts.length == 3) {
                return new TransactionId(
                        parts[2], Long.parseLong(parts[0]), Long.parseLong(parts[1]));
            }
        } catch (NumberFormatException e) {
            // refused below, like one with too few parts
        }
        throw new Refusal(
                Code.INVALID_TRANSACTION_ID,
                Refusal.quoted(text) + " is no transaction id: pass on the one from the send");
    }

    /** The master's mark on the id of a check, which must come back with the answer; usually empty. */
    public static String markOf(String id) {
        return id.startsWith(COMMIT_ONLY) ? COMMIT_ONLY : "";
    }

    static boolean isOfCheck(String id) {
        return id.startsWith(COMMIT_ONLY) || id.startsWith(OF_CHECK);
    }

    public String text() {
        return physicalOffset + "-" + queueOffset + "-" + brokerName;
    }
}
