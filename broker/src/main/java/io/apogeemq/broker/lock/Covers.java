package io.apogeemq.broker.lock;

import io.apogeemq.broker.group.QueueLocks;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.lock.LockBatchRequestBody;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets a master grant locks from memory while its confirmations are slower than the second that clients wait.
 *
 * <p>It journals that an unknown client holds the queues of the group, and renews that. Once such a <em>cover</em> is
 * confirmed, every successor reserves these queues, whoever has them. When confirmations are quick again, or before a
 * hand-over, it journals the true holders. A cover is an ordinary grant, which earlier releases reserve for one lease.
 *
 * <p>Threads: guarded by its monitor, under which all grants are staged. Io threads take it, so the log is written without it.
 * Reviews run on a worker, because a hung disk must not hold up the scheduler.
 */
final class Covers {
    /** Tools show it as the holder after a failover. */
    static final String UNKNOWN_HOLDER = "(unknown: the last master was slow)";

    /** For so long after it was written, a cover allows grants. A successor adds that to the lease. */
    static final Duration VALIDITY = Duration.ofSeconds(12);

    private static final Duration RENEWAL = Duration.ofSeconds(3);
    private static final Duration QUICK = Duration.ofMillis(400);
    private static final int MOST_QUICK_ONES_NEEDED = 5;

    /** Where grants and releases go. */
    interface Journal {
        /** False if the log has not taken all of it. */
        boolean grant(LockBatchRequestBody locks);

        void release(LockBatchRequestBody locks);

        /** Writes what the other two have staged. */
        void write();

        /** False once this broker has resigned. */
        boolean mayGrant();

        /** The end of the log, which the replicas are asked to confirm. */
        long end();

        /** Whether every broker that can be elected has the log up to there, and this one has flushed it if it must. */
        boolean isKnownToSuccessors(long end);
    }

    private record Written(Set<MessageQueue> queues, long end, long nanos) {}

    private static final class OfGroup {
        final Set<MessageQueue> queues = new TreeSet<>();
        Written confirmed; // null before the first
        Written pending; // null if the last one is confirmed
        int quickOnesNeeded = 1;
        long grantedNanos;
    }

    private final QueueLocks locks;
    private final Journal journal;
    private final ScheduledExecutorService timer;
    private final Workers workers;
    private final Clock clock;
    private final Map<String, OfGroup> covered = new TreeMap<>();
    private final Set<String> watched = new HashSet<>(); // groups with a grant that may be late
    private boolean isReviewPlanned;

    Covers(
            QueueLocks locks,
            Journal journal,
            ScheduledExecutorService timer,
            Workers workers,
            Clock clock) {
        this.workers = workers;
        this.locks = locks;
        this.journal = journal;
        this.timer = timer;
        this.clock = clock;
    }

    /** Journals a grant, unless a cover allows it. Returns whether its answer must wait for the end of the log. */
    boolean grant(LockBatchRequestBody held) {
        boolean isJournaled = stageGrant(held);
        if (isJournaled) {
            journal.write();
        }
        return isJournaled;
    }

    private synchronized boolean stageGrant(LockBatchRequestBody held) {
        OfGroup group = covered.get(held.consumerGroup());
        if (group == null) {
            journal.grant(held);
            long end = journal.end();
            if (!journal.isKnownToSuccessors(end) && watched.add(held.consumerGroup())) {
                later(() -> coverIfLate(held.consumerGroup(), end, false));
            }
            return true;
        }
        group.grantedNanos = clock.nanoTime();
        Written cover = group.confirmed;
        if (cover != null
                && ageOf(cover).compareTo(VALIDITY) < 0
                && cover.queues.containsAll(held.mqSet())
                && journal.isKnownToSuccessors(cover.end)) {
            return false;
        }
        group.queues.addAll(held.mqSet());
        journal.grant(ofUnknownHolder(held.consumerGroup(), held.mqSet()));
        return true;
    }

    /** Call before a hand-over or a stop. */
    void endAll() {
        synchronized (this) {
            List.copyOf(covered.keySet()).forEach(this::end);
        }
        journal.write();
    }

    /** A confirmation that never comes means a failover, which a cover would only make longer. */
    private synchronized void coverIfLate(String name, long end, boolean isLate) {
        if (journal.mayGrant() && !journal.isKnownToSuccessors(end)) {
            later(() -> coverIfLate(name, end, true));
            return;
        }
        watched.remove(name);
        if (isLate && journal.mayGrant()) {
            var group = new OfGroup();
            group.grantedNanos = clock.nanoTime();
            trueHolders(name).values().forEach(group.queues::addAll);
            covered.put(name, group);
            write(name, group);
            planReview();
        }
    }

    private void write(String name, OfGroup group) {
        long now = clock.nanoTime();
        if (journal.grant(ofUnknownHolder(name, group.queues))) {
            group.pending = new Written(Set.copyOf(group.queues), journal.end(), now);
        }
    }

    private void planReview() {
        if (!isReviewPlanned && !covered.isEmpty()) {
            isReviewPlanned = true;
            later(this::reviewAll);
        }
    }

    private synchronized void reviewAll() {
        isReviewPlanned = false;
        List.copyOf(covered.keySet()).forEach(name -> review(name, covered.get(name)));
        planReview();
    }

    /** The longer it has been slow, the longer it must be quick. */
    private void review(String name, OfGroup group) {
        if (clock.nanoTime() - group.grantedNanos > QueueLocks.LEASE_TIME.toNanos()) {
            end(name); // it has no locks any more
        } else if (group.pending == null) {
            if (group.confirmed == null || ageOf(group.confirmed).compareTo(RENEWAL) >= 0) {
                write(name, group);
            }
        } else if (journal.isKnownToSuccessors(group.pending.end)) {
            boolean wasQuick =
                    ageOf(group.pending).compareTo(QUICK.multipliedBy(3).dividedBy(2)) < 0;
            group.confirmed = group.pending;
            group.pending = null;
            group.quickOnesNeeded =
                    Math.min(MOST_QUICK_ONES_NEEDED, group.quickOnesNeeded + (wasQuick ? -1 : 1));
            if (group.quickOnesNeeded == 0) {
                end(name);
            }
        }
    }

    /** The release frees only the queues that no true holder has got. */
    private void end(String name) {
        OfGroup group = covered.remove(name);
        boolean isWhole = true;
        for (var holder : trueHolders(name).entrySet()) {
            isWhole &=
                    journal.grant(
                            new LockBatchRequestBody(
                                    name, holder.getKey(), holder.getValue(), false));
        }
        if (isWhole) {
            journal.release(ofUnknownHolder(name, group.queues));
        }
    }

    /** The cover of an earlier master must run out, and is neither renewed nor released. */
    private Map<String, List<MessageQueue>> trueHolders(String name) {
        Map<String, List<MessageQueue>> holders = new TreeMap<>(locks.byHolder(name));
        holders.remove(UNKNOWN_HOLDER);
        return holders;
    }

    private static LockBatchRequestBody ofUnknownHolder(
            String group, Collection<MessageQueue> queues) {
        return new LockBatchRequestBody(group, UNKNOWN_HOLDER, List.copyOf(queues), false);
    }

    private Duration ageOf(Written cover) {
        return Duration.ofNanos(clock.nanoTime() - cover.nanos);
    }

    private void later(Runnable task) {
        Runnable review =
                () -> {
                    task.run();
                    journal.write();
                };
        Runnable handOn =
                () -> {
                    if (!workers.tryExecute(review) && !workers.isClosed()) {
                        later(task);
                    }
                };
        try {
            timer.schedule(handOn, QUICK.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            // The role has ended, and nothing is granted any more.
        }
    }
}
