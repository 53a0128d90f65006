package io.apogeemq.broker.flow;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.OffsetWatermark;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * How much of the log may wait for its flush or for the slaves: enough to keep them busy, and no
 * more, since every topic waits behind it. That is what they confirm in seven round trips.
 *
 * <p>The rate is measured whenever half the window is used. A full window hides the time of a round
 * trip, so it is narrowed for a moment every ten seconds, as in TCP's BBR.
 *
 * <p>Threads: safe for any thread. One measurement runs at a time, and only its end changes the sizes.
 */
final class ConfirmWindow {
    static final long MIN_BYTES = 512 << 10;
    private static final long FIRST_BYTES = 8 << 20;

    /** With 2 s of waiting, it leaves a margin within the 3 s that clients allow. */
    private static final long MAX_CONFIRM_NANOS = 400_000_000;

    /** Less would let a pause of the machine close the window of a fast disk. */
    private static final long MIN_CONFIRM_NANOS = 50_000_000;

    private static final int ROUND_TRIPS = 7;
    private static final long PROBE_INTERVAL_NANOS = 10_000_000_000L;
    private static final int PROBE_NARROWING = 8;

    /** The first only sees the wide window drain. */
    private static final int PROBE_MEASUREMENTS = 4;

    private final OffsetWatermark confirmed;
    private final LongSupplier maxBytes;
    private final Clock clock;
    private final AtomicBoolean isMeasuring = new AtomicBoolean();
    private volatile long bytes = FIRST_BYTES;
    private volatile long timelyBytes = FIRST_BYTES;
    private volatile boolean wasFull;

    // Guarded by isMeasuring.
    private long confirmNanos = MAX_CONFIRM_NANOS;
    private long probedBytes; // the window that the last probe found
    private long probeDueNanos;
    private Probe probe; // null if none runs

    ConfirmWindow(OffsetWatermark confirmed, LongSupplier maxBytes, Clock clock) {
        this.confirmed = confirmed;
        this.maxBytes = maxBytes;
        this.clock = clock;
        this.probeDueNanos = clock.nanoTime();
    }

    long bytes() {
        return bytes;
    }

    /** What is confirmed early enough for producers; at least {@link #bytes}. */
    long timelyBytes() {
        return timelyBytes;
    }

    /** Hot: two volatile reads while less than half is used. */
    boolean hasRoom(long writtenOffset) {
        long confirmedOffset = confirmed.value();
        long unconfirmed = writtenOffset - confirmedOffset;
        long window = bytes;
        if (unconfirmed < window / 2) {
            return true;
        }
        if (!isMeasuring.get() && isMeasuring.compareAndSet(false, true)) {
            confirmed.onReached(writtenOffset, new Measurement(confirmedOffset, clock.nanoTime()));
        }
        if (unconfirmed < window) {
            return true;
        }
        wasFull = true;
        return false;
    }

    private void adapt(Sample sample, long nowNanos) {
        if (probe == null) {
            resize(sample, Math.min(2 * timelyBytes, maxBytes.getAsLong()));
            // Where a round trip takes most of the limit, a probe would cost much and gain nothing.
            if (wasFull && nowNanos - probeDueNanos >= 0 && timelyBytes > MIN_BYTES) {
                probe = new Probe(sample);
                bytes = Math.min(bytes, sample.bytes()) / PROBE_NARROWING;
            }
        } else if (probe.endsWith(sample)) {
            confirmNanos = Math.max(MIN_CONFIRM_NANOS, ROUND_TRIPS * probe.roundTripNanos);
            probeDueNanos = nowNanos + PROBE_INTERVAL_NANOS;
            probedBytes = probe.wide.bytesIn(confirmNanos);
            resize(probe.wide, timelyBytes);
            probe = null;
        }
        wasFull = false;
    }

    private void resize(Sample sample, long most) {
        timelyBytes = Math.max(MIN_BYTES, Math.min(sample.bytesIn(MAX_CONFIRM_NANOS), most));
        // A distant slave confirms less in a narrower window, which must not narrow it further.
        long enough = Math.max(sample.bytesIn(confirmNanos), probedBytes);
        bytes = Math.max(MIN_BYTES, Math.min(enough, timelyBytes));
    }

    /** So many bytes were confirmed in this time. */
    private record Sample(long bytes, long nanos) {
        long bytesIn(long otherNanos) {
            return (long) (bytes * ((double) otherNanos / nanos));
        }
    }

    /** Finds the part of a confirmation's time that does not depend on its bytes. */
    private static final class Probe {
        private final Sample wide;
        private long roundTripNanos = MAX_CONFIRM_NANOS / ROUND_TRIPS;
        private int measurements;

        Probe(Sample wide) {
            this.wide = wide;
        }

        boolean endsWith(Sample narrow) {
            double share = (double) narrow.bytes() / wide.bytes();
            if (share <= 0.5) { // one large message may fill any window
                double atNoBytes = (narrow.nanos() - share * wide.nanos()) / (1 - share);
                roundTripNanos = Math.min(roundTripNanos, (long) atNoBytes);
            }
            return ++measurements == PROBE_MEASUREMENTS;
        }
    }

    /** Times the confirmation of what was written at one moment. */
    private final class Measurement implements OffsetWatermark.Waiter {
        private final long fromOffset;
        private final long startNanos;

        Measurement(long fromOffset, long startNanos) {
            this.fromOffset = fromOffset;
            this.startNanos = startNanos;
        }

        @Override
        public void reached() {
            long now = clock.nanoTime();
            adapt(new Sample(confirmed.value() - fromOffset, Math.max(1, now - startNanos)), now);
            isMeasuring.set(false);
        }

        @Override
        public void failed(Throwable cause) {
            // Nothing is confirmed any more, so there is nothing to measure.
        }
    }
}
