package io.apogeemq.namesrv.controller.raft;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.Command;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.PutPlan;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.RaftMessageRequestHeader;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.RemotingException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process as a member of the controller's Raft group: commits commands, and holds the state that
 * results from them.
 *
 * <p>Threads: safe for any thread. Futures complete on Ratis' threads.
 */
public final class RaftNode implements Consensus {
    private static final Logger log = LoggerFactory.getLogger(RaftNode.class);
    private static final long CHECK_MILLIS = 1_000;
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(15);

    private final RaftConfig config;
    private final RaftGroupId groupId;
    private final LeaderContact contact;
    private final GroupStateMachine machine;
    private final Newcomer newcomer;
    private final GroupIdentity identity;
    private final Roster roster;
    private final MemberChanges changes;
    private final Departure departure;
    private final Divergence divergence;
    private final PeerCalls calls;
    private final LeaderAppends appends;
    private final RaftLink link;
    private final RaftServer server;
    private final String timeoutProblem;
    private final EarlyVotes earlyVotes = new EarlyVotes(this::division);
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCall = new AtomicLong();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final Thread watcher = new Thread(this::watch, "raft-watch");
    private final Thread closer = new Thread(this::closeServer, "raft-close");

    /**
     * Opens log and snapshots. The member takes part after {@link #start}.
     *
     * @throws MqException if they can't be read, or the settings contradict them
     */
    public RaftNode(RaftConfig config, Caller client) {
        this(config, client, Clock.SYSTEM, () -> {});
    }

    /**
     * @param clock measures only how long {@link Candidates} remembers
     * @param beforeFlush runs on the thread that writes the log; tests slow the disk with it
     */
    RaftNode(RaftConfig config, Caller client, Clock clock, Runnable beforeFlush) {
        this.config = config;
        this.groupId = RaftGroupId.valueOf(idOf(config));
        this.roster = new Roster(config, () -> division().getRaftConf());
        this.contact = new LeaderContact(roster::isMajorityWith);
        this.machine =
                new GroupStateMachine(
                        contact, cause -> fail("its log can't be written: " + cause), beforeFlush);
        try {
            Path data = dataOf(config);
            requireAccess(config.directory());
            requireAccess(data);
            DurableFiles.onDisk().claimDirectory(config.directory());
            Divergence.setAside(config, data);
            this.identity = new GroupIdentity(config, data);
            this.newcomer =
                    new Newcomer(config.directory(), data, machine::getLastAppliedTermIndex);
            List<PeerStatus> others = askOthers(client);
            var voters = new Voters(roster::isMajorityWith);
            others.forEach(it -> voters.heard(it.id(), it.isNewcomer()));
            var candidates = new Candidates(clock);
            others.stream()
                    .filter(it -> !identity.isForeign(it.origin()))
                    .forEach(candidates::heard);
            this.divergence =
                    new Divergence(data, machine, this::division, this::confirmedState, this::fail);
            this.calls = new PeerCalls(client, roster, this::header, this::division);
            this.appends = new LeaderAppends(calls, contact, roster, this::division);
            this.changes =
                    new MemberChanges(config, client, identity, roster, appends, this::division);
            this.departure = new Departure(client, roster, this::division);
            this.link =
                    new RaftLink(
                            calls,
                            config,
                            appends,
                            newcomer,
                            identity,
                            roster,
                            new LoggedMembers(this::division),
                            voters,
                            earlyVotes,
                            candidates,
                            divergence,
                            changes,
                            departure,
                            machine);
            this.server = newServer(Roster.peers(firstMembers(others)));
            this.timeoutProblem = RatisSettings.useTimeout(awaitDivision(), calls::electionMillis);
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "the controller's data in '"
                            + config.directory()
                            + "' can't be opened: "
                            + e.getMessage(),
                    e);
        }
    }

    /**
     * The members until the log names them. With none, Ratis neither votes nor stands for election
     * until a leader adds this one.
     */
    private Map<String, String> firstMembers(List<PeerStatus> others) {
        if (identity.hadData()) {
            return config.peers();
        }
        if (!config.isPlanned()) {
            boolean isListed =
                    others.stream().allMatch(it -> it.members().containsKey(config.selfId()));
            return isListed ? config.peers() : Map.of();
        }
        Optional<Map<String, String>> known =
                others.stream()
                        .filter(it -> !it.isNewcomer())
                        .max(Comparator.comparingLong(PeerStatus::committedIndex))
                        .map(PeerStatus::members);
        if (known.isPresent()) {
            return known.get().containsKey(config.selfId()) ? known.get() : Map.of();
        }
        if (config.start() == RaftConfig.Start.JOIN && config.peers().size() > 1) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "it has no data, and none of the controllers that have it answers");
        }
        return config.peers();
    }

    private List<PeerStatus> askOthers(Caller client) {
        Map<String, String> others = new TreeMap<>(config.peers());
        others.remove(config.selfId());
        return PeerStatus.ask(client, others).values().stream()
                .filter(it -> it.group().equals(config.group()))
                .toList();
    }

    private RaftMessageRequestHeader header(RaftCall call) {
        String history = call == RaftCall.VOTE ? WireJson.text(machine.history()) : "";
        return new RaftMessageRequestHeader(
                call.name(), newcomer.isNew(), identity.origin(), history);
    }

    private RaftServer newServer(List<RaftPeer> peers) throws IOException {
        return RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(config.selfId()))
                .setGroup(RaftGroup.valueOf(groupId, peers))
                .setStateMachine(machine)
                .setOption(StartupOption.RECOVER)
                .setProperties(RatisSettings.of(config.directory()))
                .setParameters(RaftLink.Type.parameters(link))
                .build();
    }

    /** Ratis builds it in the background. Once the port is open, an io thread would wait for that. */
    private RaftServer.Division awaitDivision() throws IOException {
        try {
            return server.getDivision(groupId);
        } catch (IOException | RuntimeException e) {
            closeServer();
            throw e;
        }
    }

    /** Whether the member has been in a group, has caught up, and has not given up its data. Reads the disk. */
    public static boolean hasData(RaftConfig config) {
        return Files.exists(dataOf(config))
                && !Files.exists(Newcomer.marker(config.directory()))
                && !Divergence.isGivenUp(config, dataOf(config));
    }

    /** Ratis takes a folder that it may not use for one that does not exist. */
    private static void requireAccess(Path folder) throws IOException {
        if (Files.exists(folder)) {
            folder.getFileSystem()
                    .provider()
                    .checkAccess(folder, AccessMode.READ, AccessMode.WRITE);
        }
    }

    private static UUID idOf(RaftConfig config) {
        return UUID.nameUUIDFromBytes(config.group().getBytes(StandardCharsets.UTF_8));
    }

    private static Path dataOf(RaftConfig config) {
        return config.directory().resolve(idOf(config).toString());
    }

    /**
     * Joins the group.
     *
     * @throws MqException if the log can't be read
     */
    @Override
    public void start(RaftListener listener) {
        machine.listen(listener, newcomer);
        try {
            server.start();
            identity.save();
            link.open(server);
        } catch (IOException | CompletionException e) {
            Throwable cause = RemotingException.causeOf(e);
            throw new MqException(
                    ErrorCategory.FAULT,
                    "the controller can't start: " + cause.getMessage(),
                    cause);
        }
        if (!roster.isMember() && !config.isPlanned()) {
            log.warn(
                    "this controller is no member of the group; it waits for mqadmin addController");
        }
        watcher.setDaemon(true);
        watcher.start();
    }

    /** Polls, since Ratis mostly closes itself without telling the state machine. */
    private void watch() {
        try {
            while (!isClosed.get() && !ended.isDone()) {
                check();
                Thread.sleep(CHECK_MILLIS);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            fail("Raft can't be watched: " + e);
        }
    }

    private void check() throws IOException {
        if (!division().getInfo().getLifeCycleState().isClosingOrClosed()) {
            calls.probe();
            if (roster.isMember() && !newcomer.isNew()) {
                earlyVotes.standIfNobodyLeads();
            }
            RatisThreads.findDead(division())
                    .ifPresent(name -> fail("Raft's thread " + name + " has died"));
            if (departure.isComplete()) {
                ended.complete(null);
            }
        } else if (link.isDismissed() || !roster.isMember() && !newcomer.isNew()) {
            ended.complete(null);
        } else {
            fail("Raft has stopped; the log file has the cause");
        }
    }

    private void fail(String reason) {
        if (!isClosed.get()) {
            ended.completeExceptionally(
                    new MqException(
                            ErrorCategory.FAULT,
                            "the controller in '"
                                    + config.directory()
                                    + "' can't go on: "
                                    + reason));
        }
    }

    @Override
    public CompletableFuture<Void> ended() {
        return ended;
    }

    @Override
    public SortedMap<String, String> members() {
        return roster.members();
    }

    @Override
    public void useAddresses(Map<String, String> byId) {
        roster.list(Map.copyOf(byId));
    }

    @Override
    public void giveUpData(String why) {
        divergence.giveUp(why);
    }

    @Override
    public CompletableFuture<Void> addMember(String id, String address) {
        return asLeader(() -> changes.add(id, address));
    }

    @Override
    public CompletableFuture<Void> removeMember(String id) {
        return asLeader(() -> changes.remove(id));
    }

    @Override
    public CompletableFuture<Void> setMembers(Map<String, String> byId) {
        return asLeader(() -> changes.set(byId));
    }

    @Override
    public void handOver() {
        if (isStopping() || !isLeading()) {
            return;
        }
        appends.successor(members().keySet())
                .ifPresent(it -> LeadTransfer.handOver(division(), it));
    }

    private CompletableFuture<Void> asLeader(Supplier<CompletableFuture<Void>> change) {
        try {
            // A leader that has removed itself would neither answer nor finish closing.
            return isLeading() && roster.isMember()
                    ? change.get()
                    : CompletableFuture.failedFuture(notLeader("another member leads"));
        } catch (RequestRefused e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public void serve(RemotingCommand request, Reply reply) throws IOException {
        if (isStopping()) {
            throw RequestRefused.busy("the controller is stopping");
        }
        link.serve(request, reply);
    }

    @Override
    public CompletableFuture<Answer> submit(Command command) {
        if (appends.hasGivenUp()) {
            return CompletableFuture.failedFuture(notLeader("its disk does not keep up"));
        }
        if (command instanceof PutPlan && changes.isUnderWay()) {
            // The plan could stop controllers that the change still needs.
            return CompletableFuture.failedFuture(
                    RequestRefused.busy("the controllers are moving; try again in a moment"));
        }
        RaftClientRequest request =
                RaftClientRequest.newBuilder()
                        .setClientId(clientId)
                        .setServerId(server.getId())
                        .setGroupId(groupId)
                        .setCallId(nextCall.incrementAndGet())
                        .setMessage(Message.valueOf(ByteString.copyFrom(command.toJson())))
                        .setType(RaftClientRequest.writeRequestType())
                        .build();
        try {
            // Not through the server's executor: a leader that has removed itself waits for that
            // executor to end, with the lock that its tasks need.
            var division = (RaftClientAsynchronousProtocol) server.getDivision(groupId);
            return division.submitClientRequestAsync(request).thenApply(RaftNode::answer);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(notLeader(e.toString()));
        } catch (RuntimeException e) { // expected only from a log that has just closed
            return CompletableFuture.failedFuture(isStopping() ? notLeader(e.toString()) : e);
        }
    }

    private boolean isStopping() {
        try {
            return isClosed.get()
                    || ended.isDone()
                    || server.getDivision(groupId)
                            .getInfo()
                            .getLifeCycleState()
                            .isClosingOrClosed();
        } catch (IOException closed) {
            return true;
        }
    }

    private static Answer answer(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw notLeader(String.valueOf(reply.getException()));
        }
        return WireJson.object(reply.getMessage().getContent().toByteArray()).as(Answer.class);
    }

    @Override
    public CompletableFuture<ControllerState> confirmedState() {
        if (!isLeading()) {
            return CompletableFuture.failedFuture(notLeader("another member leads"));
        }
        return contact.prove(System.nanoTime())
                .orTimeout(2 * calls.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .handle(
                        (proved, failure) -> {
                            if (failure != null || !isLeading()) {
                                throw notLeader("the other members do not answer");
                            }
                            return machine.state();
                        });
    }

    @Override
    public ControllerState state() {
        return machine.state();
    }

    @Override
    public boolean isLeading() {
        DivisionInfo info = division().getInfo();
        return info.isLeader() && info.isLeaderReady() && !ended.isDone() && !appends.hasGivenUp();
    }

    @Override
    public Optional<String> leaderId() {
        return Optional.ofNullable(division().getInfo().getLeaderId())
                .filter(it -> !appends.hasGivenUp() && !departure.isWaiting())
                .map(RaftPeerId::toString);
    }

    @Override
    public boolean isNewcomer() {
        return newcomer.wasNew();
    }

    @Override
    public String timeoutProblem() {
        return timeoutProblem;
    }

    @Override
    public long term() {
        return division().getInfo().getCurrentTerm();
    }

    RaftServer.Division division() {
        try {
            return server.getDivision(groupId);
        } catch (IOException e) {
            throw new IllegalStateException("the controller is closed", e);
        }
    }

    static RequestRefused notLeader(String reason) {
        return new RequestRefused(
                ResponseCode.CONTROLLER_NOT_LEADER,
                "this controller is not the leader, ask another one: " + reason);
    }

    /** Leaves without a message to the others; they elect another leader if this was one. */
    @Override
    public void close() {
        close(CLOSE_WAIT);
    }

    /**
     * Returns whether Ratis has stopped in time. It waits for its threads without a limit, while Raft
     * is safe after a stop at any point.
     */
    boolean close(Duration wait) {
        if (isClosed.compareAndSet(false, true)) {
            watcher.interrupt();
            closer.setDaemon(true);
            closer.start();
        }
        try {
            closer.join(wait.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        boolean isDone = !closer.isAlive();
        if (!isDone) {
            log.warn(
                    "stopping without Raft, which is stuck at={}",
                    Arrays.toString(closer.getStackTrace()));
        }
        return isDone;
    }

    private void closeServer() {
        try {
            server.close();
        } catch (IOException e) {
            log.warn("the controller did not close its files", e);
        }
    }
}
