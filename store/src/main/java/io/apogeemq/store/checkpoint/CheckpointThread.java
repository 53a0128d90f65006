package io.apogeemq.store.checkpoint;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.dispatch.DerivedStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Every few seconds flushes everything derived from the log, then writes the checkpoint, which
 * never claims more than is on disk.
 *
 * <p>The checkpoint holds the progress of the queues; other derived stores keep theirs in their own
 * files, so that a failing one does not hold up the queues.
 *
 * <p>Threads: runs on the thread {@code checkpoint}; {@link #finish} by the thread that closes the
 * store.
 *
 * <p>Errors: on a disk error the checkpoint stays where it is and the next round retries: a crash
 * then costs a longer start, never a message.
 */
public final class CheckpointThread implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CheckpointThread.class);

    /** Pause before the next round if the last one did not flush everything. */
    private static final long CATCH_UP_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Records the lengths of the queues. */
    public interface QueueLengths {

        /**
         * Records them durably, unless that is too expensive this time.
         *
         * @param onDiskBelow log and queues are flushed for all records below this offset, and the
         *     checkpoint says so
         */
        void record(long onDiskBelow) throws IOException;
    }

    private final DerivedStore queues;
    private final QueueLengths lengths;
    private final List<DerivedStore> others;
    private final StoreCheckpoint checkpoint;
    private final OffsetWatermark flushed;
    private final OffsetWatermark dispatched;
    private final LongSupplier lastStoreTimestamp;
    private final LongUnaryOperator storeTimestampAt;
    private final long intervalNanos;
    private final Clock clock;
    private final Loop thread;

    private long nextNanos; // confined to the checkpoint thread
    private long writtenFlushed = -1; // confined to the checkpoint thread, later to the closing one
    private long writtenQueues = -1; // the same
    private boolean failing; // the same
    private boolean otherFailing; // the same
    private volatile String trouble = ""; // written by: checkpoint
    private volatile String otherTrouble = ""; // written by: checkpoint

    /**
     * @param queues derived store whose progress is in the checkpoint
     * @param others derived stores that record their own progress
     * @param storeTimestampAt store time of the record at a physical offset, negative if there is
     *     none
     */
    public CheckpointThread(
            DerivedStore queues,
            QueueLengths lengths,
            List<DerivedStore> others,
            StoreCheckpoint checkpoint,
            OffsetWatermark flushed,
            OffsetWatermark dispatched,
            LongSupplier lastStoreTimestamp,
            LongUnaryOperator storeTimestampAt,
            Duration interval,
            Clock clock,
            Loops loops) {
        this.clock = clock;
        this.queues = queues;
        this.lengths = lengths;
        this.others = List.copyOf(others);
        this.checkpoint = checkpoint;
        this.flushed = flushed;
        this.dispatched = dispatched;
        this.lastStoreTimestamp = lastStoreTimestamp;
        this.storeTimestampAt = storeTimestampAt;
        this.intervalNanos = interval.toNanos();
        this.nextNanos = clock.nanoTime() + intervalNanos;
        this.thread =
                loops.loop(
                        "checkpoint",
                        this::turn,
                        e ->
                                log.error(
                                        "checkpoint thread stopped, the next start takes longer",
                                        e));
    }

    public void start() {
        thread.start();
    }

    private long turn() {
        long wait = nextNanos - clock.nanoTime();
        if (wait > 0) {
            return wait;
        }
        try {
            round();
            failing = false;
            trouble = "";
            if (queues.isFarBehind()) {
                return 0;
            }
        } catch (IOException e) {
            trouble = "checkpoint can't be written, the next start takes longer: " + e;
            if (!failing) {
                failing = true;
                log.warn("checkpoint can't be written, the next start takes longer", e);
            }
        }
        long pause = queues.isBehind() ? Math.min(intervalNanos, CATCH_UP_NANOS) : intervalNanos;
        nextNanos = clock.nanoTime() + pause;
        return pause;
    }

    private void round() throws IOException {
        long dispatchedOffset = dispatched.value();
        long flushedOffset = flushed.value();
        long timestamp = lastStoreTimestamp.getAsLong();
        forceOthers(dispatchedOffset);
        long queuesOffset = queues.forceProgress(dispatchedOffset);
        write(timestamp, flushedOffset, queuesOffset);
        lengths.record(Math.min(flushedOffset, queuesOffset));
    }

    private void write(long timestamp, long flushedOffset, long queuesOffset) throws IOException {
        if (queuesOffset != writtenQueues || flushedOffset != writtenFlushed) {
            // RocketMQ recovers from these times; they must not be later than what is on disk.
            long dispatchedOffset = dispatched.value();
            checkpoint.write(
                    timeAt(flushedOffset, dispatchedOffset, timestamp),
                    timeAt(queuesOffset, dispatchedOffset, timestamp),
                    flushedOffset,
                    queuesOffset);
            writtenQueues = queuesOffset;
            writtenFlushed = flushedOffset;
        }
    }

    private long timeAt(long offset, long dispatchedOffset, long newest) {
        return offset >= dispatchedOffset
                ? newest
                : Math.max(0, Math.min(newest, storeTimestampAt.applyAsLong(offset)));
    }

    private void forceOthers(long dispatchedOffset) {
        boolean failed = false;
        String problem = "";
        for (DerivedStore other : others) {
            try {
                other.forceProgress(dispatchedOffset);
            } catch (IOException e) {
                failed = true;
                problem = other.name() + " can't be flushed: " + e;
                if (!otherFailing) {
                    log.warn(
                            "derived files can't be flushed, the next start takes longer name={}",
                            other.name(),
                            e);
                }
            }
        }
        otherFailing = failed;
        otherTrouble = problem;
    }

    /** Current problems; empty texts if there are none. */
    public List<String> troubles() {
        return List.of(trouble, otherTrouble);
    }

    /**
     * The last round, after flush and dispatch have ended. Queues that can't be flushed in time are
     * only written; the checkpoint does not cover them.
     */
    public void finish() throws IOException {
        long dispatchedOffset = dispatched.value();
        write(lastStoreTimestamp.getAsLong(), flushed.value(), queues.finish(dispatchedOffset));
        for (DerivedStore other : others) {
            other.finish(dispatchedOffset);
        }
    }

    /** Stops the thread without writing a checkpoint. */
    @Override
    public void close() {
        thread.close();
    }
}
