package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;

/** How many of a group's latest deliveries have come back, for a retry or as dead letters. Immutable. */
@Wire.Default
public record Failures(long delivered, long failed) {
    /** Fewer deliveries prove little. */
    public static final int ENOUGH = 10;

    public static final Failures NONE = new Failures(0, 0);

    /** Nine in ten, because the newest deliveries have not had time to fail. */
    public boolean areNearlyAll() {
        return delivered >= ENOUGH && failed * 10 >= delivered * 9;
    }
}
