package io.apogeemq.common.budget;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory that the peers of a process can make it keep. Each {@link Holding} has a limit, and those that stay on
 * the heap get half of it together. Users and connections get a share of both, see {@link Limit}. A peer
 * without a proven user counts as its address.
 *
 * <p>Threads: safe for any thread. The monitor guards the table of users, and is held for one lookup.
 */
public final class MemoryBudget {
    private static final Logger log = LoggerFactory.getLogger(MemoryBudget.class);
    private static final int MAX_COUNTED_REFUSALS = 1000;

    private final AtomicLongArray limits = new AtomicLongArray(Holding.values().length);
    private final Account all = new Account(this, null, "all");
    private final Account own = new Account(this, all, "the server");

    /** An account lives as long as a connection or a charge refers to it. It holds its own key. */
    private final Map<String, WeakReference<Account>> users = new WeakHashMap<>();

    private final Map<Refusal, Long> refusals = new ConcurrentHashMap<>();
    private final LogThrottle[] warnings = new LogThrottle[Holding.values().length];
    private final List<Consumer<Refusal>> listeners = new CopyOnWriteArrayList<>();
    private volatile long poolBytes; // written under the monitor

    public MemoryBudget(long heapBytes, long directBytes) {
        poolBytes = heapBytes / 2;
        for (Holding holding : Holding.values()) {
            limits.set(holding.ordinal(), holding.limit(heapBytes, directBytes));
            warnings[holding.ordinal()] = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);
        }
    }

    /** The limit for the whole server. */
    public long limit(Holding holding) {
        return limits.get(holding.ordinal());
    }

    /** For a limit that depends on a setting. */
    public synchronized void setLimit(Holding holding, long bytes) {
        limits.set(holding.ordinal(), bytes);
        if (holding.isPooled()) {
            poolBytes = Math.max(poolBytes, bytes);
        }
    }

    /** The limit of all pooled kinds together. */
    public long poolBytes() {
        return poolBytes;
    }

    /** The part of a kind that is outside the pool, so that idle clients can't take all room for work. */
    long unpooledBytes(Holding holding) {
        return holding.use() == Holding.Use.WORK ? limit(holding) / 8 : 0;
    }

    /** Only for a name that the peer has proven. */
    public Account ofUser(String name) {
        return account("user '" + name + "'");
    }

    public Account ofAddress(InetAddress address) {
        return account("address " + address.getHostAddress());
    }

    /** Pays for what no peer does, such as the tables that were loaded at the start. */
    public Account own() {
        return own;
    }

    /** The sum of all accounts; only for reading. */
    public Account all() {
        return all;
    }

    private synchronized Account account(String owner) {
        WeakReference<Account> known = users.get(owner);
        Account account = known == null ? null : known.get();
        if (account == null) {
            account = new Account(this, all, owner);
            users.remove(owner); // a put would keep the old key
            users.put(owner, new WeakReference<>(account));
        }
        return account;
    }

    /** The accounts of users and addresses. */
    public synchronized List<Account> users() {
        return users.values().stream().map(WeakReference::get).filter(Objects::nonNull).toList();
    }

    /** How often each limit was met. Beyond a thousand rows, the owner is {@code others}. */
    public Map<Refusal, Long> refusals() {
        return Map.copyOf(refusals);
    }

    /** The listener is called on the thread that meets a limit, and must not block. */
    public void onRefusal(Consumer<Refusal> listener) {
        listeners.add(listener);
    }

    Refusal refused(Refusal refusal) {
        listeners.forEach(it -> it.accept(refusal));
        refusals.merge(
                refusals.size() < MAX_COUNTED_REFUSALS || refusals.containsKey(refusal)
                        ? refusal
                        : new Refusal(
                                refusal.holding(), refusal.limit(), refusal.isOfPool(), "others"),
                1L,
                Long::sum);
        long suppressed = warnings[refusal.holding().ordinal()].pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.warn(
                    "memory limit met holding={} limit={} ofAllKinds={} owner={} bytesOfAll={} suppressed={}",
                    refusal.holding().label(),
                    refusal.limit(),
                    refusal.isOfPool(),
                    refusal.owner(),
                    all.bytes(refusal.holding()),
                    suppressed);
        }
        return refusal;
    }
}
