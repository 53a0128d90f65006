package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A master gives up its lead as planned. It takes no more messages, waits until those that it has
 * are confirmed, and then asks to be replaced. If that does not happen soon, it goes on as before.
 *
 * <p>Threads: {@code heartbeat} writes; any asks {@link #isFrom}.
 */
final class Resignation {
    private static final Duration STEP = Duration.ofMillis(10);
    private static final int MAX_STEPS = 30;
    static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final int NO_EPOCH = -1;

    private final RoleKeeper.Broker broker;
    private final Clock clock;
    private volatile int epoch = NO_EPOCH;
    private long beginNanos;

    Resignation(RoleKeeper.Broker broker, Clock clock) {
        this.broker = broker;
        this.clock = clock;
    }

    /** Returns when the requests in flight and the last batches are confirmed, or after 600 ms. */
    void begin(int leadingEpoch) {
        epoch = leadingEpoch;
        beginNanos = clock.nanoTime();
        awaitConfirmed();
        long end = broker.logEnd();
        broker.recordBatches(() -> isFrom(leadingEpoch));
        if (broker.logEnd() > end) {
            awaitConfirmed();
        }
    }

    private void awaitConfirmed() {
        int steps = 0;
        do {
            clock.awaitEnd(new CompletableFuture<>(), STEP);
        } while (broker.confirmedOffset() < broker.logEnd() && ++steps < MAX_STEPS);
    }

    boolean isFrom(int leadingEpoch) {
        return epoch == leadingEpoch;
    }

    void withdrawIfOverdue(int leadingEpoch) {
        if (isFrom(leadingEpoch) && clock.nanoTime() - beginNanos > PATIENCE.toNanos()) {
            epoch = NO_EPOCH;
        }
    }
}
