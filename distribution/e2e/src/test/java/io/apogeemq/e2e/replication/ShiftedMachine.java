package io.apogeemq.e2e.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A real machine whose clock shows another date. */
final class ShiftedMachine extends ForwardingMachine implements Clock {
    private final long shiftMillis;
    private final AtomicLong skippedMillis = new AtomicLong();

    ShiftedMachine(Machine real, long shiftMillis) {
        super(real);
        this.shiftMillis = shiftMillis;
    }

    @Override
    public Clock clock() {
        return this;
    }

    @Override
    public long millis() {
        return super.clock().millis() + shiftMillis + skippedMillis.get();
    }

    @Override
    public long nanoTime() {
        return super.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(skippedMillis.get());
    }

    void skip(Duration time) {
        skippedMillis.addAndGet(time.toMillis());
    }
}
