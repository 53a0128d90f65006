package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.OffsetRow;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A {@link PopQueue} for the journal.
 *
 * <pre>
 * bytes, in {@link Varints}; none if the committed offset tells all
 *   usually         1, committed and next offset, attempt id, {@link Leases}
 *   ordered by key  2, committed and next offset, first offset and number of the leases in its pages
 * </pre>
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record LeaseRow(OffsetRow.Cell committed, byte[] bytes, SortedMap<Long, byte[]> pages) {
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_PAGES = 2;

    /** What the bytes hold besides the leases. */
    record Head(long committed, long next, boolean isByKey) {}

    static byte[] encode(long committed, long next, Leases leases, boolean isByKey) {
        var out = new Varints.Writer();
        if (leases.size() > 0 && isByKey) {
            out.put(FORMAT_WITH_PAGES).put(committed).put(next);
            out.put(leases.offset(leases.first())).put(leases.size());
        } else if (leases.size() > 0) {
            out.put(FORMAT).put(committed).put(next).put(leases.grant(leases.first()).attemptId());
            leases.write(out);
        }
        return out.toBytes();
    }

    /** Adds the recorded leases. Empty if the row is damaged; some may then have been added. */
    static Optional<Head> decode(byte[] bytes, SortedMap<Long, byte[]> pages, Leases leases) {
        var in = new Varints.Reader(bytes);
        try {
            long format = in.next();
            long committed = in.next();
            long next = in.next();
            boolean isWhole = format == FORMAT;
            if (format == FORMAT) {
                leases.read(in, in.nextText());
            } else if (format == FORMAT_WITH_PAGES) {
                pages.values().forEach(page -> leases.read(new Varints.Reader(page), ""));
                removeOutside(leases, in.next(), next);
                isWhole = leases.size() == in.next(); // a missing page would skip its messages
            }
            return isWhole
                            && committed >= 0
                            && committed <= next
                            && leases.firstFrom(next) == Leases.NONE
                    ? Optional.of(new Head(committed, next, format == FORMAT_WITH_PAGES))
                    : Optional.empty();
        } catch (RuntimeException e) { // whatever the damage, the answer is the same
            return Optional.empty();
        }
    }

    private static void removeOutside(Leases leases, long from, long to) {
        for (int index = leases.first(); index != Leases.NONE; index = leases.after(index)) {
            if (leases.offset(index) < from || leases.offset(index) >= to) {
                leases.remove(index);
            }
        }
    }
}
