package io.apogeemq.console.message;

import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.http.HttpError;
import java.util.Comparator;

/**
 * The place of a message in one order of all queues of a topic. As text it is the cursor at which a
 * search goes on, whose length does not depend on the number of queues.
 */
public record Position(long storeMillis, String brokerName, int queueId, long queueOffset)
        implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::storeMillis)
                    .thenComparing(Position::brokerName)
                    .thenComparingInt(Position::queueId)
                    .thenComparingLong(Position::queueOffset);

    static Position of(LocatedMessage located) {
        MessageExt message = located.message();
        return new Position(
                message.storeTimestamp(),
                located.brokerName(),
                message.queueId(),
                message.queueOffset());
    }

    /** Reads {@link #text}. */
    static Position parse(String text) {
        String[] parts = text.split("_", 4);
        try {
            if (parts.length == 4) {
                return new Position(
                        Long.parseLong(parts[0]),
                        parts[3],
                        Integer.parseInt(parts[1]),
                        Long.parseLong(parts[2]));
            }
        } catch (NumberFormatException e) {
            // refused below
        }
        throw new HttpError(400, "'" + text + "' is no cursor; use 'next' of the previous answer");
    }

    String text() {
        return storeMillis + "_" + queueId + "_" + queueOffset + "_" + brokerName;
    }

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }
}
