package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;

/**
 * When a master yields to the preferred member: once that could have led for a while without a break.
 * The wait doubles with each attempt, so a machine that keeps failing gets the lead less and less often.
 *
 * <p>Threads: confined to {@code heartbeat}.
 */
final class LeadReturn {
    private static final Duration WAIT = Duration.ofSeconds(10);
    private static final int MAX_DOUBLINGS = 5;
    private static final Duration FORGIVEN_AFTER = Duration.ofMinutes(15);

    private final Clock clock;
    private long possibleSinceNanos;
    private long attemptNanos;
    private int attempts;
    private boolean hasTried;

    LeadReturn(Clock clock) {
        this.clock = clock;
        interrupt();
    }

    /** The preferred member can't take over, or that is not known. */
    void interrupt() {
        possibleSinceNanos = clock.nanoTime();
    }

    /**
     * Counts an attempt if one is due.
     *
     * @param isNewSet whether this master only leads because it started first
     */
    boolean tryBegin(boolean isNewSet) {
        long now = clock.nanoTime();
        if (now - attemptNanos > FORGIVEN_AFTER.toNanos()) {
            attempts = 0;
        }
        int doublings = Math.min(attempts, MAX_DOUBLINGS);
        long waitNanos = isNewSet && !hasTried ? 0 : WAIT.toNanos() << doublings;
        if (now - possibleSinceNanos < waitNanos) {
            return false;
        }
        attempts += waitNanos > 0 ? 1 : 0;
        hasTried = true;
        attemptNanos = now;
        interrupt();
        return true;
    }
}
