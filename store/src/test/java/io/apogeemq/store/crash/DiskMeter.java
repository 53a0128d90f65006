package io.apogeemq.store.crash;

import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Counts the work of a {@link SimulatedDisk} by file and thread, and models its page cache. It outlasts kills and
 * power cuts. Every page is cached until {@link SimulatedDisk#emptyCache}; an ordinary read or write brings it back.
 *
 * <p>It can't see which bytes of a map are read, only that somebody asks for the map. So tests use small files.
 */
public final class DiskMeter {
    public static final int PAGE_BYTES = 4096;

    /** What is counted. */
    public enum Work {
        BYTES_READ,
        BYTES_WRITTEN,
        OPENS,
        FLUSHES,
        FOLDER_FLUSHES,
        /** Pages that an ordinary read has not found in the cache. */
        PAGES_MISSED,
        /** Files whose map was used, once for each thread. */
        MAPS_USED,
        /** Those of them that had no cached page then, so that the thread has met a page fault. */
        MAPS_FAULTED
    }

    /** One kind of work that one thread has done on one file. */
    public record Use(Work work, Path file, String thread) {
        public boolean isIn(String folder) {
            return (file + "/").contains("/" + folder + "/");
        }
    }

    private final Map<Use, Long> counts = new HashMap<>();
    private final Map<Path, BitSet> loadedPages = new HashMap<>(); // only of evicted files
    private Supplier<String> thread = () -> "";
    private boolean isCounting;

    /** Counts from zero. Before the first call it counts nothing. */
    public void start() {
        counts.clear();
        isCounting = true;
    }

    public void nameThreadsBy(Supplier<String> currentThread) {
        thread = currentThread;
    }

    /** The work on a file, or on all below a folder, of this name. */
    public long count(Work work, String folder) {
        return count(work, it -> it.isIn(folder));
    }

    public long count(Work work, Predicate<Use> which) {
        return byThread(work, which).values().stream().mapToLong(Long::longValue).sum();
    }

    public SortedMap<String, Long> byThread(Work work, Predicate<Use> which) {
        SortedMap<String, Long> sums = new TreeMap<>();
        counts.forEach(
                (use, count) -> {
                    if (use.work() == work && which.test(use)) {
                        sums.merge(use.thread(), count, Long::sum);
                    }
                });
        return sums;
    }

    public Map<Use, Long> counts() {
        return Map.copyOf(counts);
    }

    // ---- what the disk reports

    void evict(List<Path> files) {
        files.forEach(it -> loadedPages.put(it, new BitSet()));
    }

    boolean isCached(Path file, int position) {
        BitSet loaded = loadedPages.get(file);
        return loaded == null || loaded.get(position / PAGE_BYTES);
    }

    void read(Path file, long position, int bytes) {
        add(Work.BYTES_READ, file, bytes);
        add(Work.PAGES_MISSED, file, load(file, position, bytes));
    }

    void written(Path file, long position, int bytes) {
        add(Work.BYTES_WRITTEN, file, bytes);
        load(file, position, bytes);
    }

    void mapUsed(Path file) {
        if (isCounting) {
            counts.put(new Use(Work.MAPS_USED, file, thread.get()), 1L);
            BitSet loaded = loadedPages.get(file);
            if (loaded != null && loaded.isEmpty()) {
                counts.put(new Use(Work.MAPS_FAULTED, file, thread.get()), 1L);
            }
        }
    }

    void add(Work work, Path file, long amount) {
        if (isCounting && amount > 0) {
            counts.merge(new Use(work, file, thread.get()), amount, Long::sum);
        }
    }

    /** Returns how many pages were missing. */
    private int load(Path file, long position, int bytes) {
        BitSet loaded = loadedPages.get(file);
        if (loaded == null || bytes == 0) {
            return 0;
        }
        int before = loaded.cardinality();
        loaded.set((int) (position / PAGE_BYTES), (int) ((position + bytes - 1) / PAGE_BYTES) + 1);
        return loaded.cardinality() - before;
    }
}
