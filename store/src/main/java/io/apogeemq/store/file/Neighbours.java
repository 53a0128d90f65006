package io.apogeemq.store.file;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The other stores of a process, as one store sees them. They divide buffers and preallocated space, and
 * those on one disk decide together which log file goes when it fills: the oldest of any that is not small.
 *
 * <p>Threads: each store's retention thread uses its own, and reads what the others have published.
 */
public final class Neighbours {
    /** The time of a store's oldest file if it has none that could go. */
    public static final long NO_FILE = Long.MAX_VALUE;

    /** A store that is not open yet may have files of any age and size. */
    private static final long NOT_OPEN = Long.MIN_VALUE;

    /** A replica's file goes only after its master's, and that master may have room, or be down. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(30).toNanos();

    /** A master that is short of space too has deleted its file by then, unless somebody holds that. */
    private static final long TURN_NANOS = Duration.ofSeconds(3).toNanos();

    /** Stores that take turns have caught up with a burst by then. */
    private static final long STUCK_NANOS = Duration.ofSeconds(10).toNanos();

    private record Wait(long fileMillis, long sinceNanos) {}

    private final Group group;
    private final Object disk;
    private final List<Neighbours> onSameDisk = new CopyOnWriteArrayList<>();
    private final Map<Neighbours, Wait> waits = new HashMap<>();
    private long calmNanos; // when the disk was last seen without urgency
    private boolean wasUrgent;
    private volatile long oldestMillis = NOT_OPEN;
    private volatile long logBytes;
    private volatile long freeingBytes;
    private volatile LogHolders holders = LogHolders.NONE;

    /** The stores of one process. They may come and go. Safe for any thread. */
    public static final class Group {
        private final List<Neighbours> all = new CopyOnWriteArrayList<>();

        /**
         * Returns the file system for one more store.
         *
         * @param disk something that is equal for the stores on one disk
         */
        public synchronized StoreFiles join(StoreFiles files, Object disk) {
            var own = new Neighbours(this, disk);
            for (Neighbours other : all) {
                if (other.disk.equals(disk)) {
                    own.onSameDisk.add(other);
                    other.onSameDisk.add(own);
                }
            }
            all.add(own);
            return new ForwardingFiles(files) {
                @Override
                public Neighbours neighbours() {
                    return own;
                }
            };
        }

        /** @param share from {@link #join}, whose store is closed */
        public synchronized void leave(StoreFiles share) {
            all.remove(share.neighbours());
            all.forEach(other -> other.onSameDisk.remove(share.neighbours()));
        }

        /** Number of stores, and at least 1. */
        public int stores() {
            return Math.max(1, all.size());
        }
    }

    private Neighbours(Group group, Object disk) {
        this.group = group;
        this.disk = disk;
    }

    /** Of the only store of its process. */
    public static Neighbours none() {
        return new Neighbours(new Group(), "");
    }

    /** Number of stores in the process now, with this one. Never blocks or allocates. */
    public int stores() {
        return group.stores();
    }

    /** Equal for the stores of this process that are on one disk. */
    public int diskId() {
        return disk.hashCode();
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

    /** Tells the others who holds this store's oldest file. */
    public void publishHolders(LogHolders found) {
        holders = found;
    }

    /** Those of all stores on the disk, this one's first. */
    public LogHolders holders() {
        return onSameDisk.stream().map(it -> it.holders).reduce(holders, LogHolders::and);
    }

    /** Whether this store has less than half of an equal share of the logs on its disk. */
    public boolean isSmall() {
        return logBytes < smallBelow();
    }

    private long smallBelow() {
        long allBytes = logBytes + onSameDisk.stream().mapToLong(it -> it.logBytes).sum();
        return allBytes / (onSameDisk.size() + 1) / 2;
    }

    /** The space that the deleted files of the others are about to give back. */
    public long freeingBytes() {
        return onSameDisk.stream().mapToLong(it -> it.freeingBytes).sum();
    }

    /**
     * Whether a file of another store should go before this store's. A store with less than half of an equal share
     * is passed over: it would lose most of its messages to free little.
     *
     * @param isUrgent whether messages are about to be refused; then a smaller store whose file stays is
     *     passed over. A larger one never is, or it would grow until this store has nothing left
     */
    public boolean goFirst(boolean isUrgent, long nowNanos) {
        waits.keySet().retainAll(onSameDisk);
        long smallBelow = smallBelow();
        boolean isAwaited = logBytes < smallBelow;
        for (Neighbours other : onSameDisk) {
            long millis = other.oldestMillis;
            if (millis < oldestMillis && (millis == NOT_OPEN || other.logBytes >= smallBelow)) {
                isAwaited |=
                        !isUrgent
                                || other.logBytes > logBytes
                                || waitedNanos(other, millis, nowNanos) < PATIENCE_NANOS;
            }
        }
        return isAwaited;
    }

    /** As {@link #goFirst}, for a file that is read. The file of another store may be held, so it gets only a moment. */
    public boolean goFirstBriefly(long nowNanos) {
        waits.keySet().retainAll(onSameDisk);
        long smallBelow = smallBelow();
        boolean isAwaited = false;
        for (Neighbours other : onSameDisk) {
            long millis = other.oldestMillis;
            boolean isFirst =
                    logBytes < smallBelow
                            || (millis < oldestMillis && other.logBytes >= smallBelow);
            isAwaited |=
                    isFirst
                            && millis != NO_FILE
                            && waitedNanos(other, millis, nowNanos) < TURN_NANOS;
        }
        return isAwaited;
    }

    /** Whether the disk has been that full for a while. Call at each check. */
    public boolean isStuck(boolean isUrgent, long nowNanos) {
        if (!isUrgent || !wasUrgent) {
            calmNanos = nowNanos;
        }
        wasUrgent = isUrgent;
        return nowNanos - calmNanos >= STUCK_NANOS;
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
