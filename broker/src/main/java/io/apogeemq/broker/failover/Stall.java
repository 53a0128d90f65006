package io.apogeemq.broker.failover;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;

/** Notices work that makes no progress, as on a disk that hangs. Threads: confined to one. */
public final class Stall {

    private final Clock clock;
    private boolean wasPending;
    private long progress;
    private long sinceNanos;

    public Stall(Clock clock) {

        this.clock = clock;
    }

    /** For how long work has been pending, with the same progress, in all calls. */
    public Duration lasts(boolean isPending, long progressNow) {
        long now = clock.nanoTime();
        if (!isPending || !wasPending || progressNow != progress) {
            sinceNanos = now;
        }
        wasPending = isPending;
        progress = progressNow;
        return Duration.ofNanos(now - sinceNanos);
    }
}
