package io.apogeemq.broker.replication;

import io.apogeemq.broker.ack.Replicas;
import io.apogeemq.broker.failover.Leadership;
import io.apogeemq.broker.failover.Slaves;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.code.Reason;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.store.MessageStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of this master. Those that keep up are <em>in sync</em>; a synchronous master waits for
 * all of them before it acknowledges a message or shows it to consumers.
 *
 * <pre>
 * a replica joins when   it has everything that the master had a moment ago
 *           leaves when  that was longer ago than the maximum lag, or its connection is closed
 *      can lead when     it has joined, and has everything that the master had then
 * </pre>
 *
 * Senders wait for what a replica lacks when it joins. So one that was far behind joins only when its gap stops shrinking.
 *
 * <p>An elected master also waits for members that have left, until the controller agrees: one of them
 * might be elected. Below the minimum of copies it takes no messages anyway, so it does not ask: the
 * last ones to leave stay <em>eligible</em>, and nothing is confirmed without them.
 *
 * <p>An elected master keeps a {@linkplain SlowSlaves slow} replica out while it has enough others. That one goes on copying.
 *
 * <p>Threads: the reports of a replica come from one thread at a time, usually an io thread; {@code lock} guards who is a member, and the
 * limit that the store gets. The store confirms without the lock, because that completes responses.
 */
final class InSyncSet implements Replicas, Slaves {
    private static final Logger log = LoggerFactory.getLogger(InSyncSet.class);

    /** The id of RocketMQ's slaves, which don't tell it. */
    static final long UNKNOWN_ID = -1;

    private volatile ReplicationConfig config; // written by: admin
    private final IntSupplier minCopies;
    private final Leadership leadership;
    private final MessageStore store;
    private final Predicate<String> hasEnded;
    private final Clock clock;
    private final LastChange lastChange;
    private final ReentrantLock lock = new ReentrantLock();
    private final Map<Long, Lost> lost = new HashMap<>(); // by id; guarded by lock
    private final Set<Long> held = new HashSet<>(); // ids that might be elected; guarded by lock

    private final AtomicLong neededEnd = new AtomicLong(); // see mustConfirm
    private volatile Set<Long> eligible = Set.of(); // written by: heartbeat
    private volatile Deadline handOver; // null before the first; written by: heartbeat
    private final SlowSlaves slow; // guarded by lock
    private Set<Long> sick = Set.of(); // ids that the controller names; guarded by lock
    private long copiedEnd; // see copiedEnd(); guarded by lock
    private boolean wasOneEnough; // when copiedEnd was last noted; guarded by lock
    private boolean isClosed; // guarded by lock

    // written under lock
    private volatile List<Replica> replicas = List.of();
    private volatile int inSync;
    private volatile Set<Long> granted; // ids that the controller counts as in sync
    private volatile long sharedEnd; // all who are waited for have the log below

    /** A member that has not had everything since then: it may be disconnected, or catching up. */
    private record Lost(String address, long sinceNanos) {}

    /** One connected replica. */
    final class Replica implements SlowSlaves.Progress {
        private final long id;
        private final String address; // for clients; of RocketMQ's slaves that of the connection
        private volatile long end; // it has persisted everything below
        private volatile boolean isMember; // whether it may count as in sync
        private volatile boolean isInSync; // written under lock
        private volatile boolean isKeptOut; // written under lock
        private boolean canLead; // guarded by lock
        private long joinedAt; // end of the master's log then; guarded by lock
        private volatile long keptUpNanos; // when it last had all that the master had
        private volatile long heardNanos = clock.nanoTime();
        private long goal; // end of the master's log at an earlier report; confined to reports
        private long goalNanos; // the same
        private long gap; // to the goal when that was set; the same
        private boolean isClosingIn; // after it was far behind; the same

        private Replica(long id, String address, long end) {
            this.id = id;
            this.address = address;
            this.end = end;
            this.isMember = id != UNKNOWN_ID || !config.isSynchronous();
            this.goal = store.offsets().max();
            this.goalNanos = clock.nanoTime();
            this.gap = goal - end;
            this.keptUpNanos = goalNanos - config.maxLag().toNanos();
        }

        @Override
        public long heardNanos() {
            return heardNanos;
        }

        @Override
        public long end() {
            return end;
        }

        @Override
        public boolean isInSync() {
            return isInSync;
        }

        @Override
        public boolean isKeptOut() {
            return isKeptOut;
        }

        /** Whether this is known to be a slave of this broker name. */
        boolean isMember() {
            return isMember;
        }

        /** False if it has connected again. */
        boolean isCurrent() {
            return replicas.contains(this);
        }

        /** Lets the replica count from its next report on. */
        void admit() {
            isMember = true;
        }

        /** The replica has persisted the log up to an offset. Called by one thread at a time. */
        void reported(long persisted) {
            long now = clock.nanoTime();
            long written = store.offsets().max();
            end = Math.max(end, persisted);
            heardNanos = now;
            if (persisted >= goal) {
                keptUpNanos = persisted >= written ? now : goalNanos;
                long left = written - persisted;
                isClosingIn = (isClosingIn || gap > CopyPace.FAR_BYTES) && left > 0 && left < gap;
                gap = left;
                goal = written;
                goalNanos = now;
            }
            if (!isInSync && isMember && !isClosingIn && !isKeptOut && keepsUp(now, written)) {
                change(this, true, "it has caught up");
            }
            if (progress(this)) {
                leadership.onChange().run();
            }
            store.confirm();
        }

        private HaStatus.Replica status(long logEnd) {
            long bytes = Math.max(0, logEnd - end);
            long millis =
                    bytes == 0 ? 0 : Duration.ofNanos(clock.nanoTime() - keptUpNanos).toMillis();
            boolean counts = isInSync && (!leadership.isElected() || granted.contains(id));
            return new HaStatus.Replica(address, end, bytes, millis, counts, 0);
        }

        private boolean keepsUp(long now, long written) {
            return end >= written || now - keptUpNanos < config.maxLag().toNanos();
        }
    }

    /**
     * @param minCopies with fewer members in sync, messages are refused
     * @param hasEnded whether the process at an address has; may wait for the network
     */
    InSyncSet(
            ReplicationConfig config,
            IntSupplier minCopies,
            Leadership leadership,
            MessageStore store,
            Predicate<String> hasEnded,
            Clock clock) {
        this.config = config;
        this.minCopies = minCopies;
        this.leadership = leadership;
        this.store = store;
        this.hasEnded = hasEnded;
        this.clock = clock;
        this.slow = new SlowSlaves(clock);
        this.lastChange = new LastChange(clock, "became the master: " + leadership.reasonText());

        grant(leadership.others());
    }

    /** The other members can connect from now on, and have the shortest silence limit to do so. */
    void open() {
        update(() -> held.forEach(id -> lost.put(id, new Lost("", clock.nanoTime()))));
    }

    /**
     * Adds a connected replica. It takes the place of an older connection that is not yet closed.
     *
     * @param end its log ends there
     */
    Replica add(long id, String address, long end) {
        Replica added = new Replica(id, address, end);
        update(
                () -> {
                    List<Replica> all = new ArrayList<>(replicas);
                    all.removeIf(other -> other.id == id && id != UNKNOWN_ID);
                    all.add(added);
                    replicas = List.copyOf(all);
                    noteLost(added);
                    if (leadership.isElected()) {
                        slow.connected(id, added);
                    }
                });
        return added;
    }

    /** Removes a replica whose connection is closed. */
    void remove(Replica replica, String why) {
        if (replica.isCurrent()) {
            update(() -> noteLost(replica));
            drop(replica, why);
            update(() -> replicas = replicas.stream().filter(other -> other != replica).toList());
        }
    }

    private void noteLost(Replica replica) {
        if (held.contains(replica.id)) {
            lost.putIfAbsent(replica.id, new Lost(replica.address, replica.heardNanos));
        }
    }

    /** Drops the replicas that have not kept up; to be called often while one is behind. */
    void expire() {
        long now = clock.nanoTime();
        long written = store.offsets().max();
        for (Replica replica : replicas) {
            if (replica.isInSync && !replica.keepsUp(now, written)) {
                drop(replica, "it is " + (written - replica.end) + " bytes behind");
            }
        }
    }

    /** A slow replica takes the place at once, if sends would be refused until its next report. */
    private void drop(Replica replica, String why) {
        List<Replica> spares = replicas.stream().filter(it -> it.isKeptOut).toList();
        change(replica, false, why);
        for (Replica spare : spares) {
            if (spare != replica
                    && !spare.isKeptOut
                    && spare.keepsUp(clock.nanoTime(), store.offsets().max())) {
                change(spare, true, "the set needs it");
            }
        }
    }

    /** Notes who is late. To be called at {@link SlowSlaves#CHECK_INTERVAL} while the log grows. */
    void checkSpeed() {
        update(
                () ->
                        slow.check(
                                store.offsets().max(),
                                neededSlaves(),
                                config.maxLag(),
                                config.silence()));
        dropSlow();
    }

    private void dropSlow() {
        for (Replica replica : replicas) {
            if (replica.isKeptOut && replica.isInSync) {
                change(replica, false, "it is too slow, or its node is sick");
            }
        }
    }

    private int neededSlaves() {
        return Math.max(1, minCopies.getAsInt() - 1);
    }

    private boolean isSuspect(Replica replica) {
        return slow.isSlow(replica.id) || sick.contains(replica.id);
    }

    private void change(Replica replica, boolean isInSync, String why) {
        lock.lock();
        try {
            if (replica.isInSync == isInSync || isClosed) {
                return;
            }
            lastChange.note(
                    "slave " + replica.address + (isInSync ? " joined: " : " left: ") + why);
            replica.isInSync = isInSync;
            replica.canLead = false;
            countInSync();
            limitStore();
            // Read after the limit is set: nothing beyond is confirmed without this replica.
            replica.joinedAt = store.offsets().max();
        } finally {
            lock.unlock();
        }
        store.confirm();
        if (replica.id == Standbys.ID) {
            return; // nothing depends on it
        }
        if (isInSync) {
            log.info("slave is in sync slave={} why={} inSync={}", replica.address, why, inSync);
        } else if (handOver != null && !handOver.hasPassed()) {
            log.info("slave has left during a hand-over slave={} why={}", replica.address, why);
        } else {
            log.warn(
                    "slave is no longer in sync slave={} why={} inSync={}",
                    replica.address,
                    why,
                    inSync);
        }
        leadership.onChange().run();
    }

    /** Changes who is waited for. */
    private void update(Runnable change) {
        lock.lock();
        try {
            noteCopies(); // before a replica goes
            change.run();
            countInSync();
            limitStore();
        } finally {
            lock.unlock();
        }
        store.confirm();
    }

    /** Call with the lock. */
    private void noteCopies() {
        boolean isOneEnough = minCopies.getAsInt() == 1;
        if (isOneEnough || wasOneEnough) {
            copiedEnd = Math.max(copiedEnd, store.offsets().max());
        }
        wasOneEnough = isOneEnough;
        for (Replica replica : replicas) {
            copiedEnd = Math.max(copiedEnd, replica.end);
        }
    }

    /** This master has confirmed no send behind this offset, because no replica has had the log there. */
    long copiedEnd() {
        lock.lock();
        try {
            noteCopies();
            return copiedEnd;
        } finally {
            lock.unlock();
        }
    }

    /** Also decides who is kept out. Call with the lock. */
    private void countInSync() {
        inSync = (int) replicas.stream().filter(Replica::isInSync).count();
        long sound =
                replicas.stream()
                        .filter(it -> it.canLead && granted.contains(it.id) && !isSuspect(it))
                        .count();
        replicas.forEach(it -> it.isKeptOut = sound >= neededSlaves() && isSuspect(it));
    }

    /** Passes on that a replica has more of the log; returns whether it can lead from now on. Hot. */
    private boolean progress(Replica replica) {
        lock.lock();
        try {
            limitStore();
            boolean isNew =
                    !replica.canLead
                            && replica.isInSync
                            && replica.end >= replica.joinedAt
                            && replica.isCurrent();
            if (isNew) {
                replica.canLead = true;
                lost.remove(replica.id);
            }
            return isNew;
        } finally {
            lock.unlock();
        }
    }

    /** Tells the store which part of the log all members have. Call with the lock. */
    private void limitStore() {
        long lowest = Long.MAX_VALUE;
        int missing = held.size();
        for (Replica replica : replicas) {
            boolean isHeld = held.contains(replica.id);
            missing -= isHeld ? 1 : 0;
            if (isHeld || replica.isInSync) {
                lowest = Math.min(lowest, replica.end);
            }
        }
        sharedEnd = missing > 0 ? 0 : lowest;
        if (config.isSynchronous() && !isClosed) {
            store.limitConfirmed(sharedEnd);
        }
    }

    /** Confirms nothing more: replicas that leave now do so because the master ends. */
    void close() {
        update(() -> isClosed = true);
    }

    // ---- elected masters

    /** Those that can lead, and those that were lost just now, unless their process has ended. */
    @Override
    public Set<Long> propose() {
        Set<Long> wanted = new TreeSet<>();
        Map<Long, Lost> missing = new TreeMap<>();
        update(
                () -> {
                    replicas.stream().filter(it -> it.canLead).forEach(it -> wanted.add(it.id));
                    held.addAll(wanted);
                    missing.putAll(lost);
                });
        long now = clock.nanoTime();
        missing.forEach(
                (id, since) -> {
                    boolean isRecent =
                            now - since.sinceNanos() < ReplicationConfig.SILENCE.toNanos();
                    if (isRecent && !hasEnded.test(since.address())) {
                        wanted.add(id);
                    }
                });
        Set<Long> kept = new TreeSet<>(keepsEligible(wanted) ? granted : Set.of());
        kept.removeAll(wanted);
        eligible = kept;
        wanted.addAll(kept);
        return wanted;
    }

    /** Not at the price of pulls, locks or commits, which go on with any number of replicas. */
    private boolean keepsEligible(Set<Long> following) {
        return 1 + following.size() < minCopies.getAsInt()
                && !store.hasUnconfirmedTail()
                && neededEnd.get() <= store.confirmed().value();
    }

    @Override
    public Set<Long> eligible() {
        return eligible;
    }

    @Override
    public Set<Long> slow() {
        lock.lock();
        try {
            return slow.confirmed();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Set<Long> suspected() {
        lock.lock();
        try {
            return slow.suspected();
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void avoid(Set<Long> ids) {
        update(() -> sick = ids);
        dropSlow();
    }

    @Override
    public void expectLeaving(Duration within) {
        handOver = Deadline.after(within, clock);
    }

    @Override
    public void mustConfirm(long endOffset) {
        neededEnd.accumulateAndGet(endOffset, Math::max);
    }

    @Override
    public void grant(Set<Long> ids) {
        update(
                () -> {
                    granted = Set.copyOf(ids);
                    held.clear();
                    held.addAll(ids);
                    lost.keySet().retainAll(ids);
                });
    }

    /** The ids that might be elected. */
    Set<Long> held() {
        lock.lock();
        try {
            return Set.copyOf(held);
        } finally {
            lock.unlock();
        }
    }

    /** For how long a connected slave may say nothing. */
    Duration silence() {
        return config.silence();
    }

    List<Replica> replicas() {
        return replicas;
    }

    /** Number of replicas in sync. */
    int size() {
        return inSync;
    }

    // ---- acknowledgements

    @Override
    public boolean areAwaited() {
        // An elected master always waits until the message is in its log: a member that joins in
        // between would be elected without it.
        return config.isSynchronous() && (leadership.isElected() || hasMembers());
    }

    @Override
    public boolean hasSuccessors() {
        return config.isSynchronous() && leadership.isElected() && hasMembers();
    }

    boolean isElected() {
        return leadership.isElected();
    }

    private boolean hasMembers() {
        return leadership.isElected() ? !granted.isEmpty() : inSync > 0;
    }

    /** Members stop a master that was replaced, by not reporting. Without any only its lease does. */
    private boolean mayBeReplaced() {
        return !hasMembers() && !leadership.isCurrent().getAsBoolean();
    }

    @Override
    public boolean have(long endOffset) {
        if (!config.isSynchronous()) {
            return true;
        }
        int copies = 1;
        for (Replica replica : replicas) {
            copies += replica.isMember && replica.end >= endOffset ? 1 : 0;
        }
        if (copies < minCopies.getAsInt()) {
            return false;
        }
        if (leadership.isElected() || config.mayDegrade()) {
            return Math.max(sharedEnd, store.confirmed().value()) >= endOffset && !mayBeReplaced();
        }
        return copies >= Math.max(2, config.wantedCopies());
    }

    @Override
    public boolean mayDiscard(long endOffset) {
        return leadership.isElected()
                && (mayBeReplaced() || endOffset > Math.max(sharedEnd, store.confirmed().value()));
    }

    @Override
    public Optional<RequestRefused> shortage() {
        if (!config.isSynchronous()) {
            return Optional.empty();
        }
        if (mayBeReplaced()) {
            return Optional.of(
                    RequestRefused.unavailable(
                            "this master has no slave in sync and no contact to the controller:"
                                    + " another broker may be the master by now"));
        }
        int members = 1 + inSync;
        return members >= minCopies.getAsInt()
                ? Optional.empty()
                : Optional.of(
                        Reason.TOO_FEW_REPLICAS.refusal(
                                members
                                        + " of minInSyncReplicas '"
                                        + minCopies.getAsInt()
                                        + "', the master included; 'mqadmin haStatus' shows them. Start the others, or accept"
                                        + " fewer copies with minInSyncReplicas="
                                        + members));
    }

    // ---- operators

    HaStatus status() {
        long logEnd = store.offsets().max();
        List<HaStatus.Replica> all = replicas.stream().map(it -> it.status(logEnd)).toList();
        int counted = (int) all.stream().filter(HaStatus.Replica::isInSync).count();
        String state = state() + "; master because " + leadership.reasonText();
        return new HaStatus(
                true,
                logEnd,
                counted,
                all,
                HaStatus.Master.NONE,
                state,
                leadership.epoch(),
                lastChange.text());
    }

    private String state() {
        if (!config.isSynchronous()) {
            return "asynchronous: messages are acknowledged without waiting for slaves";
        }
        if (mayBeReplaced()) {
            return HaStatus.UNCONFIRMED;
        }
        if (shortage().isPresent()) {
            return "refusing messages: too few slaves are in sync"
                    + (eligible.isEmpty() ? "" : "; ids " + eligible + " can still be elected");
        }
        if (hasMembers()) {
            return "synchronous: messages are acknowledged when all slaves in sync have them";
        }
        return leadership.isElected()
                ? "alone: messages are acknowledged while the controller confirms this master"
                : config.mayDegrade()
                        ? "degraded: no slave is in sync, messages are acknowledged without one"
                        : "synchronous, but no slave is in sync: producers get SLAVE_NOT_AVAILABLE";
    }

    /** Takes settings that have changed at run time. */
    void change(ReplicationConfig changed) {
        update(() -> config = changed);
    }
}
