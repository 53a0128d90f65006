package io.apogeemq.store.file;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The other stores of a process, as one store sees them. They divide buffers and preallocated space, and
 * those on one disk decide together which log file goes when it fills: the oldest of any.
 *
 * <p>Threads: each store's retention thread uses its own, and reads what the others have published.
 */
public final class Neighbours {
    /** The time of a store's oldest file if it has none that could go. */
    public static final long NO_FILE = Long.MAX_VALUE;

    /** A replica's file goes only after its master's, and that master may have room, or be down. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

    /** Stores that take turns have caught up with a burst by then. */
    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();

    private record Wait(long fileMillis, long sinceNanos) {}

    private final int stores;
    private final List<Neighbours> onSameDisk = new ArrayList<>(); // filled before any store opens
    private final Map<Neighbours, Wait> waits = new HashMap<>();
    private long calmNanos; // when the disk was last seen without urgency
    private boolean wasUrgent;
    private volatile long oldestMillis =
            Long.MIN_VALUE; // a store that is not open yet may have any
    private volatile long logBytes;
    private volatile long freeingBytes;

    private Neighbours(int stores) {
        this.stores = stores;
    }

    /** Of the only store of its process. */
    public static Neighbours none() {
        return new Neighbours(1);
    }

    /**
     * The file system for each of several stores.
     *
     * @param disks by the name of each store, something that is equal for those on one disk
     */
    public static Map<String, StoreFiles> share(StoreFiles files, Map<String, ?> disks) {
        Map<String, StoreFiles> shares = new HashMap<>();
        for (String store : disks.keySet()) {
            var own = new Neighbours(disks.size());
            shares.forEach(
                    (other, its) -> {
                        if (disks.get(other).equals(disks.get(store))) {
                            own.onSameDisk.add(its.neighbours());
                            its.neighbours().onSameDisk.add(own);
                        }
                    });
            shares.put(
                    store,
                    new ForwardingFiles(files) {
                        @Override
                        public Neighbours neighbours() {
                            return own;
                        }
                    });
        }
        return shares;
    }

    /** Number of stores in the process, with this one. */
    public int stores() {
        return stores;
    }

    public boolean shareTheDisk() {
        return !onSameDisk.isEmpty();
    }

    /** Tells the others the store time at which this store's oldest file ends, and the size of its log. */
    public void publishOldest(long millis, long ofLogBytes) {
        logBytes = ofLogBytes;
        oldestMillis = millis;
    }

    /** Tells the others how much space this store's deleted files still take. */
    public void publishFreeing(long bytes) {
        freeingBytes = bytes;
    }

    /** The space that the deleted files of the others are about to give back. */
    public long freeingBytes() {
        return onSameDisk.stream().mapToLong(it -> it.freeingBytes).sum();
    }

    /**
     * Whether another store has an older file, which should go before this store's.
     *
     * @param isUrgent whether messages are about to be refused; then a smaller store whose file stays is
     *     passed over. A larger one never is, or it would grow until this store has nothing left
     */
    public boolean goFirst(boolean isUrgent, long nowNanos) {
        boolean isAwaited = false;
        for (Neighbours other : onSameDisk) {
            long millis = other.oldestMillis;
            if (millis < oldestMillis) {
                isAwaited |=
                        !isUrgent
                                || other.logBytes > logBytes
                                || waitedNanos(other, millis, nowNanos) < PATIENCE_NANOS;
            }
        }
        return isAwaited;
    }

    /** Whether a shared disk has been that full for a while. Call at each check. */
    public boolean isStuck(boolean isUrgent, long nowNanos) {
        if (!isUrgent || !wasUrgent) {
            calmNanos = nowNanos;
        }
        wasUrgent = isUrgent;
        return shareTheDisk() && nowNanos - calmNanos >= STUCK_NANOS;
    }

    private long waitedNanos(Neighbours other, long fileMillis, long nowNanos) {
        Wait wait =
                waits.merge(
                        other,
                        new Wait(fileMillis, nowNanos),
                        (known, next) -> known.fileMillis() == fileMillis ? known : next);
        return nowNanos - wait.sinceNanos();
    }
}
