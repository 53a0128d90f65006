package io.apogeemq.common.io;

/** Searches numbered entries that are read one by one, such as those of a queue. */
public final class BinarySearch {

    /** Whether the entry with a number fits. */
    @FunctionalInterface
    public interface Condition<E extends Exception> {
        boolean holdsAt(long number) throws E;
    }

    private BinarySearch() {}

    /** The first number from {@code begin} on that fits, or {@code end}. All behind one that fits must fit too. */
    public static <E extends Exception> long first(long begin, long end, Condition<E> fits)
            throws E {
        long low = begin;
        long high = end;
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (fits.holdsAt(middle)) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
