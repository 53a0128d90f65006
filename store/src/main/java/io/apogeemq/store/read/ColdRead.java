package io.apogeemq.store.read;

import java.lang.management.ManagementFactory;

/**
 * Estimates whether a part of the log has left the page cache. It is <em>cold</em> when its distance
 * from the end exceeds a share of the machine's memory. A newer part may have been <em>evicted</em>
 * too, by what was loaded for consumers of old messages.
 *
 * <p>Threads: safe for any thread.
 */
public final class ColdRead {

    private static final int HOT_PERCENT = 40;
    private static final long MIN_HOT_BYTES = 256L << 20;

    /** The kernel evicts unused pages long before the whole cache has been replaced. */
    private static final int ROUNDS_PER_HOT_PART = 4;

    private final long hotBytes;
    private volatile long evictedBelow; // written under this
    private long roundStart; // guarded by this: end of the log when this round of loading began
    private long loadedBytes; // guarded by this: in this round

    public ColdRead(long hotBytes) {
        this.hotBytes = hotBytes;
    }

    /** The limit for this machine's memory. */
    public static long hotBytesOfThisMachine() {
        long memory =
                ManagementFactory.getOperatingSystemMXBean()
                                instanceof com.sun.management.OperatingSystemMXBean bean
                        ? bean.getTotalMemorySize()
                        : 0;
        return Math.max(MIN_HOT_BYTES, memory / 100 * HOT_PERCENT);
    }

    public boolean isCold(long physicalOffset, long writtenOffset) {
        return writtenOffset - physicalOffset > hotBytes;
    }

    /** Hot: two comparisons. */
    boolean mayBeEvicted(long physicalOffset, long writtenOffset) {
        return physicalOffset < evictedBelow || isCold(physicalOffset, writtenOffset);
    }

    /** Counts bytes read from the disk. What was written before a whole round of them is gone. */
    synchronized void noteLoaded(int bytes, long writtenOffset) {
        if (loadedBytes == 0) {
            roundStart = writtenOffset;
        }
        loadedBytes += bytes;
        if (loadedBytes >= hotBytes / ROUNDS_PER_HOT_PART) {
            noteEvictedBelow(roundStart);
            loadedBytes = 0;
        }
    }

    synchronized void noteEvictedBelow(long physicalOffset) {
        evictedBelow = Math.max(evictedBelow, physicalOffset);
    }
}
