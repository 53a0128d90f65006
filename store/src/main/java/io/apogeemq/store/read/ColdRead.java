package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.file.MappedFile;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * Tells by its age whether a part of the log is in the page cache. What was written in the last seconds is
 * <em>recent</em>, and assumed to be there. What is further from the end than a share of the machine's
 * memory is <em>cold</em>, and assumed not to be. For the rest, readers ask the kernel. Once a block has been
 * loaded, they ask about the cold part too.
 *
 * <p>Threads: any, no locks.
 */
public final class ColdRead {

    private static final int HOT_PERCENT = 40;
    private static final long MIN_HOT_BYTES = 256L << 20;

    /** For how long a page is assumed to stay in memory after it was written or read. */
    static final long RECENT_NANOS = 4_000_000_000L;

    /** Other stores share the cache, and a fast writer replaces it within seconds. */
    private static final long MAX_RECENT_BYTES = 64L << 20;

    /** The end of the log at two moments. Readers take these notes, so an idle store does nothing. */
    private record Ends(long olderNanos, long older, long newerNanos, long newer) {}

    private final long hotBytes;
    private final LongSupplier writtenOffset;
    private final Clock clock;
    private volatile Ends ends; // any thread; each value is true
    private volatile boolean hasMissed; // any thread; never reset

    public ColdRead(long hotBytes, LongSupplier writtenOffset, Clock clock) {
        this.hotBytes = hotBytes;
        this.writtenOffset = writtenOffset;
        this.clock = clock;
        long now = clock.nanoTime();
        long written = writtenOffset.getAsLong();
        this.ends = new Ends(now, written, now, written);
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

    boolean isCold(long physicalOffset) {
        return writtenOffset.getAsLong() - physicalOffset > hotBytes;
    }

    /** The physical offset from which the log is recent. Hot: reads the clock. */
    long recentFrom() {
        long now = clock.nanoTime();
        long written = writtenOffset.getAsLong();
        Ends known = ends;
        if (now - known.newerNanos > RECENT_NANOS / 2) {
            known = new Ends(known.newerNanos, known.newer, now, written);
            ends = known;
        }
        long byTime = now - known.olderNanos <= RECENT_NANOS ? known.older : known.newer;
        return Math.max(byTime, written - Math.min(hotBytes, MAX_RECENT_BYTES));
    }

    /** The kernel has said that a block is not in memory. So it is not one that calls every page cached. */
    void onMiss() {
        hasMissed = true;
    }

    /** Whether the kernel has a range of a leased file in memory. */
    boolean isCached(MappedFile file, long from, long to) {
        long first = file.firstOffset();
        return (hasMissed || !isCold(from))
                && file.isCached(
                        (int) (from - first), (int) (Math.min(to, file.endOffset()) - first));
    }

    /** Whether the record at an offset of a leased file is in memory. Unless it is recent, one has to begin there. */
    boolean isInMemory(MappedFile file, long physicalOffset) {
        if (physicalOffset >= recentFrom()) {
            return true;
        }
        long headEnd = physicalOffset + RecordLayout.MIN_RECORD_BYTES;
        if (headEnd > file.endOffset() || !isCached(file, physicalOffset, headEnd)) {
            return false;
        }
        ByteBuffer map = file.buffer();
        int position = (int) (physicalOffset - file.firstOffset());
        int size = map.getInt(position + RecordLayout.TOTAL_SIZE);
        return map.getLong(position + RecordLayout.PHYSICAL_OFFSET) == physicalOffset
                && size > 0
                && isCached(file, physicalOffset, physicalOffset + size);
    }
}
