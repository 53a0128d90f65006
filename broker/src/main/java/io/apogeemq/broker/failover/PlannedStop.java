package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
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

    /** Controllers that run, but have decided nothing for so long, are stalled. */
    private static final Duration STALLED_AFTER = Duration.ofSeconds(1);

    /** However long they are stalled. */
    private static final Duration LONGEST_HAND_OVER = Duration.ofSeconds(20);

    /** A stopping broker that has no master for so long takes it that the whole cluster stops. */
    private static final Duration ALONE_AFTER = Duration.ofSeconds(3);

    private static final Duration STEP = Duration.ofMillis(100);

    private final String brokerName;
    private final RoleKeeper.Broker broker;
    private final BooleanSupplier areControllersDown;
    private final Clock clock;
    private volatile Optional<CompletableFuture<Void>> handOver = Optional.empty();
    private volatile long inRoutesUntilNanos;
    private volatile Deadline alone;
    private volatile boolean hadClients; // when the stop began
    private volatile long decidedNanos;
    private volatile Deadline recovery; // from the last stall

    PlannedStop(
            String brokerName,
            RoleKeeper.Broker broker,
            BooleanSupplier areControllersDown,
            Clock clock) {
        this.brokerName = brokerName;
        this.broker = broker;
        this.areControllersDown = areControllersDown;
        this.clock = clock;
        this.inRoutesUntilNanos = clock.nanoTime();
        this.decidedNanos = clock.nanoTime();
        this.recovery = Deadline.after(Duration.ZERO, clock);
    }

    /** Begins the stop, and waits for {@link #endHandOver}. */
    void begin(Runnable onBegun, CompletableFuture<?> hurry) {
        var ended = new CompletableFuture<Void>();
        hadClients = broker.hasClients();
        handOver = Optional.of(ended);
        onBegun.run();
        Deadline usual = Deadline.after(HAND_OVER_TIMEOUT, clock);
        Deadline latest = Deadline.after(LONGEST_HAND_OVER, clock);
        while (!ended.isDone()
                && (!usual.hasPassed() || (isRecovering() && !hurry.isDone()))
                && !latest.hasPassed()) {
            clock.awaitEnd(ended, STEP);
            allowForAStall();
        }
    }

    /** The leader of the controllers has answered, even if it has refused. */
    void noteDecision() {
        decidedNanos = clock.nanoTime();
    }

    /** A stall is no sign that the cluster stops, so a broker with clients begins its waits anew. */
    private void allowForAStall() {
        if (clock.nanoTime() - decidedNanos > STALLED_AFTER.toNanos()
                && !areControllersDown.getAsBoolean()
                && hadClients) {
            recovery = Deadline.after(HAND_OVER_TIMEOUT, clock);
            noteMaster();
        }
    }

    /** Whether slaves and clients that a stall has cut off may yet come back. */
    boolean isRecovering() {
        return !recovery.hasPassed();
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
        return nanosInRoutes() > 0 && (broker.hasClients() || isRecovering());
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
            allowForAStall();
            if (!broker.lacksMaster()) {
                noteMaster();
            }
        }
    }

    private long nanosInRoutes() {
        return inRoutesUntilNanos - clock.nanoTime();
    }
}
