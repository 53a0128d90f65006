package io.apogeemq.e2e.replication;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;

/** A real machine whose clock shows another date. */
final class ShiftedMachine extends ForwardingMachine implements Clock {
    private final long shiftMillis;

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
        return super.clock().millis() + shiftMillis;
    }

    @Override
    public long nanoTime() {
        return super.clock().nanoTime();
    }
}
