package io.apogeemq.store.read;

import io.apogeemq.common.concurrent.OffsetWatermark;
import io.apogeemq.store.commitlog.CommitLog;
import io.apogeemq.store.flush.FlushPolicy;

/**
 * How far the log is visible.
 *
 * <pre>
 * persisted   flushed if the store flushes first, else written
 * confirmed   persisted here, and below the bound that replication sets
 * </pre>
 *
 * The dispatch never passes the confirmed offset, so every message in a queue is stable: visible =
 * min(dispatched, confirmed) = dispatched. The exception is a tail that is only <em>assumed</em> to be
 * confirmed: the broker shows nothing while there is one.
 *
 * <p>Threads: safe for any thread.
 */
public final class Visibility {

    private final CommitLog commitLog;
    private final OffsetWatermark flushed;
    private final FlushPolicy policy;
    private final OffsetWatermark confirmed;
    private volatile long bound = Long.MAX_VALUE;
    private volatile long assumedBelow; // 0: nothing is assumed

    public Visibility(CommitLog commitLog, OffsetWatermark flushed, FlushPolicy policy) {
        this.commitLog = commitLog;
        this.flushed = flushed;
        this.policy = policy;
        this.confirmed = new OffsetWatermark("confirmed", commitLog.writtenOffset());
    }

    /** Records that end at or below this physical offset are stable on this broker. */
    public long persistedOffset() {
        return policy.flushesFirst() ? flushed.value() : commitLog.writtenOffset();
    }

    /** Records that end at or below this physical offset are stable. */
    public long confirmedOffset() {
        return confirmed.value();
    }

    /** The confirmed offset, to wait for. */
    public OffsetWatermark confirmed() {
        return confirmed;
    }

    /** Limits the confirmed offset from the next {@link #update} on; it still never goes back. */
    public void limit(long limit) {
        bound = limit;
        if (assumedBelow != 0 && limit >= assumedBelow) {
            assumedBelow = 0;
        }
    }

    /** Sets the limit to the end of the log, before replication has confirmed that much. */
    public void assumeConfirmed() {
        assumedBelow = commitLog.writtenOffset();
        bound = assumedBelow;
    }

    /** Whether replication has yet to confirm what was assumed. */
    public boolean isAssumed() {
        return assumedBelow != 0;
    }

    /** The persisted offset may have moved. Hot. */
    public void update() {
        confirmed.advance(Math.min(persistedOffset(), bound));
    }
}
