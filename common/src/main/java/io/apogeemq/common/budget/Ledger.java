package io.apogeemq.common.budget;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Who pays for the rows of a stored table. Rows come and go in many ways, such as a replay or a restore,
 * so the table is not watched: its owner calls {@link #settle} now and then. Payers are not stored. After
 * a restart the server pays for all rows.
 *
 * <p>Threads: safe for any thread; one settles.
 */
public final class Ledger<K> {
    /** @param bytes of the row; more than is charged if its payer had no room */
    private record Entry(long bytes, Charge charge) {}

    private final Holding holding;
    private final Map<K, Entry> charges = new ConcurrentHashMap<>();
    private Charge rest; // null: not settled yet

    public Ledger(Holding holding) {
        this.holding = holding;
    }

    /** The size at which a row was charged last. Hot. */
    public long paid(K row) {
        Entry known = charges.get(row);
        return known == null ? 0 : known.bytes();
    }

    /**
     * Makes an account the payer of a row that is about to be added, or to grow to this size.
     *
     * @param mayRefuse false if the row exists already, or must be added in any case. What the payer has
     *     no room for is then left to {@link #settle}.
     * @throws io.apogeemq.common.error.MqException (busy) if there is no room
     */
    public void charge(K row, Account payer, long bytes, boolean mayRefuse) {
        long more = bytes - paid(row);
        if (more <= 0) {
            return;
        }
        if (mayRefuse) {
            payer.requireRoom(holding, more);
        }
        boolean isPaid = mayRefuse || payer.hasRoom(holding, more);
        charges.compute(
                row,
                (any, known) -> {
                    Entry before =
                            known == null ? new Entry(0, new Charge(payer, holding, 0)) : known;
                    if (!isPaid || bytes <= before.bytes) {
                        return new Entry(Math.max(bytes, before.bytes), before.charge);
                    }
                    before.charge.release();
                    long sum = before.charge.bytes() + bytes - before.bytes;
                    return new Entry(bytes, payer.chargeAnyway(holding, sum));
                });
    }

    /** Releases what was paid for rows that are gone. */
    public void forget(Predicate<K> isGone) {
        charges.forEach(
                (row, entry) -> {
                    if (isGone.test(row) && charges.remove(row, entry)) {
                        entry.charge.release();
                    }
                });
    }

    /**
     * Charges the server for what the rows take beyond what peers pay. Tables may outgrow their limit, since
     * administrators have none. That must not take the room of other kinds, so the excess is not counted.
     */
    public synchronized void settle(MemoryBudget budget, long bytesOfAllRows) {
        if (rest != null) {
            rest.release();
        }
        long paid = charges.values().stream().mapToLong(it -> it.charge.bytes()).sum();
        long room = budget.limit(holding) - budget.all().bytes(holding);
        rest =
                budget.own()
                        .chargeAnyway(holding, Math.max(0, Math.min(bytesOfAllRows - paid, room)));
    }

    /** Releases everything. */
    public synchronized void close() {
        forget(any -> true);
        if (rest != null) {
            rest.release();
            rest = null;
        }
    }
}
