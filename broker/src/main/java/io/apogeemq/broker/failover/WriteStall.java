package io.apogeemq.broker.failover;

import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.store.LogOffsets;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * Measures for how long sends have waited for the disk without any progress. A flush that nobody waits for does not count.
 *
 * <p>Threads: confined to {@code heartbeat}.
 */
public final class WriteStall {

    private final Machine machine;
    private final Stall writing;
    private final Stall flushing;

    private Duration ofFlush = Duration.ZERO;

    public WriteStall(Machine machine) {
        this.machine = machine;
        this.writing = new Stall(machine.clock());
        this.flushing = new Stall(machine.clock());
    }

    /** @param isFlushAwaited whether sends wait for it. A flush that has kept them waiting counts until it moves */
    public Duration measure(MessageStore store, boolean isFlushAwaited) {
        LogOffsets at = store.offsets();
        Duration ofWrite = writing.lasts(store.replicaLog().appendedOffset() > at.max(), at.max());
        boolean flushCounts = at.flushed() < at.max() && (isFlushAwaited || !ofFlush.isZero());
        ofFlush = flushing.lasts(flushCounts, store.flushBacklog().forcedOffset());
        return Collections.max(List.of(ofWrite, ofFlush, Duration.ofNanos(machine.ioStallNanos())));
    }
}
