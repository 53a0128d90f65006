package io.apogeemq.store.flush;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Histogram;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.append.WriteGate;
import io.apogeemq.store.commitlog.CommitLog;
import java.io.IOException;
import java.util.stream.LongStream;

/**
 * Flushes the log and advances the <em>flushed</em> watermark, which releases waiting producers.
 *
 * <p>If answers wait for it, it flushes continuously while there is unflushed data; appends continue meanwhile,
 * and the next flush covers them. Otherwise it flushes at intervals, and a large backlog in
 * steps, so that sends which wait for the disk move on evenly.
 *
 * <p>Threads: runs on the thread {@code flush}; {@link #wake} comes from any.
 *
 * <p>Errors: a failed flush is final. The kernel treats the lost pages as clean, so a second flush
 * would succeed without writing them: the gate closes, waiters get the error, nothing is retried.
 */
public final class FlushThread implements FlushBacklog, AutoCloseable {
    /** Smaller steps would spend most of a slow disk's time on seeks. */
    private static final long MIN_STEP_BYTES = 4 << 20;

    private static final long MAX_STEP_BYTES = 32 << 20;
    private static final long STEP_NANOS = 250_000_000;
    private static final long[] BOUNDS_NANOS =
            LongStream.of(1, 2, 5, 10, 50, 100, 500, 1_000, 5_000, 10_000, 50_000, 100_000)
                    .map(tenthsOfMillis -> tenthsOfMillis * 100_000)
                    .toArray();

    private final CommitLog commitLog;
    private final FlushPolicy policy;
    private final long intervalNanos;
    private final OffsetWatermark flushed;
    private final WriteGate gate;
    private final Listener listener;
    private final Clock clock;
    private final Loop thread;
    private final Histogram forceNanos = new Histogram(BOUNDS_NANOS);

    private volatile boolean isHurried;
    private volatile long forcedOffset; // written by: flush
    private long stepBytes = MIN_STEP_BYTES; // confined to the flush thread
    private boolean failed; // confined to the flush thread
    private long nextLookNanos; // confined to the flush thread

    /** Follows the watermark. */
    public interface Listener {

        /** It has moved. */
        void flushed();

        /** It never moves again. */
        void failed(IOException cause);
    }

    public FlushThread(
            CommitLog commitLog,
            FlushConfig config,
            FlushPolicy policy,
            OffsetWatermark flushed,
            WriteGate gate,
            Listener listener,
            Clock clock,
            Loops loops) {
        this.clock = clock;
        this.intervalNanos = config.interval().toNanos();
        this.nextLookNanos = clock.nanoTime() + intervalNanos;
        this.commitLog = commitLog;
        this.policy = policy;
        this.flushed = flushed;
        this.gate = gate;
        this.listener = listener;
        this.thread =
                loops.loop(
                        "flush",
                        () -> policy.flushesFirst() ? syncTurn() : asyncTurn(),
                        e -> fail(new IOException("the flush thread ended", e)));
    }

    public void start() {
        thread.start();
    }

    /** Something was appended. */
    public void wake() {
        thread.wake();
    }

    @Override
    public long writtenOffset() {
        return commitLog.writtenOffset();
    }

    @Override
    public long forcedOffset() {
        return Math.max(forcedOffset, flushed.value());
    }

    @Override
    public void hurry() {
        if (policy.flushesFirst()) {
            thread.wake();
        } else if (!isHurried) {
            isHurried = true;
            thread.wake();
        }
    }

    private long syncTurn() {
        return forceUpTo(commitLog.writtenOffset()) ? 0 : Loop.UNTIL_WOKEN;
    }

    private long asyncTurn() {
        long now = clock.nanoTime();
        if (now - nextLookNanos < 0 && !isHurried) {
            return nextLookNanos - now;
        }
        isHurried = false;
        nextLookNanos = now + intervalNanos;
        forceUpTo(commitLog.writtenOffset());
        return intervalNanos;
    }

    /** Returns whether it flushed anything. */
    private boolean forceUpTo(long written) {
        long from = flushed.value();
        if (failed || from >= written) {
            return false;
        }
        long start = clock.nanoTime();
        try {
            if (policy.flushesFirst()) {
                commitLog.force(from, written);
            } else {
                forceInSteps(from, written);
            }
        } catch (IOException e) {
            fail(e);
            return false;
        }
        forceNanos.record(clock.nanoTime() - start);
        flushed.advance(written);
        listener.flushed();
        return true;
    }

    /** Sizes the steps so that each takes about {@link #STEP_NANOS}. */
    private void forceInSteps(long from, long to) throws IOException {
        long at = from;
        while (to - at > stepBytes) {
            long start = clock.nanoTime();
            commitLog.force(at, at + stepBytes);
            at += stepBytes;
            forcedOffset = at;
            long tookNanos = clock.nanoTime() - start;
            if (tookNanos < STEP_NANOS / 2) {
                stepBytes = Math.min(MAX_STEP_BYTES, stepBytes * 2);
            } else if (tookNanos > STEP_NANOS * 2) {
                stepBytes = Math.max(MIN_STEP_BYTES, stepBytes / 2);
            }
        }
        commitLog.force(at, to);
    }

    private void fail(IOException cause) {
        failed = true;
        gate.failStop("the log could not be flushed to disk", cause);
        flushed.fail(cause);
        listener.failed(cause);
    }

    public long forces() {
        return times().count();
    }

    /** How long the flushes took, in nanoseconds. */
    public Histogram.Snapshot times() {
        return forceNanos.snapshot();
    }

    /** Flushes the rest, unless a flush has failed before. */
    @Override
    public void close() {
        thread.close();
        forceUpTo(commitLog.writtenOffset());
    }
}
