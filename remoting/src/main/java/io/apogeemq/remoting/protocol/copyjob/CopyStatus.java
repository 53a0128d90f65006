package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import java.util.List;

/**
 * A copy job and its progress. It counts only copies that are flushed and confirmed.
 *
 * @param endedMillis 0 until it is complete or stopped
 * @param queues one for each range of the order
 * @param problem why it has halted, or what it waits for; empty if nothing is wrong
 */
public record CopyStatus(
        CopyOrder order,
        State state,
        @Wire.Default long beganMillis,
        @Wire.Default long endedMillis,
        List<QueueProgress> queues,
        @Wire.Default String problem)
        implements BoundBody {

    /** Where a job stands. */
    public enum State {
        RUNNING,
        /** At a message that can't be copied. The source keeps its log; starting the job again retries. */
        HALTED,
        COMPLETE,
        STOPPED;

        public boolean hasEnded() {
            return this == COMPLETE || this == STOPPED;
        }

        /** A state of a later release reads as {@link #HALTED}. */
        public static State named(String name) {
            return WireEnum.constantOr(name, HALTED);
        }
    }

    public CopyStatus {
        queues = List.copyOf(queues);
    }

    /** Number of copies. */
    public long copied() {
        return queues.stream().mapToLong(QueueProgress::copied).sum();
    }

    /** Number of messages that are not copied yet, as far as the job has seen the source. */
    public long remaining() {
        return queues.stream().mapToLong(QueueProgress::remaining).sum();
    }
}
