package io.apogeemq.broker.pop;

import io.apogeemq.broker.state.Varints;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Which leases of a queue have to be recorded. A queue can have many thousands, of which few change at a time.
 * So they are cut into pages by their offsets, and only the pages that have changed are written.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class LeasePages {
    /** Page n has the offsets from 32·n on. Part of the format. */
    private static final int OFFSETS = 32;

    /** A row of the table, with its key. */
    private static final int PAGE_BYTES = 400;

    /** While the log takes nothing, so many removals wait for it. A page that stays in the log only causes repeats. */
    private static final int MAX_UNRECORDED = 1024;

    private static final byte[] REMOVED = {};

    private static final long[] NONE = {};

    /** A pop changes one or two pages. A longer array is not kept. */
    private static final int USUAL_PAGES = 4;

    private long[] changed = NONE; // ascending
    private int count;

    /** What the pages of these leases take in the table, at most. */
    static long bytes(Leases leases, long next) {
        long span = leases.size() == 0 ? 0 : next - leases.offset(leases.first());
        return Math.min(leases.size(), span / OFFSETS + 2) * PAGE_BYTES;
    }

    /** The same exactly, at the price of a search for each page. */
    static long bytesInUse(Leases leases) {
        long bytes = 0;
        for (int index = leases.first();
                index != Leases.NONE;
                index = leases.firstFrom((leases.offset(index) / OFFSETS + 1) * OFFSETS)) {
            bytes += PAGE_BYTES;
        }
        return bytes;
    }

    void note(long offset) {
        notePage(offset / OFFSETS);
    }

    void notePage(long number) {
        int place = -Arrays.binarySearch(changed, 0, count, number) - 1;
        if (place < 0) {
            return;
        }
        if (count == changed.length) {
            changed = Arrays.copyOf(changed, Math.max(USUAL_PAGES, 2 * count));
        }
        System.arraycopy(changed, place, changed, place + 1, count++ - place);
        changed[place] = number;
    }

    void noteAll(Leases leases) {
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            note(leases.offset(index));
        }
    }

    /** Has pages written once more, as they are then. */
    void noteAgain(Map<Long, byte[]> pages) {
        pages.keySet().forEach(this::notePage);
    }

    /** The same after a failure, which may go on for long. */
    void noteUnrecorded(SortedMap<Long, byte[]> pages) {
        pages.forEach(
                (page, bytes) -> {
                    if (bytes.length > 0 || page >= Shelf.FIRST_PAGE || count < MAX_UNRECORDED) {
                        notePage(page);
                    }
                });
    }

    /**
     * The changed pages by their numbers; those without bytes are to be removed.
     *
     * @param isPaged false if the queue no longer has pages
     */
    SortedMap<Long, byte[]> take(Leases leases, Shelf shelf, boolean isPaged) {
        if (count == 0) {
            return Collections.emptySortedMap();
        }
        SortedMap<Long, byte[]> pages = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            long page = changed[i];
            if (page >= Shelf.FIRST_PAGE) {
                pages.put(page, shelf.row(page));
                continue;
            }
            var out = new Varints.Writer();
            boolean isUsed = isPaged && leases.write(out, page * OFFSETS, (page + 1) * OFFSETS) > 0;
            pages.put(page, isUsed ? out.toBytes() : REMOVED);
        }
        count = 0;
        changed = changed.length > USUAL_PAGES ? NONE : changed;
        return pages;
    }
}
