package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The waits of a broker that stops: first for another master, and then for its clients' new routes.
 *
 * <p>Threads: the stopping thread waits, and {@code heartbeat} tells what has happened.
 */
final class PlannedStop {
    private static final Logger log = LoggerFactory.getLogger(PlannedStop.class);
    private static final Duration HAND_OVER_TIMEOUT = Duration.ofSeconds(4);

    /** A stopping broker that has no master for so long takes it that the whole cluster stops. */
    private static final Duration ALONE_AFTER = Duration.ofSeconds(3);

    private static final Duration STEP = Duration.ofMillis(100);

    private final String brokerName;
    private final RoleKeeper.Broker broker;
    private final Clock clock;
    private volatile Optional<CompletableFuture<Void>> handOver = Optional.empty();
    private volatile long inRoutesUntilNanos;
    private volatile Deadline alone;

    PlannedStop(String brokerName, RoleKeeper.Broker broker, Clock clock) {
        this.brokerName = brokerName;
        this.broker = broker;
        this.clock = clock;
        this.inRoutesUntilNanos = clock.nanoTime();
    }

    /** Begins the stop, and waits for {@link #endHandOver}. */
    void begin(Runnable onBegun) {
        var ended = new CompletableFuture<Void>();
        handOver = Optional.of(ended);
        onBegun.run();
        clock.awaitEnd(ended, HAND_OVER_TIMEOUT);
    }

    void cancel() {
        handOver = Optional.empty();
    }

    boolean hasBegun() {
        return handOver.isPresent();
    }

    /** Another member leads, or none can. */
    void endHandOver() {
        handOver.ifPresent(it -> it.complete(null));
    }

    /** For so long, a client may take this broker for the master. */
    void staysInRoutesFor(Duration time) {
        inRoutesUntilNanos = clock.nanoTime() + time.toNanos();
    }

    /** The replica set has a living master. */
    void noteMaster() {
        alone = Deadline.after(ALONE_AFTER, clock);
    }

    boolean isNeededByClients() {
        return nanosInRoutes() > 0 && broker.hasClients();
    }

    void stay(CompletableFuture<?> hurry) {
        if (isNeededByClients()) {
            log.info(
                    "staying until clients have their new routes; another signal ends that broker={} seconds={}",
                    brokerName,
                    Duration.ofNanos(nanosInRoutes()).toSeconds());
        }
        if (nanosInRoutes() > 0) { // until the relays of the others know the new master
            clock.awaitEnd(new CompletableFuture<>(), FailoverConfig.HEARTBEAT);
        }
        noteMaster();
        while (isNeededByClients() && !hurry.isDone() && !alone.hasPassed()) {
            clock.awaitEnd(new CompletableFuture<>(), STEP);
            if (!broker.lacksMaster()) {
                noteMaster();
            }
        }
    }

    private long nanosInRoutes() {
        return inRoutesUntilNanos - clock.nanoTime();
    }
}
