package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.protocol.controller.FlushTimes;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * Measures how fast the disk flushes the log. A large flush counts as several, so that a slave can be compared with a master.
 *
 * <p>Threads: confined to {@code heartbeat}.
 */
public final class FlushSpeed {
    private static final long FLUSH_BYTES = 1 << 20;
    private static final int SAMPLES = 4;
    private static final long VALID_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final Deque<Long> samplesMillis = new ArrayDeque<>();
    private long count;
    private long sumNanos;
    private long flushedOffset;
    private long sampledNanos;

    public FlushSpeed(Clock clock) {
        this.clock = clock;
    }

    /** Takes the flushes since the last call as one sample. */
    public FlushTimes measure(MessageStore store) {
        var times = store.flushTimes();
        long flushed = store.flushed().value();
        if (times.count() > count) { // a store that was opened again counts from 0
            long flushes = Math.max(times.count() - count, (flushed - flushedOffset) / FLUSH_BYTES);
            samplesMillis.add(
                    Math.max(1, Duration.ofNanos(times.sum() - sumNanos).toMillis() / flushes));
            if (samplesMillis.size() > SAMPLES) {
                samplesMillis.remove();
            }
            sampledNanos = clock.nanoTime();
        }
        count = times.count();
        sumNanos = times.sum();
        flushedOffset = flushed;
        return samplesMillis.size() < SAMPLES || clock.nanoTime() - sampledNanos > VALID_NANOS
                ? FlushTimes.UNKNOWN
                : new FlushTimes(Collections.min(samplesMillis), samplesMillis.getLast());
    }
}
