package io.apogeemq.http;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.budget.Refusal;
import java.net.InetAddress;

/**
 * The memory of one request and its answer. Its address pays, until its user is known.
 *
 * <p>Threads: guarded by itself. Errors: {@link HttpError} 503 if there is no room.
 */
public final class Allowance {
    /** Never refused, so that probes and ordinary pages work whatever others hold. */
    private static final int FREE_BYTES = 64 << 10;

    private final MemoryBudget budget;
    private Account account;
    private long heldBytes;

    Allowance(MemoryBudget budget, InetAddress peer) {
        this.budget = budget;
        this.account = budget.ofAddress(peer);
    }

    public synchronized Account account() {
        return account;
    }

    /** From now on this user pays, also for what is held already. */
    public synchronized void moveTo(String user) {
        long bytes = heldBytes;
        release();
        account = budget.ofUser(user);
        take(bytes);
    }

    /** Takes memory until the answer has been sent. */
    public synchronized void take(long bytes) {
        Refusal refusal =
                heldBytes + bytes > FREE_BYTES ? account.refusalOrNull(Holding.HTTP, bytes) : null;
        if (refusal != null) {
            throw new HttpError(503, refusal.text());
        }
        takeAnyway(bytes);
    }

    /** Fewer if negative. */
    synchronized void takeAnyway(long bytes) {
        account.add(Holding.HTTP, bytes);
        heldBytes += bytes;
    }

    synchronized void release() {
        takeAnyway(-heldBytes);
    }
}
