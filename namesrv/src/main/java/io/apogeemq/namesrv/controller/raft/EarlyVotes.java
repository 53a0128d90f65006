package io.apogeemq.namesrv.controller.raft;

import java.io.IOException;
import java.util.Objects;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;

/**
 * The votes of a member that is being added. Ratis gives none until a leader has told it that it belongs to the group.
 * If the leader stops in the middle of the change, the next one may need those votes, and would never be elected.
 * Nor does Ratis vote for a candidate that was added while this member was away.
 *
 * <p>It follows the rules of Raft: one vote in a term, and only for a log that is as new as its own. A vote and its
 * term go into Ratis' own file, so the member votes in that term only once, and refuses earlier leaders.
 *
 * <p>Threads: any; waits for the disk. Call {@link #answer} within one of the {@link CallTurns}.
 */
final class EarlyVotes {
    private static final long WAIT_FOR_LEADER_MILLIS = 3_000;

    private final Supplier<RaftServer.Division> division;
    private long votedTerm = -1; // guarded by the turn

    EarlyVotes(Supplier<RaftServer.Division> division) {
        this.division = division;
    }

    /** Whether a leader has given this member its log, but Ratis does not vote yet. */
    boolean isJoining() {
        RaftServer.Division self = division.get();
        return self.getInfo().getLifeCycleState() == LifeCycle.State.STARTING
                && !self.getRaftConf().getCurrentPeers().isEmpty();
    }

    /** Ratis answers, unless this member is joining, has missed a change, or has cast its vote here. */
    RequestVoteReplyProto answer(RequestVoteRequestProto vote) throws IOException {
        RaftServer.Division self = division.get();
        long term = vote.getCandidateTerm();
        if (!isJoining() && !hasMissedAdding(vote) && (vote.getPreVote() || term != votedTerm)) {
            return self.getRaftServer().requestVote(vote);
        }
        long ownTerm = self.getInfo().getCurrentTerm();
        boolean isGranted =
                (vote.getPreVote() ? term >= ownTerm : term > ownTerm) && compareLogs(vote) >= 0;
        RaftRpcRequestProto route = vote.getServerRequest();
        if (isGranted && !vote.getPreVote()) {
            votedTerm = term;
            self.getRaftServer()
                    .appendEntries(emptyAppend(route, term).setInitializing(true).build());
            isGranted = store(self, vote);
        }
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(
                        RaftRpcReplyProto.newBuilder()
                                .setRequestorId(route.getRequestorId())
                                .setReplyId(route.getReplyId())
                                .setRaftGroupId(route.getRaftGroupId())
                                .setCallId(route.getCallId())
                                .setSuccess(isGranted))
                .setTerm(self.getInfo().getCurrentTerm())
                .build();
    }

    /** While a leader calls, it brings the change, and a candidate must not disturb it. */
    private boolean hasMissedAdding(RequestVoteRequestProto vote) {
        RaftServer.Division self = division.get();
        var members = self.getRaftConf().getCurrentPeers();
        return !members.isEmpty()
                && members.stream().noneMatch(it -> it.getId().equals(candidateOf(vote)))
                && (self.getInfo().getLeaderId() == null || self.getInfo().isCandidate())
                && compareLogs(vote) > 0;
    }

    private static RaftPeerId candidateOf(RequestVoteRequestProto vote) {
        return RaftPeerId.valueOf(vote.getServerRequest().getRequestorId());
    }

    /**
     * After a restart in the middle of its change, an added member is joining again, though it may have the longest log.
     * Only a leader's call starts its election timer, so this makes one up.
     */
    void standIfNobodyLeads() throws IOException {
        if (!isJoining()) {
            return;
        }
        RaftServer.Division self = division.get();
        DivisionInfo info = self.getInfo();
        synchronized (self) {
            if (isJoining()
                    && info.getRoleInfoProto().getRoleElapsedTimeMs() > WAIT_FOR_LEADER_MILLIS) {
                RaftPeerId leader =
                        Objects.requireNonNullElse(
                                info.getLeaderId(), RaftPeerId.valueOf("nobody"));
                var route =
                        RaftRpcRequestProto.newBuilder()
                                .setRequestorId(leader.toByteString())
                                .setRaftGroupId(
                                        ProtoUtils.toRaftGroupIdProtoBuilder(
                                                self.getMemberId().getGroupId()));
                ((RaftServerAsynchronousProtocol) self)
                        .appendEntriesAsync(
                                emptyAppend(route.build(), info.getCurrentTerm()).build());
            }
        }
    }

    private static AppendEntriesRequestProto.Builder emptyAppend(
            RaftRpcRequestProto route, long term) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(route)
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX);
    }

    /** Ratis reads the vote at its next start. Until then {@code votedTerm} stands for it. */
    private boolean store(RaftServer.Division self, RequestVoteRequestProto vote)
            throws IOException {
        long term = vote.getCandidateTerm();
        RaftPeerId candidate = candidateOf(vote);
        synchronized (self) { // as Ratis does when it stores a leader's term
            if (self.getInfo().getCurrentTerm() != term
                    || !candidate.equals(self.getInfo().getLeaderId())) {
                return false; // this member has stood for election meanwhile
            }
            self.getRaftLog().persistMetadata(RaftStorageMetadata.valueOf(term, candidate));
            return true;
        }
    }

    /** Positive if the candidate's log is the newer one. */
    private int compareLogs(RequestVoteRequestProto vote) {
        RaftServer.Division self = division.get();
        TermIndex logged = self.getRaftLog().getLastEntryTermIndex();
        TermIndex last = logged == null ? self.getStateMachine().getLastAppliedTermIndex() : logged;
        return TermIndex.valueOf(vote.getCandidateLastEntry()).compareTo(last);
    }
}
