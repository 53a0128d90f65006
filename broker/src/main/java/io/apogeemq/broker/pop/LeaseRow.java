package io.apogeemq.broker.pop;

import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.state.Varints;
import java.util.Optional;
import java.util.SortedMap;

/**
 * A {@link PopQueue} for the journal.
 *
 * <pre>
 * bytes, in {@link Varints}; none if the committed offset tells all
 *   usually         1, committed and next offset, attempt id, {@link Leases}
 *   in pages        2, committed and next offset, first offset and number of the leases in its pages
 * with a {@link Shelf}, that ends at the first shelved message. If there are pages of either kind, there follow
 *   the true next offset, the {@link Leases#checksum} of all leases, and in format 1 the other {@link Leases};
 *   in format 2 a further 1 if the queue is not ordered by key
 * </pre>
 *
 * <p>A release without a shelf ignores what follows. So it repeats all from that message on, and skips nothing.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record LeaseRow(OffsetRow.Cell committed, byte[] bytes, SortedMap<Long, byte[]> pages) {
    private static final int FORMAT = 1;
    private static final int FORMAT_WITH_PAGES = 2;

    /** What the bytes hold besides the leases. */
    record Head(long committed, long next, boolean isByKey) {}

    static byte[] encode(Head head, Leases leases, Shelf shelf, boolean isPaged) {
        if (leases.size() + shelf.size() == 0) {
            return new byte[0];
        }
        long next = head.next();
        long end = Math.min(next, shelf.first());
        int first = leases.first();
        var out =
                new Varints.Writer()
                        .put(isPaged ? FORMAT_WITH_PAGES : FORMAT)
                        .put(head.committed())
                        .put(end);
        if (isPaged) {
            out.put(first == Leases.NONE ? next : leases.offset(first));
            out.put(shelf.size() == 0 ? leases.size() : leases.countBetween(0, end));
        } else {
            out.put(first == Leases.NONE ? "" : leases.grant(first).attemptId());
            leases.write(out, 0, end);
        }
        if (isPaged || shelf.size() > 0) {
            out.put(next).put(leases.checksum() + shelf.checksum());
            if (!isPaged) {
                leases.write(out, end, next);
            } else if (!head.isByKey()) {
                out.put(1);
            }
        }
        return out.toBytes();
    }

    /** Adds the recorded leases. Empty if the row is damaged; some may then have been added. */
    static Optional<Head> decode(
            byte[] bytes, SortedMap<Long, byte[]> pages, Leases leases, Shelf shelf) {
        var in = new Varints.Reader(bytes);
        try {
            long format = in.next();
            long committed = in.next();
            long next = in.next();
            long first = 0;
            long count;
            String attemptId = "";
            if (format == FORMAT) {
                attemptId = in.nextText();
                leases.read(in, attemptId);
                count = leases.size();
            } else if (format == FORMAT_WITH_PAGES) {
                pages.values().forEach(page -> leases.read(new Varints.Reader(page), ""));
                first = in.next();
                count = in.next();
            } else {
                return Optional.empty();
            }
            boolean hasChecksum = in.hasNext();
            long checksum = 0;
            if (hasChecksum) {
                next = in.next();
                checksum = in.next();
                shelf.restore(pages.tailMap(Shelf.FIRST_PAGE));
                if (format == FORMAT) {
                    leases.read(in, attemptId);
                }
            }
            removeOutside(leases, first, next);
            // A missing or outdated page would skip messages.
            boolean isWhole =
                    hasChecksum
                            ? leases.checksum() + shelf.checksum() == checksum
                            : leases.size() == count;
            return isWhole && committed >= 0 && committed <= next
                    ? Optional.of(
                            new Head(committed, next, format == FORMAT_WITH_PAGES && !in.hasNext()))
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
