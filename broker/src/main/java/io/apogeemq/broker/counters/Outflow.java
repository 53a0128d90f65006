package io.apogeemq.broker.counters;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * What one group has got from one topic, and what it could not process.
 *
 * <p>Threads: any.
 */
public final class Outflow {
    final Tally traffic;
    private final AtomicLong deadLetters = new AtomicLong();
    private volatile Tally sentBack; // null until the first; set under this monitor
    private volatile Leases leases; // the same

    /** How leases have ended, since the first one expired. */
    record Leases(Tally expired, Tally acknowledged) {}

    Outflow(Tally traffic) {
        this.traffic = traffic;
    }

    synchronized Tally sentBack(Supplier<Tally> ifFirst) {
        if (sentBack == null) {
            sentBack = ifFirst.get();
        }
        return sentBack;
    }

    Traffic sentBackOrNull() {
        return sentBack;
    }

    synchronized Leases leases(Supplier<Tally> ifFirst) {
        if (leases == null) {
            leases = new Leases(ifFirst.get(), ifFirst.get());
        }
        return leases;
    }

    Leases leasesOrNull() {
        return leases;
    }

    void gaveUp() {
        deadLetters.incrementAndGet();
    }

    public long messages() {
        return traffic.sum(History.MESSAGES);
    }

    public long bytes() {
        return traffic.sum(History.BYTES);
    }

    public long deadLetters() {
        return deadLetters.get();
    }
}
