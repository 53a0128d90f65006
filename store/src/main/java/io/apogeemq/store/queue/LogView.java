package io.apogeemq.store.queue;

import io.apogeemq.store.dispatch.LogReplay;
import java.io.IOException;

/** The log as the queues see it. */
public interface LogView {

    /** Start offset of the log; increases when log files are deleted. Any thread. */
    long minOffset();

    /**
     * Whether the log has a record of this length at this offset that belongs to this queue and
     * queue offset.
     */
    boolean confirms(
            String topic, int queueId, long queueOffset, long physicalOffset, int recordBytes);

    /** A new reader of the log, for one thread at a time. */
    LogReplay replay();

    /**
     * Lets the next start read the log from an offset on if this one ends before the next
     * checkpoint, because queue files are about to be deleted. Called by the opening thread; does
     * nothing without a checkpoint.
     */
    default void distrustQueues(long fromPhysicalOffset) throws IOException {}
}
