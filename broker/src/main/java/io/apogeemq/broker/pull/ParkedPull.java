package io.apogeemq.broker.pull;

import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A pull that waits for a message, or is held.
 *
 * <pre>
 * WAITING ──arrival──▶ (leaves its queue's list) ──io thread──▶ ENDED: read again
 *    ├──────deadline, on the io thread─────────────────────────▶ ENDED: read again, answer anyway
 *    └──────connection closed, on the io thread────────────────▶ ENDED: answer to nobody
 * </pre>
 *
 * <p>Threads: the state is confined to the connection's io thread, so the first event wins without
 * a lock.
 */
final class ParkedPull {
    private final Pull pull;
    private final WaitList list;
    private final LongPollTable.Continuation continuation;
    private final BooleanSupplier isOver;
    private boolean ended;
    private ScheduledFuture<?> deadline;

    ParkedPull(
            Pull pull,
            WaitList list,
            LongPollTable.Continuation continuation,
            BooleanSupplier isOver) {
        this.pull = pull;
        this.list = list;
        this.continuation = continuation;
        this.isOver = isOver;
    }

    Pull pull() {
        return pull;
    }

    WaitList list() {
        return list;
    }

    LongPollTable.Continuation continuation() {
        return continuation;
    }

    Connection connection() {
        return pull.reply().connection();
    }

    /** Whether the reason for its wait has gone. */
    boolean isOver() {
        return isOver.getAsBoolean();
    }

    /** Whether the pull may want this message. */
    boolean isWokenBy(long queueOffset, long tagsCode) {
        return queueOffset >= pull.read().queueOffset() && pull.read().filter().accepts(tagsCode);
    }

    /** Whether only the properties tell if the pull wants the message that wakes it. */
    boolean mayWaitOn() {
        return pull.read().filter().readsProperties();
    }

    void expireBy(ScheduledFuture<?> timer) {
        deadline = timer;
    }

    Duration timeLeft() {
        return Duration.ofNanos(Math.max(0, deadline.getDelay(TimeUnit.NANOSECONDS)));
    }

    /** Ends the wait; true for the first caller only. */
    boolean end() {
        if (ended) {
            return false;
        }
        ended = true;
        if (deadline != null) {
            deadline.cancel(false);
        }
        return true;
    }
}
