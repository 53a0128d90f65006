package io.apogeemq.broker.stats;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * What one group has got from one topic, and what it could not process.
 *
 * <p>Threads: any.
 */
public final class Outflow {
    final Traffic traffic;
    private final AtomicLong deadLetters = new AtomicLong();
    private volatile Traffic sentBack; // null until the first; set under this monitor

    Outflow(Traffic traffic) {
        this.traffic = traffic;
    }

    synchronized Traffic sentBack(Supplier<Traffic> ifFirst) {
        if (sentBack == null) {
            sentBack = ifFirst.get();
        }
        return sentBack;
    }

    Traffic sentBackOrNull() {
        return sentBack;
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
