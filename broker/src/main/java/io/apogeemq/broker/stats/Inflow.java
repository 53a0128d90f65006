package io.apogeemq.broker.stats;

import io.apogeemq.common.concurrent.Histogram;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * What producers have sent to one topic. Most topics see one type of messages and no transaction, so
 * histograms are created on first use.
 *
 * <p>Threads: any.
 */
public final class Inflow {
    private static final long[] SIZE_BOUNDS = {
        1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20
    };
    private static final long[] COMMIT_BOUNDS_MILLIS = {
        5_000, 60_000, 600_000, 3_600_000, 43_200_000, 86_400_000
    };
    private static final int COMMITS = MessageType.values().length;

    final Traffic traffic;
    private final AtomicReferenceArray<Histogram> histograms = // sizes by type, then commits
            new AtomicReferenceArray<>(COMMITS + 1);
    private final AtomicLong rollbacks = new AtomicLong();

    Inflow(Traffic traffic) {
        this.traffic = traffic;
    }

    /** Hot. */
    @SuppressWarnings("EnumOrdinal") // an EnumMap is not safe for threads
    Histogram sizes(MessageType type) {
        return histogram(type.ordinal(), SIZE_BOUNDS);
    }

    void committed(long ageMillis) {
        histogram(COMMITS, COMMIT_BOUNDS_MILLIS).record(Math.max(0, ageMillis));
    }

    void rolledBack() {
        rollbacks.incrementAndGet();
    }

    private Histogram histogram(int index, long[] bounds) {
        Histogram known = histograms.get(index);
        if (known != null) {
            return known;
        }
        histograms.compareAndSet(index, null, new Histogram(bounds));
        return histograms.get(index);
    }

    /** The sizes of the stored records; empty if there was none of this type. */
    @SuppressWarnings("EnumOrdinal")
    public Optional<Histogram.Snapshot> recordBytes(MessageType type) {
        return Optional.ofNullable(histograms.get(type.ordinal())).map(Histogram::snapshot);
    }

    /** How long committed transactions were open; empty if none was committed. */
    public Optional<Histogram.Snapshot> commitMillis() {
        return Optional.ofNullable(histograms.get(COMMITS)).map(Histogram::snapshot);
    }

    public long rollbacks() {
        return rollbacks.get();
    }
}
