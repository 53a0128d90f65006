package io.apogeemq.common.budget;

import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/**
 * What one connection, one user or the whole server holds of a {@link MemoryBudget}. What a connection
 * holds counts for its user, too. A limit stops newcomers: who only goes on with its work gets a reserve.
 *
 * <p>Threads: safe for any thread. A limit may be passed by one request for each thread.
 *
 * <p>Hot path: three atomic additions; no lock, and no allocation unless it refuses.
 */
public final class Account {
    private static final Holding[] HOLDINGS = Holding.values();

    private static final Holding[] POOLED =
            Stream.of(HOLDINGS).filter(Holding::isPooled).toArray(Holding[]::new);

    /** Each limit has a reserve of this fraction on top. */
    private static final int RESERVE_DIVISOR = 16;

    /** Enough for the usual requests of a client or an administrator. */
    private static final int LITTLE_BYTES = 64 * 1024;

    /** Counts and refuses nothing. */
    public static final Account UNLIMITED = new Account(null, null, "");

    private final MemoryBudget budget; // null: unlimited
    private final Account parent; // null: this is the server's
    private final String owner;
    private final AtomicLongArray bytes = new AtomicLongArray(HOLDINGS.length);
    private final AtomicLongArray peaks = new AtomicLongArray(HOLDINGS.length);
    private volatile boolean endsTransactions;

    Account(MemoryBudget budget, Account parent, String owner) {
        this.budget = budget;
        this.parent = parent;
        this.owner = owner;
    }

    /** The account of one more connection of this user. */
    public Account newConnection() {
        return budget == null ? this : new Account(budget, user(), owner);
    }

    /** The account of this connection's user. Keep that one for what outlasts the connection. */
    public Account user() {
        return isOfConnection() ? parent : this;
    }

    /** Like {@code user 'orders'} or {@code address 192.0.2.7}. */
    public String owner() {
        return owner;
    }

    public long bytes(Holding holding) {
        return bytes.get(holding.ordinal());
    }

    /** Whether nobody on the whole server holds any of this kind. */
    public boolean isUnused(Holding holding) {
        return budget == null || budget.all().bytes(holding) == 0;
    }

    /** The price at which so many things fill the server's limit. With it, no user gets all of a fixed number of places. */
    public long priceOfOneIn(int places, Holding holding) {
        return budget == null ? 0 : budget.limit(holding) / places;
    }

    /**
     * Takes memory, to be released through the result.
     *
     * @throws MqException (busy) if there is no room
     */
    public Charge charge(Holding holding, long more) {
        requireRoom(holding, more);
        return chargeAnyway(holding, more);
    }

    /** The same for what is kept already, whatever the limits. */
    public Charge chargeAnyway(Holding holding, long more) {
        Account payer = payer(holding);
        payer.add(holding, more);
        return new Charge(payer, holding, more);
    }

    /** Takes memory, to be {@link #giveBack given back}; false if there is no room. */
    public boolean tryTake(Holding holding, long more) {
        boolean hasRoom = hasRoom(holding, more);
        if (hasRoom) {
            add(holding, more);
        }
        return hasRoom;
    }

    /** Takes memory whatever the limits. */
    public void add(Holding holding, long more) {
        if (budget != null) {
            for (Account it = payer(holding); it != null; it = it.parent) {
                long held = it.bytes.addAndGet(holding.ordinal(), more);
                if (held > it.peaks.get(holding.ordinal())) {
                    it.peaks.lazySet(holding.ordinal(), held);
                }
            }
        }
    }

    public void giveBack(Holding holding, long fewer) {
        add(holding, -fewer);
    }

    /** Lets this connection go on from the reserve when other producers of its user leave their transactions open. */
    public void noteEndedTransaction() {
        if (!endsTransactions) {
            endsTransactions = true;
        }
    }

    /** Takes nothing. A refusal is counted and logged. */
    public boolean hasRoom(Holding holding, long more) {
        return refusalOrNull(holding, more) == null;
    }

    /** The same for one who can wait, so it is no refusal if not. It leaves the reserve alone. */
    public boolean fits(Holding holding, long more) {
        return budget == null || payer(holding).passedOrNull(holding, more, false) == null;
    }

    /** The same with the reserve, for a caller who knows that it asks for running work. */
    public boolean fitsWithReserve(Holding holding, long more) {
        return budget == null || payer(holding).passedOrNull(holding, more, true) == null;
    }

    /** Whether the user could hold twice as much of this kind. It is no refusal if not. */
    public boolean couldDouble(Holding holding) {
        if (budget == null) {
            return true;
        }
        long held = user().bytes(holding);
        long free = budget.limit(holding) - budget.all().bytes(holding);
        return Limit.passedOrNull(free - held, 2 * held, 0) == null;
    }

    /** @throws MqException (busy) if there is no room */
    public void requireRoom(Holding holding, long more) {
        Refusal refusal = refusalOrNull(holding, more);
        if (refusal != null) {
            throw new MqException(ErrorCategory.BUSY, refusal.text());
        }
    }

    /** The limit that so much more would pass, or null if there is room. A refusal is counted and logged. */
    public Refusal refusalOrNull(Holding holding, long more) {
        if (budget == null) {
            return null;
        }
        Account payer = payer(holding);
        Refusal refusal = payer.passedOrNull(holding, more, false);
        boolean hasRoom =
                refusal == null
                        || payer.mayGoOn(holding, more)
                        || (holding == Holding.TRANSACTIONS
                                && endsTransactions
                                && fitsWithReserve(holding, more));
        return hasRoom ? null : budget.refused(refusal);
    }

    private Refusal passedOrNull(Holding holding, long more, boolean withReserve) {
        if (holding.admitsOneOfAnySize() && isUnused(holding)) {
            return null;
        }
        long limit = budget.limit(holding);
        Limit passed = passedInKindOrNull(withReserve ? plusReserve(limit) : limit, holding, more);
        boolean isOfPool =
                passed == null
                        && holding.isPooled()
                        && passedInKindOrNull(budget.unpooledBytes(holding), holding, more) != null;
        if (isOfPool) {
            long pool = budget.poolBytes();
            passed = passedInPoolOrNull(withReserve ? plusReserve(pool) : pool, more);
        }
        return passed == null ? null : new Refusal(holding, passed, isOfPool, owner);
    }

    private Limit passedInKindOrNull(long limit, Holding holding, long more) {
        return Limit.passedOrNull(
                limit - budget.all().bytes(holding) - more,
                user().bytes(holding) + more,
                isOfConnection() ? bytes(holding) + more : 0);
    }

    /** Nobody holds more than all together, so one sum is usually enough. */
    private Limit passedInPoolOrNull(long pool, long more) {
        long ofAll = budget.all().pooledBytes() + more;
        long free = pool - ofAll;
        if (Limit.passedOrNull(free, ofAll, ofAll) == null) {
            return null;
        }
        return Limit.passedOrNull(
                free, user().pooledBytes() + more, isOfConnection() ? pooledBytes() + more : 0);
    }

    private boolean mayGoOn(Holding holding, long more) {
        boolean isUsual =
                switch (holding.use()) {
                    case GROWTH -> false;
                    case STANDING -> hasHeld(holding, more);
                    case WORK -> hasHeld(holding, more) || bytes(holding) + more <= LITTLE_BYTES;
                };
        return isUsual
                && (passedOrNull(holding, more, true) == null
                        || user().keepsItsShare(holding, more));
    }

    private boolean hasHeld(Holding holding, long more) {
        return bytes(holding) + more <= peaks.get(holding.ordinal());
    }

    /** A share shrinks when other users come. That must not take from a user what it has been working with. */
    private boolean keepsItsShare(Holding holding, long more) {
        Account all = budget.all();
        return holding.isPooled()
                && hasHeld(holding, more)
                && isWithinFirstShare(
                        budget.limit(holding), bytes(holding) + more, all.bytes(holding) + more)
                && isWithinFirstShare(
                        budget.poolBytes(), pooledBytes() + more, all.pooledBytes() + more);
    }

    /** The share of a user who is alone. Half of the reserve stays for the others. */
    private static boolean isWithinFirstShare(long limit, long ofUser, long ofAll) {
        return Limit.passedOrNull(plusReserve(limit) - ofUser, ofUser, 0) == null
                && ofAll <= limit + limit / RESERVE_DIVISOR / 2;
    }

    private static long plusReserve(long limit) {
        return limit + limit / RESERVE_DIVISOR;
    }

    private long pooledBytes() {
        long sum = 0;
        for (Holding holding : POOLED) {
            sum += Math.max(0, bytes(holding) - budget.unpooledBytes(holding));
        }
        return sum;
    }

    private Account payer(Holding holding) {
        return holding.memory() == Holding.Memory.LASTING ? user() : this;
    }

    private boolean isOfConnection() {
        return parent != null && parent.parent != null;
    }
}
