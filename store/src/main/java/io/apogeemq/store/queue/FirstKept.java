package io.apogeemq.store.queue;

import io.apogeemq.common.io.BinarySearch;
import java.io.IOException;

/**
 * Finds the first entry of a queue whose message the log still has: by binary search, or linearly
 * if a damaged entry has misled that.
 *
 * <p>Threads: pure functions.
 */
final class FirstKept {

    /**
     * Checked before the result: of three entries, one is completely damaged if the last is partly
     * damaged.
     */
    private static final int ENTRIES_CHECKED = 3;

    /** Entries by index. */
    interface Entries {

        /** Whether the log still has the message. */
        boolean isKept(long index) throws IOException;

        long physicalOffset(long index) throws IOException;

        int recordBytes(long index) throws IOException;

        /** Called when a damaged entry has misled the search. */
        default void onDamage() {}
    }

    private FirstKept() {}

    /**
     * The first entry from {@code begin} on whose message is kept, or {@code end}. Damaged entries
     * right before it are included: their messages may be kept too.
     */
    static long in(Entries entries, long begin, long end) throws IOException {
        long first = search(entries, begin, end);
        while (first > begin && isDamaged(entries, first - 1)) {
            first--;
        }
        return first;
    }

    /** The same in steps that grow from the front, so that the cost depends only on how many are gone. */
    static long nearBegin(Entries entries, long begin, long end) throws IOException {
        long step = 1;
        while (begin + step < end && !entries.isKept(begin + step)) {
            step *= 2;
        }
        return in(entries, begin, Math.min(end, begin + step));
    }

    /** The same in steps that grow from the end, so that the cost depends only on how many are kept. */
    static long nearEnd(Entries entries, long begin, long end) throws IOException {
        long step = 1;
        while (end - step > begin
                && (entries.isKept(end - step) || isDamaged(entries, end - step))) {
            step *= 2;
        }
        return in(entries, Math.max(begin, end - step - ENTRIES_CHECKED), end);
    }

    private static boolean isDamaged(Entries entries, long index) throws IOException {
        return entries.recordBytes(index) <= 0 || entries.physicalOffset(index) < 0;
    }

    private static long search(Entries entries, long begin, long end) throws IOException {
        long found = BinarySearch.first(begin, end, entries::isKept);
        if (!wasMisled(entries, begin, found)) {
            return found;
        }
        entries.onDamage();
        long at = begin;
        while (at < found && !entries.isKept(at)) {
            at++;
        }
        return at;
    }

    /** Whether the search mistook a damaged entry for one whose message is gone. */
    private static boolean wasMisled(Entries entries, long begin, long found) throws IOException {
        boolean isMisled = false;
        long next = Long.MAX_VALUE;
        for (long at = found - 1; at >= Math.max(begin, found - ENTRIES_CHECKED); at--) {
            long physical = entries.physicalOffset(at);
            isMisled |= entries.recordBytes(at) <= 0 || physical < 0 || physical > next;
            next = physical;
        }
        for (long back = 1; found - back >= begin && !isMisled; back *= 2) {
            isMisled = entries.isKept(found - back);
        }
        return isMisled;
    }
}
