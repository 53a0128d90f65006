package io.apogeemq.store.dispatch;

/**
 * A derived store that may fall behind without blocking the dispatch: it skips new records until it
 * has caught up.
 *
 * <pre>
 * state       leaves it by
 *   behind    follow, when the walk has reached the dispatch
 *   up to it  an error of its own
 * </pre>
 *
 * <p>Threads: all of this on the dispatch thread.
 */
public interface CatchUpTarget extends DerivedStore {

    /** Result of {@link #prepare}: ready for records. */
    long READY = 0;

    /** Whether {@code accept} skips records. */
    boolean isLagging();

    /**
     * Gets ready to accept records.
     *
     * @return {@link #READY}, or the nanoseconds to wait before the next call
     */
    long prepare();

    /**
     * Accepts a record while catching up.
     *
     * @return whether it did; if not, {@link #prepare} says when to continue
     */
    boolean acceptLate(DispatchRecord record);

    /** Sets the callback for falling behind on a thread other than the dispatch thread. */
    void wakeWith(Runnable wake);

    /** Advances {@link #completeBelow} to this offset: there are no more records below. */
    void reached(long physicalOffset);

    /** Ends catching up: from now on {@code accept} takes the records. */
    void follow();
}
