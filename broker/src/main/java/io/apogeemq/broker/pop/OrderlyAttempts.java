package io.apogeemq.broker.pop;

import java.util.Arrays;

/**
 * Counts for the orderly pops of one queue what its leases can't tell. Consumers are told how often a message was
 * delivered before, as in RocketMQ. That includes the times when it only waited behind another one, so dead letters
 * follow a count of their own. Nothing here is recorded: after a restart the first message has all its attempts again.
 *
 * <p>Threads: guarded by the monitor of its {@link Ledger}.
 */
final class OrderlyAttempts {
    private static final long NONE = -1;
    private static final long[] NO_OFFSETS = {};
    private static final int[] NO_ATTEMPTS = {};

    // of the last answer
    private long[] offsets = NO_OFFSETS;
    private int[] attempts = NO_ATTEMPTS;

    private long failing = NONE;
    private int failures;

    /**
     * The earlier deliveries of each message of a new answer.
     *
     * @param open what is left of the last answer
     * @param isRepeat whether the last answer was lost, so that it does not count
     */
    int[] deliver(long[] found, Leases open, boolean isRepeat) {
        int[] counts = new int[found.length];
        for (int i = 0; i < found.length && open.size() > 0; i++) {
            int last = Arrays.binarySearch(offsets, found[i]);
            int lease = open.find(found[i]);
            if (last >= 0 && (isRepeat || lease == Leases.NONE)) {
                counts[i] = attempts[last] + (isRepeat ? 0 : 1);
            } else if (lease != Leases.NONE) {
                counts[i] = open.attempts(lease);
            }
        }
        if (open.size() == 0) {
            failing = NONE;
        }
        offsets = found;
        attempts = counts;
        return counts;
    }

    /** The time of the first open message has ended; returns how often that has happened to it. */
    int fail(long offset) {
        failures = offset == failing ? failures + 1 : 1;
        failing = offset;
        return failures;
    }
}
