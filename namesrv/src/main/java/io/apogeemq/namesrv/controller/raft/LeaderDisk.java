package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongPredicate;

/**
 * Notices that the leader alone can't write. Ratis commits only what the leader has flushed, but its heartbeats go on,
 * so nothing would be decided and nobody else elected. If all disks are slow, another leader would be no better.
 *
 * <p>It follows one entry at a time until that is applied, since applying may write files too.
 *
 * <p>Threads: safe for any thread.
 */
final class LeaderDisk {
    private static final long LIMIT_NANOS = Duration.ofSeconds(2).toNanos();
    private static final long MAX_ALLOWANCE_NANOS = Duration.ofSeconds(10).toNanos();

    private final Clock clock;
    private final LongPredicate isFlushedByOthers;

    // All guarded by this.
    private long term = -1;
    private long index;
    private long noticedNanos;
    private OptionalLong deadlineNanos = OptionalLong.empty();

    /** @param isFlushedByOthers whether a majority without the leader has the entry at this index */
    LeaderDisk(Clock clock, LongPredicate isFlushedByOthers) {
        this.clock = clock;
        this.isFlushedByOthers = isFlushedByOthers;
    }

    synchronized boolean isStalled(long leaderTerm, long appliedIndex, long lastIndex) {
        long now = clock.nanoTime();
        if (leaderTerm != term || appliedIndex >= index) {
            term = leaderTerm;
            index = lastIndex;
            noticedNanos = now;
            deadlineNanos = OptionalLong.empty();
        } else if (deadlineNanos.isEmpty() && isFlushedByOthers.test(index)) {
            // A disk as slow as theirs may have two more flushes to do.
            long allowance = Math.min(2 * (now - noticedNanos), MAX_ALLOWANCE_NANOS);
            deadlineNanos = OptionalLong.of(now + LIMIT_NANOS + allowance);
        }
        return now - deadlineNanos.orElse(now) > 0;
    }
}
