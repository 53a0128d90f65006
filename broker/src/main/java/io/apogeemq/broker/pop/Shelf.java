package io.apogeemq.broker.pop;

import io.apogeemq.remoting.protocol.copyjob.CopyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The leases of a queue that have left the heap while they wait. They are as open as the others, and keep the committed
 * offset back. Nothing is decided here: the {@link Shelver} brings a lease back before anything happens to it.
 *
 * <p>In a queue that is ordered by key, no other lease has the key of a shelved one.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class Shelf {
    /** Its pages are recorded among the {@link LeasePages}, with the numbers from this one on. */
    static final long FIRST_PAGE = 10_000_000_000_000_000L;

    /** Fewer leases take less heap than their page would. */
    static final int MIN_LEASES = 16;

    /** A move takes no more ranges along. */
    private static final int MAX_GAPS = 50_000;

    private static final int GAP_WINDOW = 1 << 20;

    private final LeasePages changes;
    private NavigableMap<Long, ShelfPage> pages =
            Collections.emptyNavigableMap(); // most stay empty

    // of all pages
    private long first = Long.MAX_VALUE;
    private int size;
    private int ready;
    private long bytes;
    private long checksum;

    Shelf(LeasePages changes) {
        this.changes = changes;
    }

    int size() {
        return size;
    }

    int ready() {
        return ready;
    }

    /** The lowest offset; 2^63-1 if it is empty. */
    long first() {
        return first;
    }

    long checksum() {
        return checksum;
    }

    long bytes() {
        return bytes;
    }

    List<ShelfPage> pages(Predicate<ShelfPage> isWanted) {
        return size == 0 ? List.of() : pages.values().stream().filter(isWanted).toList();
    }

    boolean has(long offset) {
        return offset >= first && !pages(it -> it.has(offset)).isEmpty();
    }

    /** The first ranges between two offsets that have no lease, neither here nor in the heap. */
    List<CopyRange> gaps(Leases inHeap, int queueId, long from, long to) {
        List<CopyRange> gaps = new ArrayList<>();
        for (long start = from; start < to && gaps.size() < MAX_GAPS; start += GAP_WINDOW) {
            BitSet free = withoutLease(inHeap, start, Math.min(to, start + GAP_WINDOW));
            for (int bit = free.nextSetBit(0); bit >= 0 && gaps.size() < MAX_GAPS; ) {
                int end = free.nextClearBit(bit);
                gaps.add(new CopyRange(queueId, start + bit, start + end));
                bit = free.nextSetBit(end);
            }
        }
        return gaps;
    }

    private BitSet withoutLease(Leases inHeap, long from, long to) {
        var free = new BitSet();
        free.set(0, (int) (to - from));
        LongStream shelved =
                pages(it -> it.overlaps(from, to)).stream()
                        .flatMapToLong(it -> Arrays.stream(it.offsets()));
        LongStream.concat(shelved, inHeap.indexesFrom(from).mapToLong(inHeap::offset))
                .filter(it -> it >= from && it < to)
                .forEach(it -> free.clear((int) (it - from)));
        return free;
    }

    /** Takes leases in the order of their offsets. Either all are ready or none is. */
    void add(List<Shelved> leases, boolean isByKey) {
        for (int from = 0; from < leases.size(); from += ShelfPage.MAX_LEASES) {
            int to = Math.min(leases.size(), from + ShelfPage.MAX_LEASES);
            long number = pages.isEmpty() ? FIRST_PAGE : pages.lastKey() + 1;
            put(new ShelfPage(number, leases.subList(from, to), isByKey));
        }
    }

    /** @throws RuntimeException if a row is damaged */
    void restore(SortedMap<Long, byte[]> rows) {
        rows.forEach((number, row) -> put(new ShelfPage(number, row)));
    }

    /** Empty if the page is gone. */
    byte[] row(long number) {
        return pages.containsKey(number) ? pages.get(number).row() : new byte[0];
    }

    /** Strikes leases off a page, and returns them.  */
    List<Shelved> take(
            ShelfPage page, List<Shelved> all, Predicate<Shelved> isWanted, boolean isByKey) {

        List<Shelved> taken = new ArrayList<>();
        List<Shelved> kept = new ArrayList<>();
        all.forEach(lease -> (isWanted.test(lease) ? taken : kept).add(lease));
        change(page, it -> it.keepOnly(kept, isByKey));
        return taken;
    }

    void remove(long from, long to) {
        if (to > first) {
            pages(it -> it.overlaps(from, to))
                    .forEach(page -> change(page, it -> it.remove(from, to)));
        }
    }

    /** Does nothing if the page is gone. */
    void change(ShelfPage page, Consumer<ShelfPage> change) {
        if (pages.isEmpty() || !pages.remove(page.number(), page)) {
            return;
        }
        count(page, -1);
        if (page.first() == first) {
            first =
                    pages.values().stream()
                            .mapToLong(ShelfPage::first)
                            .min()
                            .orElse(Long.MAX_VALUE);
        }
        change.accept(page);
        put(page);
    }

    private void put(ShelfPage page) {
        changes.notePage(page.number());
        if (page.count() > 0) {
            if (pages.isEmpty()) {
                pages = new TreeMap<>();
            }
            pages.put(page.number(), page);
            first = Math.min(first, page.first());
            count(page, 1);
        }
    }

    private void count(ShelfPage page, int sign) {
        size += sign * page.count();
        ready += page.isReady() ? sign * page.count() : 0;
        checksum += sign * page.checksum();
        bytes += sign * page.bytes();
    }
}
