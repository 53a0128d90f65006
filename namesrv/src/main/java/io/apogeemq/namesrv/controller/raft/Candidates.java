package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Which candidates a member may support, itself included, by what it has heard from the others. Its
 * own log is no measure if its disk was rolled back. What it has heard expires, so the group goes on
 * if the member that has more never returns.
 *
 * <p>Threads: safe for any thread.
 */
final class Candidates {
    private static final long MEMORY_NANOS = Duration.ofSeconds(30).toNanos();
    private static final long WAIT_FOR_LEADER_NANOS = Duration.ofSeconds(5).toNanos();

    private final Clock clock;
    private TermIndex committed = TermIndex.valueOf(0, -1); // guarded by this
    private long committedUntil; // guarded by this
    private long servedUntil; // guarded by this
    private long leaderUntil; // guarded by this

    Candidates(Clock clock) {
        this.clock = clock;
        this.committedUntil = clock.nanoTime();
        this.servedUntil = committedUntil;
        this.leaderUntil = committedUntil;
    }

    /** What another member says while this one starts. A group that serves is left to its leader. */
    synchronized void heard(PeerStatus peer) {
        if (peer.isLeading()) {
            leaderUntil = clock.nanoTime() + WAIT_FOR_LEADER_NANOS;
        }
        if (!peer.isNewcomer()) { // it can't be elected, so it must not hold up the others
            heard(TermIndex.valueOf(peer.committedTerm(), peer.committedIndex()));
        }
    }

    /** A call of a leader that this member follows. */
    synchronized void heard(AppendEntriesRequestProto append) {
        onServed();
        leaderUntil = clock.nanoTime();
        if (append.hasPreviousLog()
                && append.getPreviousLog().getIndex() <= append.getLeaderCommit()) {
            heard(TermIndex.valueOf(append.getPreviousLog()));
        }
    }

    /** This member leads or follows. */
    synchronized void onServed() {
        servedUntil = clock.nanoTime() + MEMORY_NANOS;
    }

    /** Whether brokers may have acted on this member's history lately, so that no other one should replace it. */
    synchronized boolean wasServed() {
        return clock.nanoTime() - servedUntil < 0;
    }

    private void heard(TermIndex entry) {
        if (!isBehind(entry)) {
            committed = entry;
            committedUntil = clock.nanoTime() + MEMORY_NANOS;
        }
    }

    synchronized boolean maySupport(TermIndex lastEntry) {
        return clock.nanoTime() - leaderUntil >= 0 && !isBehind(lastEntry);
    }

    private boolean isBehind(TermIndex entry) {
        return clock.nanoTime() - committedUntil < 0 && entry.compareTo(committed) < 0;
    }
}
