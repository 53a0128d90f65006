package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;

/**
 * The part of a source queue that a job copies.
 *
 * @param fromOffset first queue offset; the job begins at the oldest message if that is later
 * @param endOffset queue offset behind the last message, or {@link #OPEN}
 */
public record CopyRange(int queueId, long fromOffset, long endOffset) implements BoundBody {
    /** The job follows the queue until it is told to finish. */
    public static final long OPEN = Long.MAX_VALUE;

    /** All that a queue has and will get. */
    public static CopyRange following(int queueId) {
        return new CopyRange(queueId, 0, OPEN);
    }

    public boolean isOpen() {
        return endOffset == OPEN;
    }

    public static CopyRange read(JsonObject in) {
        return in.as(CopyRange.class);
    }
}
