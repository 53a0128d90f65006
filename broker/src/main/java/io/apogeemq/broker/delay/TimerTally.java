package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The retries that wait as timers, by retry topic: those of groups with a retry policy, and those
 * that were carried out of a delay level. Each is read once, and counts until its second is delivered.
 *
 * <p>Threads: guarded by the lock of {@link WaitingRetries}.
 */
final class TimerTally {
    private static final int MAX_COUNTERS = 100_000; // about 6 MB

    private final MessageStore store;
    private final Timers timers;
    private final RetryCursor arrivals;
    private DueCounts counts = new DueCounts(MAX_COUNTERS);
    private long countedFrom; // physical offset

    TimerTally(MessageStore store, Timers timers) {
        this.store = store;
        this.timers = timers;
        this.arrivals = new RetryCursor(store, TopicName.TIMER_WHEEL, 0, this::add);
    }

    long count(String retryTopic) {
        return counts.count(retryTopic);
    }

    /** Returns whether the counts are up to date. */
    boolean update(BooleanSupplier hasTime) {
        long logEnd = store.offsets().dispatched(); // first: later timers lie behind it
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        long first = firstFrom(timers.oldestWaiting(), end);
        if (first > arrivals.offset()) { // nothing that was counted waits any longer
            counts = new DueCounts(MAX_COUNTERS);
            arrivals.seek(first);
            countedFrom = Math.min(Timers.offsetOf(first, store), logEnd);
        }
        counts.removeBefore(timers.delivered().second());
        return arrivals.readUpTo(end, hasTime);
    }

    /** Queue offset of the first unread timer at or behind a physical offset, else {@code end}. */
    private long firstFrom(long physicalOffset, long end) {
        long low = Math.max(arrivals.offset(), store.minOffset(TopicName.TIMER_WHEEL, 0));
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (Timers.offsetOf(middle, store) < physicalOffset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private void add(String retryTopic, SourceRecord record) {
        Optional<Carried> carried = Carried.of(record);
        boolean isRecall = !record.property(PropertyKeys.TIMER_DELETE_UNIQUE_KEY).isEmpty();
        if (isRecall || (carried.isPresent() && isSourceCounted(record, carried.get()))) {
            return;
        }
        // A far timer is then put in the timer topic again, and its copy counts.
        long latest =
                carried.map(Carried::wheelMillis)
                        .orElse(record.storeTimestamp() + Timers.ROLL_WINDOW_MILLIS);
        counts.add(retryTopic, Math.min(Timers.dueMillis(record), latest) / 1000);
    }

    /** A timer waits beside its carried copy; a message of a delay level does not. */
    private boolean isSourceCounted(SourceRecord copy, Carried mark) {
        boolean isFromLevel =
                mark.origin() == copy.sourceOffset()
                        && !copy.property(PropertyKeys.DELAY).isEmpty();
        return !isFromLevel && copy.sourceOffset() >= countedFrom;
    }
}
