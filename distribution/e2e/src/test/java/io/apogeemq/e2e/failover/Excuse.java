package io.apogeemq.e2e.failover;

import java.util.Set;

/** The time of a fault that a test has caused, and the harms that it explains. Safe for any thread. */
public final class Excuse {
    /** What a fault may do to an application without breaking a promise. */
    public enum Harm {
        /** A send has failed, or a message has come twice. */
        NOTICED,
        /** A one-way message has vanished. */
        VANISHED,
        /** A key has changed its queue, which it may if a replica set has left the routes. */
        MOVED
    }

    private final Set<Harm> harms;
    private final long fromMillis;
    private volatile long toMillis = Long.MAX_VALUE;

    Excuse(long fromMillis, Harm... harms) {
        this.fromMillis = fromMillis;
        this.harms = Set.of(harms);
    }

    public void end() {
        endAt(System.currentTimeMillis());
    }

    public void endAt(long millis) {
        toMillis = millis;
    }

    /** Whether the fault has met what went on in this time. */
    boolean explains(Harm harm, long from, long to) {
        return harms.contains(harm) && from <= toMillis && to >= fromMillis;
    }
}
