package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.BoundBody;

/**
 * How far a job has copied a source queue. All offsets are queue offsets of the source.
 *
 * @param firstOffset the first message that was copied; {@code nextOffset} while there is none
 * @param nextOffset all messages before it are done
 * @param endOffset the end of the range; while the job follows the queue, the end that it saw last
 * @param copied number of copies
 */
public record QueueProgress(
        int queueId, long firstOffset, long nextOffset, long endOffset, long copied)
        implements BoundBody {

    /** Number of messages that are not copied yet. */
    public long remaining() {
        return Math.max(0, endOffset - nextOffset);
    }
}
