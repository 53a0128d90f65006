package io.apogeemq.simulation;

import io.apogeemq.store.crash.SimulatedDisk;
import java.util.concurrent.CompletableFuture;

/** How long a node's disk takes for a write or a flush. A healthy one takes no time. */
final class DiskPace {
    private final Timeline time;
    private CompletableFuture<Void> mended = new CompletableFuture<>();
    private long nanos;
    private boolean cachesWrites;

    DiskPace(Timeline time) {
        this.time = time;
    }

    /** Makes the threads of a process wait for this disk. */
    void govern(SimulatedDisk disk, SimulatedProcess process) {
        disk.duringWrite(
                () -> {
                    if (nanos > 0 && !cachesWrites) {
                        process.waitFor(this);
                    }
                });
        disk.duringForce(
                () -> {
                    if (nanos > 0) {
                        process.waitFor(this);
                    }
                });
    }

    /** @param onlyFlushes whether the page cache still takes writes at once */
    void slowDown(long nanosEach, boolean onlyFlushes) {
        nanos = nanosEach;
        cachesWrites = onlyFlushes;
    }

    /** Also ends the operations that are under way. */
    void mend() {
        nanos = 0;
        mended.complete(null);
        mended = new CompletableFuture<>();
    }

    long nanos() {
        return nanos;
    }

    /** Completes when an operation that begins now has ended. */
    CompletableFuture<Void> operation() {
        return time.delay(nanos).runAfterEither(mended, () -> {});
    }
}
