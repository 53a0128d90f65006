package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.RaftMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries Ratis' calls between members with our own requests.
 *
 * <p>Threads: Ratis' threads call and wait here; {@link #serve} runs on the executor given to the
 * request table, since a vote is written to disk before it is answered.
 */
final class RaftLink implements RaftServerRpc, ServerFactory {
    private static final Logger log = LoggerFactory.getLogger(RaftLink.class);
    private static final String PARAMETER = "link";

    /** For a snapshot, which takes several flushes, and a comparison, which may take a proof of leading. */
    private static final int LONG_CALL_FACTOR = 3;

    private final PeerCalls calls;
    private final RaftConfig config;
    private final LeaderAppends appends;
    private final Newcomer newcomer;
    private final GroupIdentity identity;
    private final Roster roster;
    private final LoggedMembers members;
    private final Voters voters;
    private final EarlyVotes earlyVotes;
    private final Candidates candidates;
    private final Divergence divergence;
    private final MemberChanges changes;
    private final Departure departure;
    private final GroupStateMachine machine;
    private final LogThrottle foreign = new LogThrottle(Duration.ofMinutes(1), Clock.SYSTEM);
    private final CallTurns turns = new CallTurns();
    private volatile RaftServer server; // null: not started, or closed
    private volatile boolean isDismissed;

    RaftLink(
            PeerCalls calls,
            RaftConfig config,
            LeaderAppends appends,
            Newcomer newcomer,
            GroupIdentity identity,
            Roster roster,
            LoggedMembers members,
            Voters voters,
            EarlyVotes earlyVotes,
            Candidates candidates,
            Divergence divergence,
            MemberChanges changes,
            Departure departure,
            GroupStateMachine machine) {
        this.calls = calls;
        this.config = config;
        this.appends = appends;
        this.newcomer = newcomer;
        this.identity = identity;
        this.roster = roster;
        this.members = members;
        this.voters = voters;
        this.earlyVotes = earlyVotes;
        this.candidates = candidates;
        this.divergence = divergence;
        this.changes = changes;
        this.departure = departure;
        this.machine = machine;
    }

    /** How Ratis finds this link: it creates an object of this class by its name. */
    static final class Type implements RpcType {
        static org.apache.ratis.conf.Parameters parameters(RaftLink link) {
            var parameters = new org.apache.ratis.conf.Parameters();
            parameters.put(PARAMETER, link, RaftLink.class);
            return parameters;
        }

        @Override
        public String name() {
            return Type.class.getName();
        }

        @Override
        public RpcFactory newFactory(org.apache.ratis.conf.Parameters parameters) {
            return parameters.getNonNull(PARAMETER, RaftLink.class);
        }
    }

    /** Serves other members from now on; before it has started Ratis reports their calls as errors. */
    void open(RaftServer started) {
        server = started;
    }

    /** Whether a leader has said that this member was removed while it was away. */
    boolean isDismissed() {
        return isDismissed;
    }

    /** RAFT_MESSAGE (30012) or CONTROLLER_STATUS (30022), from another controller. */
    void serve(RemotingCommand request, Reply reply) throws IOException {
        RaftServer receiver = server;
        if (receiver == null) {
            throw RequestRefused.busy("the controller is starting");
        }
        if (request.code() == RequestCode.CONTROLLER_STATUS) {
            TermIndex committed = divergence.committed();
            var status =
                    new PeerStatus(
                            config.group(),
                            config.selfId(),
                            identity.origin(),
                            newcomer.isNew(),
                            roster.members(),
                            roster.listed(),
                            divergence.isLeader(),
                            committed.getTerm(),
                            committed.getIndex(),
                            changes.isUnderWay());
            reply.succeedWith(status);
        } else {
            serveCall(receiver, request, reply);
        }
    }

    private void serveCall(RaftServer receiver, RemotingCommand request, Reply reply)
            throws IOException {
        var header = request.fields().as(RaftMessageRequestHeader.class);
        RaftCall call;
        try {
            call = RaftCall.valueOf(header.call());
        } catch (IllegalArgumentException e) {
            throw RequestRefused.invalid("'" + header.call() + "' is no call of this release");
        }
        if (call.isFromLeader()) {
            identity.onLeader(header.origin());
        }
        if (identity.isForeign(header.origin())) {
            if (foreign.pass() != LogThrottle.SUPPRESSED) {
                log.error(
                        "a controller of a second group calls; stop the group that was started by"
                                + " mistake and empty its controllerStorePath peer={} its={} ours={}",
                        reply.connection().remoteAddress(),
                        header.origin(),
                        identity.origin());
            }
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST, "this controller is in another group");
        }
        try {
            answer(receiver, call, request.bodyBytes(), header)
                    .whenComplete(
                            (response, failure) -> {
                                if (failure == null) {
                                    reply.succeed(null, response);
                                } else {
                                    reply.fail(ResponseCode.SYSTEM_ERROR, failure.toString());
                                }
                            });
        } catch (IOException e) { // e.g. another group, or shutting down
            throw new RequestRefused(ResponseCode.SYSTEM_ERROR, e.toString());
        }
    }

    private CompletableFuture<byte[]> answer(
            RaftServer receiver, RaftCall call, byte[] body, RaftMessageRequestHeader header)
            throws IOException {
        return switch (call) {
            case VOTE -> {
                var vote = RequestVoteRequestProto.parseFrom(body);
                requireAddressee(vote.getServerRequest());
                yield turns.take(() -> done(judge(vote, header)));
            }
            case APPEND -> {
                var append = AppendEntriesRequestProto.parseFrom(body);
                admit(append.getServerRequest(), append.getLeaderTerm());
                candidates.heard(append);
                newcomer.onAppend(append);
                yield (needsTurn(append)
                                ? turns.take(() -> append(receiver, append))
                                : append(receiver, append))
                        .whenComplete((reply, failure) -> departure.followLog())
                        .thenApply(MessageLite::toByteArray);
            }
            case SNAPSHOT -> {
                var snapshot = InstallSnapshotRequestProto.parseFrom(body);
                admit(snapshot.getServerRequest(), snapshot.getLeaderTerm());
                yield turns.take(() -> install(receiver, snapshot))
                        .whenComplete((reply, failure) -> departure.followLog());
            }
            case START_ELECTION -> {
                var start = StartLeaderElectionRequestProto.parseFrom(body);
                requireAddressee(start.getServerRequest());
                yield turns.take(() -> done(receiver.startLeaderElection(start)));
            }
            case COMPARE -> divergence.compare(body);
        };
    }

    private RequestVoteReplyProto judge(
            RequestVoteRequestProto vote, RaftMessageRequestHeader header) throws IOException {
        if (!mayVote(vote, header.isNewcomer()) || !maySupport(vote)) {
            throw RequestRefused.busy("a member that may have lost its data has no vote");
        }
        if (candidates.wasServed() && divergence.contradicts(header.history())) {
            throw RequestRefused.busy("the candidate lacks decisions that are in use");
        }
        return earlyVotes.answer(vote);
    }

    /**
     * Heartbeats pass a slow flush, since leases wait for them. One of a later term must not, because it could commit an
     * entry that the earlier call is about to replace.
     */
    private boolean needsTurn(AppendEntriesRequestProto request) {
        return request.getEntriesCount() > 0 || request.getLeaderTerm() > divergence.term();
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            RaftServer receiver, AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            // Without a previous entry, Ratis would commit entry 0 even if it is another leader's.
            return receiver.appendEntriesAsync(
                    request.hasPreviousLog()
                            ? request
                            : request.toBuilder()
                                    .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                                    .build());
        }
        return receiver.appendEntriesAsync(request)
                .thenApply(
                        reply -> {
                            if (reply.getResult() == AppendResult.SUCCESS) {
                                members.restore(request.getEntries(0).getIndex());
                            }
                            return reply;
                        });
    }

    /** Until the snapshot is loaded, Ratis would judge candidates by the one before. */
    private CompletableFuture<byte[]> install(
            RaftServer receiver, InstallSnapshotRequestProto request) throws IOException {
        InstallSnapshotReplyProto reply = receiver.installSnapshot(members.corrected(request));
        return reply.getResult() == InstallSnapshotResult.SUCCESS
                        && request.getSnapshotChunk().getDone()
                ? machine.loaded().thenApply(any -> reply.toByteArray())
                : done(reply);
    }

    /** Ratis does not check this, and would even answer its own calls after machines have swapped addresses. */
    private void requireAddressee(RaftRpcRequestProto route) {
        String id = route.getReplyId().toStringUtf8();
        if (!id.equals(config.selfId())) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    "this is controller '" + config.selfId() + "', not '" + id + "'");
        }
    }

    private static CompletableFuture<byte[]> done(MessageLite response) {
        return CompletableFuture.completedFuture(response.toByteArray());
    }

    private void admit(RaftRpcRequestProto route, long leaderTerm) {
        requireAddressee(route);
        String leader = route.getRequestorId().toStringUtf8();
        if (!divergence.admits(leader, leaderTerm, question -> compare(leader, question))) {
            throw RequestRefused.busy("this controller may have decisions that the leader lacks");
        }
    }

    private CompletableFuture<byte[]> compare(String leader, byte[] question) {
        var answer = calls.send(RaftCall.COMPARE, leader, question, longTimeout());
        calls.measure(leader, answer);
        return answer;
    }

    private boolean maySupport(RequestVoteRequestProto vote) {
        return candidates.maySupport(TermIndex.valueOf(vote.getCandidateLastEntry()));
    }

    private boolean mayVote(RequestVoteRequestProto vote, boolean isCandidateNew) {
        if (!newcomer.isNew() || earlyVotes.isJoining()) {
            return !isCandidateNew;
        }
        String candidate = vote.getServerRequest().getRequestorId().toStringUtf8();
        if (roster.members().containsKey(candidate)) {
            voters.heard(candidate, isCandidateNew);
        }
        return voters.mayElect(isCandidateNew);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        // Ratis reads the log and the members anew after the pre-vote, and then admits no earlier
        // leader.
        turns.awaitEarlier(calls.timeout());
        if (!maySupport(request)) {
            throw new IOException("this controller waits for one that leads or has newer data");
        }
        String id = request.getServerRequest().getReplyId().toStringUtf8();
        byte[] answer =
                request.getPreVote() ? preVote(id, request) : insist(RaftCall.VOTE, id, request);
        var reply = RequestVoteReplyProto.parseFrom(answer);
        if (reply.getShouldShutdown()) {
            isDismissed = true;
        }
        // Ratis counts no vote that names an empty log, but Voters has decided that already.
        return reply.getLastEntry().getTerm() > 0
                ? reply
                : reply.toBuilder().clearLastEntry().build();
    }

    private byte[] preVote(String id, RequestVoteRequestProto request) throws IOException {
        var answer = calls.send(RaftCall.VOTE, id, request.toByteArray(), calls.timeout());
        calls.measure(id, answer);
        return calls.await(id, answer);
    }

    /** Ratis makes these calls only once, and the others often flush the last entry just then. */
    private byte[] insist(RaftCall call, String id, MessageLite request) throws IOException {
        return CallTurns.repeatWhileBusy(
                calls.timeout(),
                () ->
                        calls.await(
                                id, calls.send(call, id, request.toByteArray(), calls.timeout())));
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
            throws IOException {
        identity.onLeading();
        AppendEntriesReplyProto reply = appends.send(request);
        candidates.onServed();
        return reply;
    }

    @Override
    public LogAppender newLogAppender(
            RaftServer.Division leader, LeaderState state, FollowerInfo follower) {
        appends.add(follower);
        return ServerFactory.super.newLogAppender(leader, state, follower);
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
            throws IOException {
        identity.onLeading();
        String id = request.getServerRequest().getReplyId().toStringUtf8();
        var answer = calls.send(RaftCall.SNAPSHOT, id, request.toByteArray(), longTimeout());
        var reply = InstallSnapshotReplyProto.parseFrom(calls.await(id, answer));
        if (reply.getResult() == InstallSnapshotResult.NOT_LEADER) {
            appends.onRefusal(id, request.getLeaderTerm(), reply.getTerm());
        }
        return reply;
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
            StartLeaderElectionRequestProto request) throws IOException {
        String id = request.getServerRequest().getReplyId().toStringUtf8();
        return StartLeaderElectionReplyProto.parseFrom(
                insist(RaftCall.START_ELECTION, id, request));
    }

    private Duration longTimeout() {
        return calls.timeout().multipliedBy(LONG_CALL_FACTOR);
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer owner) {
        return this;
    }

    @Override
    public RpcType getRpcType() {
        return new Type();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        roster.learn(peers);
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        String self = config.peers().get(config.selfId());
        return InetSocketAddress.createUnresolved(
                HostAndPort.hostOf(self), HostAndPort.portOf(self));
    }

    /** Nothing to start: the port is opened with the controller's. */
    @Override
    public void start() {}

    /** Nothing to do: connections are replaced when they are needed. */
    @Override
    public void handleException(RaftPeerId member, Exception e, boolean reconnect) {}

    @Override
    public void close() {
        server = null;
    }
}
