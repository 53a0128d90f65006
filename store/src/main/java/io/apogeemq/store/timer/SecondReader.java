package io.apogeemq.store.timer;

import java.io.IOException;

/**
 * Reads the timers of one second in small steps, so that deliveries go on in between.
 *
 * <p>Threads: {@link #step} on the thread of the {@link TimerStore}; after the last one, {@link
 * #sorted} on any.
 */
public final class SecondReader {
    private static final int UNITS_PER_STEP = 1000;

    private final TimerLog log;
    private final TimerWheel wheel;
    private final DueTimers timers = new DueTimers();
    private final TimerUnit unit = new TimerUnit();
    private int count;
    private int left;
    private long position;

    SecondReader(TimerLog log, TimerWheel wheel, long second) {
        this.log = log;
        this.wheel = wheel;
        this.count = wheel.count(second);
        this.left = count;
        this.position = wheel.last(second);
        timers.begin(second);
        timers.reserve(count);
    }

    /** Returns whether all are read. */
    public boolean step() throws IOException {
        if (wheel.count(timers.second()) == 0) {
            count = 0; // delivered meanwhile
            return true;
        }
        log.write();
        for (int i = 0; i < UNITS_PER_STEP && left > 0; i++) {
            if (!log.read(position, unit) || unit.dueSecond() != timers.second()) {
                throw new IOException("timer log can't be read at position " + position);
            }
            timers.set(--left, unit);
            position = unit.previous();
        }
        return left == 0;
    }

    /** What was read; in the current second also delivered ones. */
    public DueTimers sorted() {
        timers.loaded(count);
        return timers;
    }
}
