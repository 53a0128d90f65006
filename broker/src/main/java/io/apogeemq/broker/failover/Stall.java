package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;

/** Notices work that makes no progress, as on a disk that hangs. Threads: confined to one. */
public final class Stall {

    /** It takes several looks to see a long stall, so a pause of the whole process is none. */
    private static final long MAX_STEP_NANOS = Duration.ofMillis(1200).toNanos();

    private final Clock clock;
    private boolean wasPending;
    private long progress;
    private long lookedNanos;
    private long stalledNanos;

    public Stall(Clock clock) {

        this.clock = clock;
    }

    /** For how long work has been pending, with the same progress, in all calls. */
    public Duration lasts(boolean isPending, long progressNow) {
        long now = clock.nanoTime();
        if (!isPending || !wasPending || progressNow != progress) {
            stalledNanos = 0;
        } else {
            stalledNanos += Math.min(now - lookedNanos, MAX_STEP_NANOS);
        }
        lookedNanos = now;
        wasPending = isPending;
        progress = progressNow;
        return Duration.ofNanos(stalledNanos);
    }
}
