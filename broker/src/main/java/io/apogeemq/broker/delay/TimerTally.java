package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.io.BinarySearch;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.timer.OldestTimers.Matches;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The retries that wait as timers, by retry topic: those of groups with a retry policy, and those
 * that were carried out of a delay level. Each is read once, and counts until its second is delivered.
 * Of many new timers only those are read whose unit in the timer log has the hash of a retry topic.
 *
 * <p>Threads: guarded by the lock of {@link WaitingRetries}.
 */
final class TimerTally {
    private static final int MAX_COUNTERS = 100_000; // about 6 MB
    private static final int FEW_TIMERS = 16; // not worth a wait for the thread timer
    private static final Duration LOOK_TIMEOUT = Duration.ofMillis(200);

    /** A step of the search. Its position holds only until the timer files are opened again. */
    private record Searched(TimerStore files, Matches matches, long takenInBelow) {}

    private final MessageStore store;
    private final Timers timers;
    private final TopicConfigs topics;
    private final RetryCursor arrivals;
    private DueCounts counts = new DueCounts(MAX_COUNTERS);
    private long countedFrom; // physical offset
    private Optional<Searched> searched = Optional.empty();

    TimerTally(MessageStore store, Timers timers, TopicConfigs topics) {
        this.topics = topics;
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
        if (end - arrivals.offset() > FEW_TIMERS) {
            try {
                readMatches(end, hasTime);
            } catch (RequestRefused e) {
                // The thread timer is busy, or its log is damaged. The records tell the same.
            }
        }
        return arrivals.readUpTo(end, hasTime);
    }

    /** Moves the cursor over the timers that are taken in, up to a queue offset. */
    private void readMatches(long end, BooleanSupplier hasTime) {
        int[] hashes =
                topics.names()
                        .filter(TopicName::isRetry)
                        .mapToInt(String::hashCode)
                        .sorted()
                        .toArray();
        long firstRecord = Timers.offsetOf(arrivals.offset(), store);
        long lastRecord = Timers.offsetOf(end - 1, store); // later ones may be for a new topic
        while (hasTime.getAsBoolean()) {
            Optional<Searched> before = searched;
            Searched next =
                    timers.look(files -> search(files, before, lastRecord, hashes), LOOK_TIMEOUT);
            for (long at : next.matches().physicalOffsets()) {
                if (at >= firstRecord) {
                    if (!hasTime.getAsBoolean() || !arrivals.readAt(at)) {
                        return;
                    }
                    firstRecord = at + 1;
                }
            }
            searched = Optional.of(next);
            if (!next.matches().hasMore()) {
                arrivals.seek(Math.max(arrivals.offset(), Math.min(end, next.takenInBelow())));
                return;
            }
        }
    }

    private static Searched search(
            TimerStore files, Optional<Searched> before, long lastRecord, int[] hashes)
            throws IOException {
        long from =
                before.filter(it -> it.files().equals(files))
                        .map(it -> it.matches().nextPosition())
                        .orElse(0L);
        Matches matches =
                files.oldest()
                        .find(from, lastRecord, hash -> Arrays.binarySearch(hashes, hash) >= 0);
        return new Searched(files, matches, files.queueOffset());
    }

    /** Queue offset of the first unread timer at or behind a physical offset, else {@code end}. */
    private long firstFrom(long physicalOffset, long end) {
        long low = Math.max(arrivals.offset(), store.minOffset(TopicName.TIMER_WHEEL, 0));
        if (physicalOffset == Long.MAX_VALUE) {
            return Math.max(low, end);
        }
        long high = Timers.offsetOf(low, store) < physicalOffset ? end : low;
        return BinarySearch.first(low, high, it -> Timers.offsetOf(it, store) >= physicalOffset);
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
