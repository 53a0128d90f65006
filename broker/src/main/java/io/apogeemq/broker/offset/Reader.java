package io.apogeemq.broker.offset;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.List;
import java.util.Map;

/**
 * One group in one topic, whether offsets, leases or cursors hold its progress. {@link Progress} finds it.
 *
 * <p>Threads: any but io threads. Changes need a master, and the lock of the journal.
 */
public interface Reader {

    QueueStanding standing(int queueId);

    /** The age of the message at an offset of a standing, or {@code MessageStore.NONE}. */
    long ageMillis(int queueId, long offset);

    /** A number that changes when the group moves for another reason than consumption. */
    long resets(int queueId);

    boolean isPopping();

    /** Whether the group reads other queues than the topic's own. Their sums are the standing in queue 0. */
    default boolean isSummed() {
        return false;
    }

    /** Refuses unless the group can be moved to offsets of the topic's queues. */
    default void requireMovable() {}

    /**
     * Moves the group in either direction, and ends its leases.
     *
     * @param targets by queue id, none beyond the end of its queue
     * @return what the caller must record for it; nothing if it is done
     */
    List<StateEntry> moveTo(Map<Integer, Long> targets);

    /** What the group has finished beyond its committed offset, in ascending order. */
    default List<CopyRange> finished(int queueId) {
        return List.of();
    }

    /** Takes over what is {@link #finished} elsewhere. A reader that can't note that gets those messages again. */
    default void finish(List<CopyRange> ranges) {}
}
