package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;

/**
 * Notices a master that the controllers have elected because they forgot that it had left the in-sync set. It may lack
 * messages whose confirmation no slave has heard of yet.
 *
 * <p>Threads: {@code heartbeat} notes; any asks.
 */
final class ForgottenDecisions {
    /** A dispute has begun by then. If it decides nothing, the master needs its slaves. */
    private static final Duration DOUBT_TIME = Duration.ofSeconds(5);

    private record Doubt(int epoch, Deadline end) {}

    private final Clock clock;
    private ControllerAnswer latest; // null before the first
    private volatile Doubt doubt; // null before the first

    ForgottenDecisions(Clock clock) {
        this.clock = clock;
    }

    /** A rightful master has joined the set and was then elected, which makes two changes of the set. */
    void note(ControllerAnswer now) {
        if (latest != null
                && (doubt == null || doubt.epoch != now.master().masterEpoch())
                && now.master().reason().isClean()
                && !latest.inSync().syncStateSet().contains(now.master().masterBrokerId())
                && now.inSync().syncStateSetEpoch() < latest.inSync().syncStateSetEpoch() + 2) {
            doubt = new Doubt(now.master().masterEpoch(), Deadline.after(DOUBT_TIME, clock));
        }
        // The rolled-back record may come first, with the old master.
        if (latest == null
                || now.master().masterEpoch() > latest.master().masterEpoch()
                || now.inSync().syncStateSetEpoch() > latest.inSync().syncStateSetEpoch()) {
            latest = now;
        }
    }

    boolean haveElected(Master master) {
        Doubt now = doubt;
        return now != null && now.epoch == master.epoch() && !now.end.hasPassed();
    }
}
