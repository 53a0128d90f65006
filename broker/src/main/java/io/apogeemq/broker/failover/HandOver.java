package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;

/**
 * Whether a master that is short of disk space can expect another member to take over. While it can,
 * it deletes no unexpired file.
 *
 * <p>Threads: {@code heartbeat} writes; any reads.
 */
final class HandOver {
    /** How long a master waits for a silent controller, and for the first slave after its start. */
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Clock clock;
    private volatile long untilNanos;
    private boolean awaitsFirstSlave;

    HandOver(Clock clock) {
        this.clock = clock;
        this.untilNanos = clock.nanoTime();
    }

    /** @param isFirstRole of this process: the other members may be starting too */
    void onElected(boolean isFirstRole) {
        awaitsFirstSlave = isFirstRole;
        untilNanos = clock.nanoTime() + PATIENCE.toNanos();
    }

    /** The controller has answered a heartbeat of this master. */
    void onAnswer(boolean canHandOver, boolean hasSlaves) {
        awaitsFirstSlave &= !hasSlaves;
        if (!awaitsFirstSlave) {
            untilNanos = clock.nanoTime() + (canHandOver ? PATIENCE.toNanos() : 0);
        }
    }

    boolean isExpected() {
        return untilNanos - clock.nanoTime() > 0;
    }
}
