package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;

/**
 * The part of a source queue that a job copies.
 *
 * @param fromOffset first queue offset; the job begins at the oldest message if that is later
 * @param endOffset queue offset behind the last message, or {@link #OPEN}
 */
public record CopyRange(int queueId, long fromOffset, long endOffset) implements JsonBody {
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
        return new CopyRange(
                in.requireInt("queueId"),
                in.requireLong("fromOffset"),
                in.requireLong("endOffset"));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("endOffset", endOffset)
                .member("fromOffset", fromOffset)
                .member("queueId", queueId)
                .endObject();
    }
}
