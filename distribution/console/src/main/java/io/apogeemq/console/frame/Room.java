package io.apogeemq.console.frame;

import io.apogeemq.common.budget.Charge;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.http.HttpError;
import io.apogeemq.http.Request;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The memory for work that takes much of it for a moment: parsing a large body, or reading messages. What
 * it will take is not known beforehand, so it reserves the most, and waits for that instead of being
 * refused. No work waits for its peer while it has room.
 *
 * <p>Threads: safe for any thread that may block.
 */
public final class Room {
    /** An answer of a broker with 8 MiB, its decoded messages, and one body that is decompressed. */
    static final long MESSAGES_BYTES = 22 << 20;

    private static final int MAX_WAIT_SECONDS = 30;

    private final MemoryBudget budget;
    private final int allKib;
    private final Semaphore freeKib;

    public Room(MemoryBudget budget) {
        this.budget = budget;
        // The rest is for a broker in the same process.
        this.allKib = (int) (budget.limit(Holding.PARSING) * 3 / 4 >> 10);
        this.freeKib = new Semaphore(allKib, true);
    }

    public MemoryBudget budget() {
        return budget;
    }

    /** Work that needs more than there is runs alone. */
    <T> T with(long bytes, Request request, Supplier<T> work) {
        if (bytes == 0) {
            return work.get();
        }
        int kib = (int) Math.min(allKib, bytes >> 10);
        try {
            if (!freeKib.tryAcquire(kib, MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
                throw new HttpError(503, "too many large requests at once; try again");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new HttpError(503, "the console is stopping");
        }
        Charge charge = request.allowance().account().chargeAnyway(Holding.PARSING, kib * 1024L);
        try {
            return work.get();
        } finally {
            charge.release();
            freeKib.release(kib);
        }
    }
}
