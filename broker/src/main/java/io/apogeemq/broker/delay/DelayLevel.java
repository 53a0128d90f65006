package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.CopiedSources;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.MessageCopier;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.EntryFilter;
import io.apogeemq.store.read.ReadRequest;
import io.apogeemq.store.read.ReadResult;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * Delivers the messages of one delay level when they are due. They wait in a queue of
 * SCHEDULE_TOPIC_XXXX, whose entries hold the due time in place of the tag hash. Those that
 * hold a log file which a full disk needs back go on as timers; see {@link Carried}.
 *
 * <p>Threads: the thread {@code timer}; any may ask for the offset.
 *
 * <p>Errors: what can't be stored now is retried. What can never be delivered is logged and
 * skipped, so that it does not hold up the messages behind it; it can still be found by its id.
 */
final class DelayLevel implements TimedWork {
    /** In place of a due time: there is no such message. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int MESSAGES_PER_RUN = 100;
    private static final int BYTES_PER_RUN = 1 << 20;
    private static final long RETRY_MILLIS = 100;

    private final int queueId;
    private final long delayMillis;
    private final MessageStore store;
    private final MessageCopier copier;
    private final CopiedSources copied;
    private final AppendReceipt receipt = new AppendReceipt();

    private volatile long nextOffset; // written by: timer
    private volatile boolean passedDelivered; // written by: timer
    private boolean isRefused; // timer thread: a message of the last run must be retried

    DelayLevel(
            int level,
            long delayMillis,
            long nextOffset,
            MessageStore store,
            MessageCopier copier,
            CopiedSources copied) {
        this.queueId = level - 1;
        this.delayMillis = delayMillis;
        this.nextOffset = nextOffset;
        this.store = store;
        this.copier = copier;
        this.copied = copied;
    }

    /**
     * Whether {@link #nextOffset} counts everything that was delivered before this start. After a
     * power cut some copies can be lost and later ones not.
     */
    boolean passedDelivered() {
        return passedDelivered;
    }

    /** Queue offset of the first message that was not delivered. */
    long nextOffset() {
        return nextOffset;
    }

    long delayMillis() {
        return delayMillis;
    }

    /** Physical offset of the first message that was not delivered; 2^63-1 if none waits. */
    long oldestWaiting() {
        return store.physicalOffset(TopicName.SCHEDULE, queueId, firstToRead());
    }

    /** Number of messages that were not delivered. */
    long waiting() {
        return Math.max(0, store.maxOffset(TopicName.SCHEDULE, queueId) - firstToRead());
    }

    /** When the message at a queue offset is due, or {@link #NEVER}. Any thread that may wait for the disk. */
    long dueMillis(long queueOffset) {
        long[] due = {NEVER};
        EntryFilter noting =
                millis -> {
                    due[0] = Math.min(due[0], millis);
                    return true;
                };
        var request = new ReadRequest(TopicName.SCHEDULE, queueId, queueOffset, 1, 1, noting);
        if (store.queues().readPastLoss(request, true) instanceof ReadResult.Found found) {
            found.close();
        }
        if (due[0] == NEVER) {
            return NEVER;
        }
        long now = store.now();
        long wait = due[0] - nowAcrossSteps(queueOffset).orElse(now);
        return wait > delayMillis ? now : now + wait; // see DueMessages
    }

    /** The present by the clock that a message was stored with; empty if that is still the clock. */
    private OptionalLong nowAcrossSteps(long queueOffset) {
        if (!store.hasClockSteppedSince(store.offsets().min())) {
            return OptionalLong.empty();
        }
        long at = store.physicalOffset(TopicName.SCHEDULE, queueId, queueOffset);
        if (!store.hasClockSteppedSince(at)) {
            return OptionalLong.empty();
        }
        long stored = store.storeTimestamp(TopicName.SCHEDULE, queueId, queueOffset);
        return stored == MessageStore.NONE
                ? OptionalLong.empty()
                : OptionalLong.of(stored + store.ageMillis(at, stored));
    }

    /** Queue offset of the first waiting message that is due in this second or later. Any such thread. */
    long firstDueFrom(long second) {
        long low = firstToRead();
        long high = store.maxOffset(TopicName.SCHEDULE, queueId);
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (dueMillis(middle) / 1000 < second) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** What {@code reader} finds in the message at a queue offset; empty if it can't be read. Any such thread. */
    <T> Optional<T> read(long queueOffset, Function<SourceRecord, T> reader) {
        long physicalOffset = store.physicalOffset(TopicName.SCHEDULE, queueId, queueOffset);
        return SourceRecord.read(store, physicalOffset, reader);
    }

    private long firstToRead() {
        return Math.max(nextOffset, store.minOffset(TopicName.SCHEDULE, queueId));
    }

    @Override
    public long run() {
        // Counted before the time is read: a newer message could seem to be due.
        long waiting = store.maxOffset(TopicName.SCHEDULE, queueId) - firstToRead();
        if (waiting == 0) {
            passedDelivered = true;
            return UNTIL_WOKEN;
        }
        long now = store.now();
        OptionalLong ofFirst = nowAcrossSteps(firstToRead());
        DueMessages due = new DueMessages(ofFirst.orElse(now), delayMillis);
        int messages =
                ofFirst.isPresent() ? 1 : (int) Math.max(1, Math.min(waiting, MESSAGES_PER_RUN));
        QueueCursor cursor = store.queues().cursor(TopicName.SCHEDULE, queueId, firstToRead());
        Step step = cursor.next(messages, BYTES_PER_RUN, due, this::deliver);
        if (step == Step.FOUND) {
            return isRefused ? RETRY_MILLIS : 0;
        }
        if (step == Step.LATER) {
            return cursor.pauseMillis();
        }
        if (step != Step.FILTERED && cursor.offset() != nextOffset) {
            nextOffset = cursor.offset();
            return 0;
        }
        if (!due.isEmpty() && mustCarry(due.firstWait)) {
            return carryFirst(now + due.firstWait);
        }
        passedDelivered = true; // whatever was copied before was due, or carried
        return due.isEmpty() ? UNTIL_WOKEN : Math.min(due.firstWait, LONGEST_WAIT_MILLIS);
    }

    /** Includes what was being carried at the last stop: the offset has to pass those copies. */
    private boolean mustCarry(long waitMillis) {
        if (!passedDelivered && copied.contains(oldestWaiting())) {
            return true; // delivered while the clock was ahead; it is only passed
        }
        long wanted =
                waitMillis > TimerCarrier.SOON_MILLIS ? store.retention().holds().carryBelow() : 0;
        long below = passedDelivered ? wanted : Math.max(wanted, copied.carriedBelow());
        return below > 0 && oldestWaiting() < below;
    }

    private long carryFirst(long dueMillis) {
        try (MappedSlice slice = store.record(oldestWaiting()).orElse(null)) {
            if (slice == null) {
                return RETRY_MILLIS;
            }
            SourceRecord message = SourceRecord.of(slice);
            if (message.queueOffset() > firstToRead()) {
                nextOffset = message.queueOffset(); // the due time was that of a damaged one
                return 0;
            }
            if (!copied.contains(message.physicalOffset()) && !copier.isOrphan(message)) {
                long wheelMillis = Math.min(dueMillis, store.now() + Timers.ROLL_WINDOW_MILLIS);
                copier.append(Carried.copyOf(message, dueMillis, wheelMillis), receipt);
                if (!receipt.isStored()) {
                    return RETRY_MILLIS;
                }
                store.retention().holds().carried(receipt.recordBytes());
            }
            nextOffset = message.queueOffset() + 1;
            return 0;
        }
    }

    /** Stops at a message that must be retried. */
    private void deliver(ReadResult.Found found) {
        long delivered = nextOffset;
        boolean isComplete = true;
        for (SourceRecord message : SourceRecord.allOf(found)) {
            isComplete = isComplete && isDone(message);
            if (isComplete) {
                delivered = message.queueOffset() + 1;
            }
        }
        store.publish(); // if it fails, the offset stays
        nextOffset = delivered;
        isRefused = !isComplete;
    }

    /** Delivers a message, unless that was done or is impossible; false: retry it. */
    private boolean isDone(SourceRecord message) {
        if (copied.contains(message.physicalOffset()) || copier.isOrphan(message)) {
            return true;
        }
        Optional<Copy> copy = DueCopies.of(message);
        copy.ifPresent(it -> copier.stage(it, receipt));
        return copy.isEmpty() || DueCopies.isSettled(copy.get(), receipt);
    }

    /**
     * Accepts entries up to the first one that is not due.
     *
     * <p>A due time further away than the delay was computed with another delay, so the message is
     * due.
     */
    private static final class DueMessages implements EntryFilter {
        private final long now;
        private final long latest;
        private long firstWait = UNTIL_WOKEN;

        DueMessages(long now, long delayMillis) {
            this.now = now;
            this.latest = now + delayMillis;
        }

        @Override
        public boolean accepts(long dueMillis) {
            if (firstWait == UNTIL_WOKEN && dueMillis > now && dueMillis <= latest) {
                firstWait = dueMillis - now;
            }
            return firstWait == UNTIL_WOKEN;
        }

        /** Whether the queue has no message that is not due. */
        boolean isEmpty() {
            return firstWait == UNTIL_WOKEN;
        }
    }
}
