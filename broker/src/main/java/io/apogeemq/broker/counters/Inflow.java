package io.apogeemq.broker.counters;

import io.apogeemq.common.concurrent.Histogram;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.ToLongFunction;

/**
 * What producers have sent to one topic. With thousands of topics every object that a send touches
 * is a cache miss, so a message is counted once, by its size, and the totals are derived from that.
 * Most topics see only normal messages; the other histograms are created on first use.
 *
 * <p>Threads: any.
 */
@SuppressWarnings("EnumOrdinal") // an EnumMap is not safe for threads
public final class Inflow extends Traffic {
    private static final long[] SIZE_BOUNDS = {
        1 << 10, 4 << 10, 512 << 10, 1 << 20, 2 << 20, 4 << 20
    };
    private static final long[] COMMIT_BOUNDS_MILLIS = {
        5_000, 60_000, 600_000, 3_600_000, 43_200_000, 86_400_000
    };
    private static final int BATCHED = MessageType.values().length;
    private static final int COMMITS = BATCHED + 1;

    private final Histogram normalSizes = new Histogram(SIZE_BOUNDS);
    private final AtomicReferenceArray<Histogram> histograms = // sizes by type, then the two above
            new AtomicReferenceArray<>(COMMITS + 1);
    private final AtomicLong batches = new AtomicLong();
    private final AtomicLong rollbacks = new AtomicLong();

    Inflow(Queue<Traffic> changedTraffic, long nowMillis) {
        super(changedTraffic, nowMillis, Scope.PART);
        histograms.set(MessageType.NORMAL.ordinal(), normalSizes);
    }

    /** Counts a single message. Hot. */
    void add(MessageType type, int recordBytes) {
        (type == MessageType.NORMAL ? normalSizes : histogram(type.ordinal(), SIZE_BOUNDS))
                .record(recordBytes);
        changed();
    }

    /** Counts the records of a batch. Hot. */
    void addBatch(long[] physicalOffsets, long endOffset) {
        histogram(BATCHED, SIZE_BOUNDS).recordDistances(physicalOffsets, endOffset);
        batches.incrementAndGet();
        changed();
    }

    /** Counts the messages of a packed batch, each with an equal share of the record. Hot. */
    void addPacked(int messages, int recordBytes) {
        Histogram sizes = histogram(BATCHED, SIZE_BOUNDS);
        int larger = recordBytes % messages;
        sizes.record(recordBytes / messages, messages - larger);
        if (larger > 0) {
            sizes.record(recordBytes / messages + 1, larger);
        }
        batches.incrementAndGet();
        changed();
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

    @Override
    long requests() {
        return totalBelow(BATCHED, Histogram::count) + batches.get();
    }

    @Override
    public long messages() {
        return totalBelow(COMMITS, Histogram::count);
    }

    @Override
    public long bytes() {
        return totalBelow(COMMITS, Histogram::sum);
    }

    private long totalBelow(int endIndex, ToLongFunction<Histogram> figure) {
        long total = 0;
        for (int index = 0; index < endIndex; index++) {
            Histogram sizes = histograms.get(index);
            total += sizes == null ? 0 : figure.applyAsLong(sizes);
        }
        return total;
    }

    /** The sizes of the stored records; empty if there was none of this type. */
    public Optional<Histogram.Snapshot> recordBytes(MessageType type) {
        Optional<Histogram.Snapshot> batched =
                type == MessageType.NORMAL ? snapshot(BATCHED) : Optional.empty();
        return snapshot(type.ordinal())
                .map(single -> batched.map(single::plus).orElse(single))
                .filter(sizes -> sizes.count() > 0);
    }

    /** How long committed transactions were open; empty if none was committed. */
    public Optional<Histogram.Snapshot> commitMillis() {
        return snapshot(COMMITS);
    }

    private Optional<Histogram.Snapshot> snapshot(int index) {
        return Optional.ofNullable(histograms.get(index)).map(Histogram::snapshot);
    }

    public long rollbacks() {
        return rollbacks.get();
    }
}
