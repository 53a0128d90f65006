package io.apogeemq.broker.pull;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * A request that waits for a message, or is held.
 *
 * <pre>
 * WAITING ──arrival──▶ (leaves its list) ──io thread──────────▶ ENDED: read again
 *    ├──────deadline, on the io thread────────────────────────▶ ENDED: read again, answer anyway
 *    └──────connection closed, on the io thread───────────────▶ ENDED: answer to nobody
 * </pre>
 *
 * <p>Threads: the state is confined to the connection's io thread, so the first event wins without
 * a lock.
 */
final class ParkedPull {
    private final Waiter waiter;
    private final WaitList list;
    private final Charge charge;
    private boolean ended;
    private ScheduledFuture<?> deadline;

    ParkedPull(Waiter waiter, WaitList list, Charge charge) {
        this.charge = charge;
        this.waiter = waiter;
        this.list = list;
    }

    Waiter waiter() {
        return waiter;
    }

    WaitList list() {
        return list;
    }

    Connection connection() {
        return waiter.reply().connection();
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
        charge.release();
        if (deadline != null) {
            deadline.cancel(false);
        }
        return true;
    }
}
