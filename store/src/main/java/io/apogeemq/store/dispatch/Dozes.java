package io.apogeemq.store.dispatch;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the dispatch thread dozes between its turns instead of waiting to be woken. A wake-up
 * costs as much as the dispatch of a hundred records, and brings on those of the waiting pulls and
 * their consumers. A doze shares all of them among the records that it gathers.
 *
 * <p>So it dozes for as long as that gathers many, and tries one now and then otherwise. The price is
 * up to a millisecond on the way to consumers, which a broker with little traffic does not pay.
 *
 * <p>Threads: confined to the dispatch thread.
 */
final class Dozes {
    static final long NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** So rare that trials do not show in a p99. */
    static final int RECORDS_BETWEEN_TRIALS = 1000;

    /** A doze that gathers more adds to the credit, one that gathers fewer uses it up. */
    private static final int BREAK_EVEN_RECORDS = 8;

    private static final int MAX_CREDIT = 32;

    private boolean hasDozed;
    private int credit;
    private int recordsSinceDoze;

    /** Call after a turn that has found nothing. A doze before it was in vain. */
    void foundNothing() {
        follows(0, false);
    }

    /**
     * Call after each other turn.
     *
     * @param records how many it has dispatched
     * @param hasMore whether work is left
     * @return whether to doze now
     */
    boolean follows(int records, boolean hasMore) {
        if (hasDozed) {
            credit = Math.max(0, Math.min(MAX_CREDIT, credit + records - BREAK_EVEN_RECORDS));
            recordsSinceDoze = 0;
        } else {
            recordsSinceDoze = Math.min(RECORDS_BETWEEN_TRIALS, recordsSinceDoze + records);
        }
        boolean isDue = credit > 0 || recordsSinceDoze == RECORDS_BETWEEN_TRIALS;
        hasDozed = isDue && records > 0 && !hasMore;
        return hasDozed;
    }
}
