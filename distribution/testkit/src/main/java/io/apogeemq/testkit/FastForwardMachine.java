package io.apogeemq.testkit;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A real machine whose time of day can be set forward. Its monotonic time stays real: heartbeats,
 * locks and timeouts are measured by that.
 *
 * <p>Threads: safe for any thread.
 */
final class FastForwardMachine extends ForwardingMachine implements Clock {
    private static final Duration MAX_LEAD = Duration.ofDays(3653);

    private final List<Loop> loops = new CopyOnWriteArrayList<>();
    private volatile long leadMillis; // written under this

    FastForwardMachine(Machine real) {
        super(real);
    }

    /** Sets the clock forward, and wakes the loops, which may sleep until a time that has now come. */
    synchronized void advance(Duration time) {
        if (time.isNegative() || time.compareTo(MAX_LEAD.minusMillis(leadMillis)) > 0) {
            throw new IllegalArgumentException(
                    "the clock can't be advanced by '"
                            + time
                            + "': it only goes forward, by ten years in all");
        }
        leadMillis = leadMillis + time.toMillis();
        loops.forEach(Loop::wake);
    }

    @Override
    public Clock clock() {
        return this;
    }

    @Override
    public long millis() {
        return super.clock().millis() + leadMillis;
    }

    @Override
    public long nanoTime() {
        return super.clock().nanoTime();
    }

    @Override
    public boolean isAlwaysRight() {
        return true;
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        Loop loop = super.loop(name, turn, onFailure);
        loops.add(loop);
        return loop;
    }
}
