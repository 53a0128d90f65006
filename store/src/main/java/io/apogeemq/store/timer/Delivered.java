package io.apogeemq.store.timer;

/**
 * What the log itself proves about delivered timers, whatever becomes of the timer files: all timers
 * whose record lies below a physical offset and that were due before a second are delivered, and the
 * copies of all others lie from another physical offset on.
 *
 * <p>It stays true as the log grows, so an older one only costs more reading. Immutable.
 *
 * @param recordsBelow physical offset
 * @param second in seconds since 1970
 * @param copiesFrom physical offset
 */
public record Delivered(long recordsBelow, long second, long copiesFrom) {

    /** Nothing is known: all timers and copies in the log have to be read. */
    static final Delivered NOTHING = new Delivered(0, 0, 0);

    /** Whether a timer is delivered for sure; if not, a copy in the log may still prove it. */
    boolean contains(long physicalOffset, long dueSecond) {
        return physicalOffset < recordsBelow && dueSecond < second;
    }

    Delivered withCopiesFrom(long physicalOffset) {
        return new Delivered(recordsBelow, second, physicalOffset);
    }
}
