package io.apogeemq.broker.delay;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.QueueCursor.Step;
import io.apogeemq.store.read.ReadResult;
import io.apogeemq.store.timer.Delivered;
import io.apogeemq.store.timer.TimerConfig;
import io.apogeemq.store.timer.TimerStore;
import java.io.IOException;

/**
 * The timer files of a slave or standby. It takes in the timers that its master's progress covers, while
 * they are still cached. So a promotion opens the files as a start does, and reads only the newest timers.
 *
 * <p>Threads: {@code ha-tables}; any may ask {@link #isBuilding}.
 *
 * <p>Errors: after a failed flush, the next progress opens the files again, which repairs them.
 */
final class ReplicaWheel implements AutoCloseable {
    /** A promotion waits for one step, and each record may cost a read from the disk. */
    private static final int TIMERS_PER_STEP = 64;

    private final MessageStore store;
    private final TimerConfig config;
    private TimerStore timers; // null: closed
    private boolean hasMore; // to take in
    private volatile boolean isBuilding; // written by: ha-tables

    ReplicaWheel(MessageStore store, TimerConfig config) {
        this.store = store;
        this.config = config;
    }

    /**
     * Takes the master's progress, and flushes it with the timers that were taken in so far.
     *
     * @param logEnd flushed and confirmed; all that the progress counts lies below it
     */
    void follow(Delivered master, long logEnd) throws IOException {
        isBuilding = hasMore;
        try {
            if (timers == null) {
                timers = store.closedTimers().openToFollow(config, master, store.flushed().value());
                hasMore = true;
            }
            Delivered before = timers.delivered();
            timers.follow(master);
            hasMore |= !timers.delivered().equals(before);
            timers.finish(logEnd);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    /** Takes a few timers in; returns whether there are more. */
    boolean step() throws IOException {
        if (!hasMore) {
            return false;
        }
        hasMore = false; // after an error, too
        long end = store.maxOffset(TopicName.TIMER_WHEEL, 0);
        long first = Math.max(timers.queueOffset(), store.minOffset(TopicName.TIMER_WHEEL, 0));
        timers.skipTo(Math.min(first, end));
        if (first < end) {
            // A damaged record is not passed: it may be repaired before this member leads.
            var cursor = store.queues().cursor(TopicName.TIMER_WHEEL, 0, first);
            hasMore =
                    cursor.next(TIMERS_PER_STEP, this::takeIn) == Step.FOUND
                            && timers.queueOffset() > first;
        }
        return hasMore;
    }

    private void takeIn(ReadResult.Found found) throws IOException {
        for (SourceRecord record : SourceRecord.allOf(found)) {
            if (record.physicalOffset() >= timers.delivered().recordsBelow()) {
                return;
            }
            if (Timers.isMalformed(record)) {
                timers.skip(record.queueOffset(), record.physicalOffset() + record.recordBytes());
            } else {
                Timers.add(record, timers);
            }
        }
    }

    /** Whether timers were still left from one progress when the next came. */
    boolean isBuilding() {
        return isBuilding;
    }

    /** Flushes nothing: that would delay a promotion by more than it saves. */
    @Override
    public void close() {
        if (timers != null) {
            timers.close();
            timers = null;
        }
        hasMore = false;
        isBuilding = false;
    }
}
