package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's entries and heartbeats, and draws the conclusions from their answers that Ratis does not.
 *
 * <p>Threads: Ratis calls and waits here with one thread for each follower.
 */
final class LeaderAppends {
    private static final Logger log = LoggerFactory.getLogger(LeaderAppends.class);
    private static final long HEARTBEAT_MILLIS = ElectionTimeout.SHORTEST_MILLIS / 2;

    private final PeerCalls calls;
    private final LeaderContact contact;
    private final Roster roster;
    private final Supplier<RaftServer.Division> division;
    private final Map<String, FollowerInfo> followers = new ConcurrentHashMap<>();
    private final LeaderDisk stall = new LeaderDisk(Clock.SYSTEM, this::isFlushedByOthers);
    private final AtomicLong stalledTerm = new AtomicLong(-1);

    LeaderAppends(
            PeerCalls calls,
            LeaderContact contact,
            Roster roster,
            Supplier<RaftServer.Division> division) {
        this.calls = calls;
        this.contact = contact;
        this.roster = roster;
        this.division = division;
    }

    void add(FollowerInfo follower) {
        followers.put(follower.getId().toString(), follower);
    }

    /** The member with the longest log among these, if it answers. In a quiet group a dead one has the whole log too. */
    Optional<RaftPeerId> successor(Set<String> ids) {
        return roster.others().stream()
                .filter(ids::contains)
                .filter(this::answers)
                .map(followers::get)
                .max(
                        Comparator.comparingLong(FollowerInfo::getMatchIndex)
                                .thenComparing(FollowerInfo::getLastRespondedAppendEntriesSendTime))
                .map(FollowerInfo::getId);
    }

    boolean answers(String id) {
        FollowerInfo follower = followers.get(id);
        return follower != null && silentMillis(follower) < calls.timeout().toMillis();
    }

    /** Whether this member has given up the lead of this term. Ratis may be too stuck to step down. */
    boolean hasGivenUp() {
        return division.get().getInfo().getCurrentTerm() == stalledTerm.get();
    }

    AppendEntriesReplyProto send(AppendEntriesRequestProto request) throws IOException {
        requireWorkingDisk(request.getLeaderTerm());
        requireFlushedIfLeaving(request);
        FollowerInfo follower = followers.get(receiver(request));
        long sentNanos = System.nanoTime();
        CompletableFuture<byte[]> answer = begin(request);
        if (request.getEntriesCount() > 0 && !request.getInitializing()) {
            keepContact(follower, request, answer);
        }
        AppendEntriesReplyProto reply = finish(request, sentNanos, answer);
        if (reply.getTerm() == request.getLeaderTerm()) {
            correctMatchIndex(follower, reply, request.getLeaderCommit());
        }
        // A follower with another history may name an index behind the end of this log. Ratis would
        // wait for that entry, and send nothing even after the follower has been emptied.
        long end = division.get().getRaftLog().getNextIndex();
        return reply.getNextIndex() > end ? reply.toBuilder().setNextIndex(end).build() : reply;
    }

    /** Without calls, the others elect a leader and Ratis steps down. */
    private void requireWorkingDisk(long term) throws IOException {
        RaftServer.Division self = division.get();
        long lastIndex = self.getRaftLog().getNextIndex() - 1;
        if (term <= stalledTerm.get()
                || stall.isStalled(term, self.getInfo().getLastAppliedIndex(), lastIndex)) {
            if (stalledTerm.getAndAccumulate(term, Math::max) < term) {
                log.warn(
                        "this controller can't write as the others do, and stops leading; check its disk");
            }
            throw new IOException("the leader's disk does not keep up");
        }
    }

    /** Otherwise the loss of the leader could leave the longest log to a member that can't stand for election. Ratis tries again. */
    private void requireFlushedIfLeaving(AppendEntriesRequestProto request) throws IOException {
        long known = division.get().getRaftConf().getLogEntryIndex();
        if (request.getEntriesList().stream()
                .anyMatch(
                        it ->
                                it.getIndex() > known
                                        && it.getConfigurationEntry().getOldPeersCount() > 0)) {
            throw new IOException("a change is logged, but Ratis does not know yet who leaves");
        }
        int count = request.getEntriesCount();
        if (count > 0
                && !roster.members().containsKey(receiver(request))
                && roster.others().contains(receiver(request))
                && !isFlushedByMostThatStay(request.getEntries(count - 1).getIndex())) {
            throw new IOException("a leaving member gets entries only after those that stay");
        }
    }

    private boolean isFlushedByMostThatStay(long index) {
        return index <= division.get().getRaftLog().getFlushIndex()
                && roster.isStayingMajorityWith(followersWith(index));
    }

    private boolean isFlushedByOthers(long index) {
        return roster.isMajority(followersWith(index));
    }

    private Set<String> followersWith(long index) {
        Set<String> ids = new HashSet<>(followers.keySet());
        ids.removeIf(id -> followers.get(id).getMatchIndex() < index);
        return ids;
    }

    /** Ratis sends no heartbeat while a follower flushes. Slow disks would cost it the lead, and the masters their leases. */
    private void keepContact(
            FollowerInfo follower,
            AppendEntriesRequestProto request,
            CompletableFuture<byte[]> answer)
            throws IOException {
        // With this flag, a new member does not start its election timer before it has the entries.
        var heartbeat = request.toBuilder().clearEntries().setInitializing(true).build();
        do {
            awaitEnd(answer, HEARTBEAT_MILLIS);
            boolean hasSucceeded = answer.isDone() && !answer.isCompletedExceptionally();
            if (hasSucceeded || silentMillis(follower) < HEARTBEAT_MILLIS) {
                continue;
            }
            long sentNanos = System.nanoTime();
            CompletableFuture<byte[]> beat = begin(heartbeat);
            awaitEnd(
                    CompletableFuture.anyOf(beat, answer.exceptionallyCompose(failure -> beat)),
                    calls.timeout().toMillis());
            if (beat.isDone()
                    && !beat.isCompletedExceptionally()
                    && isAccepted(heartbeat, finish(heartbeat, sentNanos, beat))) {
                follower.updateLastRpcResponseTime();
            }
        } while (!answer.isDone());
    }

    private static void awaitEnd(CompletableFuture<?> call, long millis)
            throws InterruptedIOException {
        try {
            call.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The caller looks at the outcome.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted in an append");
        }
    }

    private CompletableFuture<byte[]> begin(AppendEntriesRequestProto request) {
        String id = receiver(request);
        var answer = calls.send(RaftCall.APPEND, id, request.toByteArray(), calls.timeout());
        if (request.getEntriesCount() == 0) {
            calls.measure(id, answer);
        }
        return answer;
    }

    private AppendEntriesReplyProto finish(
            AppendEntriesRequestProto request, long sentNanos, CompletableFuture<byte[]> answer)
            throws IOException {
        String id = receiver(request);
        var reply = AppendEntriesReplyProto.parseFrom(calls.await(id, answer));
        if (isAccepted(request, reply)) {
            contact.onReply(id, request.getLeaderTerm(), sentNanos);
        } else if (reply.getResult() == AppendResult.NOT_LEADER) {
            onRefusal(id, request.getLeaderTerm(), reply.getTerm());
        }
        return reply;
    }

    /**
     * Ratis steps down only if a full member names a later term. But after {@link EarlyVotes} a joining member takes its
     * candidate for the leader, and refuses the winner until the next term.
     */
    void onRefusal(String id, long leaderTerm, long itsTerm) throws IOException {
        RaftServer.Division self = division.get();
        boolean isIgnored = itsTerm == leaderTerm || !roster.others().contains(id);
        if (isIgnored && self.getInfo().getCurrentTerm() == leaderTerm) {
            LeadTransfer.stepDown(self);
        }
    }

    /**
     * Ratis learns what a follower has only from answers to new entries, and an idle group has none. So it would send an
     * emptied or rolled-back follower nothing, and would wait forever for a new member whose answer was lost.
     */
    private static void correctMatchIndex(
            FollowerInfo follower, AppendEntriesReplyProto reply, long leaderCommit) {
        if (reply.getResult() == AppendResult.SUCCESS) {
            // Both have committed these entries, so this commits no further one.
            follower.updateMatchIndex(Math.min(reply.getFollowerCommit(), leaderCommit));
        } else if (reply.getResult() == AppendResult.INCONSISTENCY
                && reply.getNextIndex()
                        <= Math.max(follower.getMatchIndex(), RaftLog.LEAST_VALID_LOG_INDEX)) {
            follower.setSnapshotIndex(RaftLog.INVALID_LOG_INDEX); // the only way to lower it
        }
    }

    private static boolean isAccepted(
            AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        return reply.getTerm() == request.getLeaderTerm()
                && reply.getResult() != AppendResult.NOT_LEADER;
    }

    private static long silentMillis(FollowerInfo follower) {
        return follower.getLastRpcResponseTime().elapsedTimeMs();
    }

    private static String receiver(AppendEntriesRequestProto request) {
        return request.getServerRequest().getReplyId().toStringUtf8();
    }
}
