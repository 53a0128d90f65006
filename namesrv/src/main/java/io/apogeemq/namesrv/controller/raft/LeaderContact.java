package io.apogeemq.namesrv.controller.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Proves to the leader that it still was the leader at some moment: a majority has answered calls
 * that were sent later, and none of them knew a newer term.
 *
 * <p>Ratis has reads that wait for such a proof, but it uses an old proof again as long as nothing is
 * committed. A leader that is cut off would renew leases of brokers that others have replaced.
 *
 * <p>Threads: safe for any thread. Futures complete on a thread of Ratis.
 */
final class LeaderContact {
    private final Predicate<Set<String>> isMajority;
    private final Map<String, Long> answeredCalls = new HashMap<>(); // guarded by this; sent at
    private final Deque<Waiting> waiting = new ArrayDeque<>(); // guarded by this; oldest first
    private long term; // guarded by this

    /** Somebody who waits for a proof of this moment. */
    private record Waiting(long sinceNanos, CompletableFuture<Void> proof) {}

    /**
     * @param isMajority whether these other members and this one are a majority at present
     */
    LeaderContact(Predicate<Set<String>> isMajority) {
        this.isMajority = isMajority;
    }

    /** Completes when it is proved that this member, if it is the leader, was so at this moment. */
    CompletableFuture<Void> prove(long nowNanos) {
        if (isMajority.test(Set.of())) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> proof = new CompletableFuture<>();
        synchronized (this) {
            waiting.add(new Waiting(nowNanos, proof));
        }
        return proof;
    }

    /** A member has answered a call of this term. */
    void onReply(String member, long callTerm, long sentNanos) {
        List<CompletableFuture<Void>> proved = new ArrayList<>();
        synchronized (this) {
            if (callTerm < term) {
                return;
            }
            if (callTerm > term) {
                term = callTerm;
                answeredCalls.clear();
            }
            answeredCalls.merge(member, sentNanos, (old, sent) -> old - sent > 0 ? old : sent);
            while (!waiting.isEmpty() && isProved(waiting.peek().sinceNanos())) {
                proved.add(waiting.poll().proof());
            }
        }
        proved.forEach(proof -> proof.complete(null));
    }

    /** Fails all that wait: this member is not the leader any more. */
    void fail(RuntimeException reason) {
        List<Waiting> failed;
        synchronized (this) {
            failed = new ArrayList<>(waiting);
            waiting.clear();
        }
        failed.forEach(it -> it.proof().completeExceptionally(reason));
    }

    private boolean isProved(long sinceNanos) {
        Set<String> later = new HashSet<>(answeredCalls.keySet());
        later.removeIf(member -> answeredCalls.get(member) - sinceNanos < 0);
        return isMajority.test(later);
    }
}
