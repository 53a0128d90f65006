package io.apogeemq.namesrv.controller;

import io.apogeemq.namesrv.controller.model.Answer;
import io.apogeemq.namesrv.controller.model.ApplyBrokerId;
import io.apogeemq.namesrv.controller.model.BrokerGroup;
import io.apogeemq.namesrv.controller.model.ChangeInSyncSet;
import io.apogeemq.namesrv.controller.model.ControllerState;
import io.apogeemq.namesrv.controller.model.RegisterBroker;
import io.apogeemq.namesrv.controller.model.RemoveBrokers;
import io.apogeemq.namesrv.controller.raft.Consensus;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.AlterSyncStateSetRequestHeader;
import io.apogeemq.remoting.protocol.controller.ApplyBrokerIdRequestHeader;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.controller.ChooseLogRequestHeader;
import io.apogeemq.remoting.protocol.controller.CleanBrokerDataRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatRequestHeader;
import io.apogeemq.remoting.protocol.controller.ControllerHeartbeatResponseHeader;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.controller.GetReplicaInfoRequestHeader;
import io.apogeemq.remoting.protocol.controller.MasterHeader;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.NextBrokerIdResponseHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerRequestHeader;
import io.apogeemq.remoting.protocol.controller.RegisterToControllerResponseHeader;
import io.apogeemq.remoting.protocol.controller.StoreHistoryHeader;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateSet;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.transport.RemotingException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers brokers and tools about broker groups. Only the leader does, others refuse with 2007, so
 * that nobody acts on old data.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * <p>Threads: any; responses are sent when commands are committed.
 */
final class GroupProcessor {
    private static final Logger log = LoggerFactory.getLogger(GroupProcessor.class);
    private static final int HEARTBEAT_CHECKS = 25;
    private static final int HEARTBEAT_CHECK_MILLIS = 100; // clients wait for 3 s in all
    private static final int MAX_TEXT = 255;
    private static final int MAX_PORT = 65_535;

    private final Consensus raft;
    private final Heartbeats heartbeats;
    private final Elections elections;
    private final Hearings hearings;
    private final Disputes disputes;
    private final ScheduledExecutorService timer;

    GroupProcessor(
            Consensus raft,
            Heartbeats heartbeats,
            Elections elections,
            ScheduledExecutorService timer) {
        this.raft = raft;
        this.heartbeats = heartbeats;
        this.elections = elections;
        this.hearings = elections.hearings();
        this.disputes = elections.disputes();
        this.timer = timer;
    }

    /** BROKER_HEARTBEAT (904). The response renews the lease of the master that it names. */
    void heartbeat(RemotingCommand request, Reply reply) {
        var header = ControllerHeartbeatRequestHeader.read(request.fields());
        String brokerName = header.broker().brokerName();
        if (isMember(brokerName, header.broker().brokerId()) && !isReplaced(header)) {
            heartbeats.onHeartbeat(header, reply.connection());
        }
        if (!reply.isWanted()) {
            reply.succeed(MasterHeader.NONE); // not sent, but counted in the metrics
            return;
        }
        read(
                reply,
                confirmed -> {
                    if (isReplaced(header)) {
                        throw new RequestRefused(
                                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                                "a broker at another address has registered with this id");
                    }
                    long id = header.broker().brokerId();
                    if (mustRegister(header)) {
                        throw new RequestRefused(
                                ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                                "the controllers do not know this id any more");
                    }
                    boolean isElecting = elections.isRunning(brokerName);
                    // Read after that: an election may have ended since the state was confirmed.
                    Optional<BrokerGroup> group = raft.state().group(brokerName);
                    group.filter(it -> header.disputedEpoch() == it.epoch())
                            .filter(it -> isMember(brokerName, id))
                            .ifPresent(it -> disputes.raise(it, id));
                    if (group.filter(disputes::isOpen).isPresent()) {
                        reply.succeed(ControllerHeartbeatResponseHeader.DISPUTED);
                        return;
                    }
                    if (group.isEmpty()
                            || isElecting
                            || hearings.isUnderWay(brokerName)
                            || hearings.isHeldBack(group.get(), id)) {
                        reply.succeed(MasterHeader.NONE);
                        return;
                    }
                    reply.succeed(
                            elections.outlook(group.get()),
                            GroupAnswers.inSync(group.get()).toJson());
                });
    }

    /** A separate broker whose id was removed goes on as it is. One whose registration was forgotten repeats it. */
    private boolean mustRegister(ControllerHeartbeatRequestHeader heartbeat) {
        String name = heartbeat.broker().brokerName();
        long id = heartbeat.broker().brokerId();
        Optional<BrokerGroup> group = raft.state().group(name);
        if (isMember(name, id)) {
            return heartbeat.minCopies() > 0
                    && group.filter(it -> it.address(id).isEmpty()).isPresent();
        }
        return heartbeat.standing() != ControllerHeartbeatRequestHeader.Standing.ELSEWHERE
                || (heartbeat.minCopies() > 0 && group.filter(it -> id >= it.nextId()).isPresent());
    }

    /** Only for brokers of ours: RocketMQ's send heartbeats before they have registered. */
    private boolean isReplaced(ControllerHeartbeatRequestHeader heartbeat) {
        var broker = heartbeat.broker();
        return heartbeat.waitsForSyncStateSet()
                && otherAddress(broker.brokerName(), broker.brokerId(), broker.brokerAddr())
                        .isPresent();
    }

    /** Where this id is registered, if not at this address. */
    private Optional<String> otherAddress(String brokerName, long id, String address) {
        return raft.state()
                .group(brokerName)
                .map(it -> it.address(id))
                .filter(it -> !it.isEmpty() && !it.equals(address));
    }

    /** Others are not remembered, so that memory is bounded. */
    private boolean isMember(String brokerName, long id) {
        return raft.state()
                .group(brokerName)
                .filter(it -> it.members().containsKey(id))
                .isPresent();
    }

    /** CONTROLLER_GET_NEXT_BROKER_ID (1012). */
    void nextBrokerId(RemotingCommand request, Reply reply) {
        var header = request.fields().as(BrokerNameHeader.class);
        read(
                reply,
                state ->
                        reply.succeed(
                                new NextBrokerIdResponseHeader(
                                        header.clusterName(),
                                        header.brokerName(),
                                        state.group(header.brokerName())
                                                .map(BrokerGroup::nextId)
                                                .orElse(BrokerGroup.FIRST_ID))));
    }

    /** CONTROLLER_APPLY_BROKER_ID (1013). */
    void applyBrokerId(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ApplyBrokerIdRequestHeader.class);
        answer(
                reply,
                raft.submit(
                        new ApplyBrokerId(
                                text("clusterName", header.clusterName()),
                                text("brokerName", header.brokerName()),
                                header.appliedBrokerId(),
                                text("registerCheckCode", header.registerCheckCode()))),
                answer ->
                        reply.succeed(
                                new BrokerNameHeader(header.clusterName(), header.brokerName())));
    }

    /** GET_STORE_HISTORY (30040). */
    void storeHistory(RemotingCommand request, Reply reply) {
        var header = request.fields().as(RegisterToControllerRequestHeader.class);
        read(
                reply,
                state -> {
                    requireFreeId(header);
                    reply.succeed(
                            state.group(header.brokerName())
                                    .map(
                                            it ->
                                                    GroupAnswers.history(
                                                            it, header.brokerId(), heartbeats))
                                    .orElse(StoreHistoryHeader.NONE));
                });
    }

    /** A broker may move to another address, but not while it still runs at the old one. */
    private void requireFreeId(RegisterToControllerRequestHeader asking) {
        Optional<String> owner =
                otherAddress(asking.brokerName(), asking.brokerId(), asking.brokerAddress())
                        .filter(
                                it ->
                                        heartbeats.isAliveAt(
                                                asking.brokerName(), asking.brokerId(), it));
        if (owner.isPresent()) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_BROKER_ID_INVALID,
                    "id '"
                            + asking.brokerId()
                            + "' belongs to the running broker '"
                            + owner.get()
                            + "'. If this store is a copy of that one's, stop this broker, delete the"
                            + " files brokerIdentity* in its store, and start it: it gets an id of its own");
        }
    }

    /** CONTROLLER_REGISTER_BROKER (1003). */
    void register(RemotingCommand request, Reply reply) {
        var header = request.fields().as(RegisterToControllerRequestHeader.class);
        String brokerName = header.brokerName();
        RegisterBroker registration =
                new RegisterBroker(
                        brokerName,
                        header.brokerId(),
                        address(header.brokerAddress()),
                        header.generation());
        requireFreeId(header);
        // First, since the new process may send a heartbeat before the registration is committed.
        if (isMember(brokerName, header.brokerId())) {
            hearings.onRegister(brokerName, header.brokerId());
            heartbeats.onRegister(
                    brokerName, header.brokerId(), registration.address(), reply.connection());
        }
        answer(
                reply,
                raft.submit(registration),
                answer -> {
                    BrokerGroup group = answer.group().orElseThrow();
                    reply.succeed(
                            new RegisterToControllerResponseHeader(
                                    header.clusterName(), brokerName, GroupAnswers.master(group)),
                            GroupAnswers.inSync(group).toJson());
                });
    }

    /** CONTROLLER_ELECT_MASTER (1002), from a broker without a master or from an operator. */
    void electMaster(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ElectMasterRequestHeader.class);
        boolean namesBroker = header.brokerId() != ElectMasterRequestHeader.NO_BROKER;
        BrokerGroup group =
                raft.state()
                        .group(header.brokerName())
                        .filter(it -> !namesBroker || it.members().containsKey(header.brokerId()))
                        .orElseThrow(() -> unregistered(header));
        if (header.designateElect() && namesBroker) {
            answerElection(reply, group, elections.elect(group, header.brokerId()));
        } else {
            electBest(group, header.brokerId(), reply, HEARTBEAT_CHECKS);
        }
    }

    /**
     * RocketMQ's brokers ask for a master before their first heartbeat, and again only after 5 s. So
     * this waits for the heartbeat.
     */
    private void electBest(BrokerGroup group, long asking, Reply reply, int checksLeft) {
        if (checksLeft > 0 && heartbeats.isFirstAwaited(group.name(), asking)) {
            timer.schedule(
                    () -> electBest(group, asking, reply, checksLeft - 1),
                    HEARTBEAT_CHECK_MILLIS,
                    TimeUnit.MILLISECONDS);
        } else {
            answerElection(reply, group, elections.electBest(group));
        }
    }

    /** SHOW_LOG (30432), from a broker without a master. */
    void showLog(RemotingCommand request, Reply reply) {
        var header = request.fields().as(ElectMasterRequestHeader.class);
        if (!isMember(header.brokerName(), header.brokerId())) {
            throw unregistered(header);
        }
        if (request.body().readableBytes() > MemberLog.MAX_BYTES) {
            throw RequestRefused.invalid(
                    "a log is described in at most " + MemberLog.MAX_BYTES + " bytes");
        }
        if (request.body().isReadable()) {
            hearings.show(
                    header.brokerName(),
                    header.brokerId(),
                    WireJson.read(request.bodyBytes(), MemberLog.class));
        }
        read(
                reply,
                state ->
                        raft.state()
                                .group(header.brokerName())
                                .flatMap(it -> elections.undecided(it, Set.of(header.brokerId())))
                                .ifPresentOrElse(reply::succeedWith, reply::succeed));
    }

    /** CHOOSE_LOG (30433), from an operator. */
    void chooseLog(RemotingCommand request, Reply reply) {
        var header = ChooseLogRequestHeader.read(request.fields());
        BrokerGroup group =
                raft.state()
                        .group(header.brokerName())
                        .filter(it -> raft.isLeading())
                        .orElseThrow(
                                () ->
                                        raft.isLeading()
                                                ? unknown(header.brokerName())
                                                : notLeader());
        log.info(
                "an operator chooses among the logs broker={} choice={}",
                group.name(),
                header.choice());
        answerElection(reply, group, elections.choose(group, header.choice()));
    }

    private static RequestRefused unknown(String brokerName) {
        return new RequestRefused(
                ResponseCode.CONTROLLER_BROKER_METADATA_NOT_EXIST,
                "broker '" + brokerName + "' is unknown");
    }

    private static void answerElection(
            Reply reply, BrokerGroup group, CompletableFuture<Answer> elected) {
        elected.whenComplete(
                (answer, failure) -> {
                    if (failure != null) {
                        fail(reply, failure);
                        return;
                    }
                    BrokerGroup after = answer.group().orElse(group);
                    reply.send(
                            RemotingCommand.response(
                                    answer.code(),
                                    answer.isSuccess() ? null : answer.remark(),
                                    GroupAnswers.master(after),
                                    GroupAnswers.members(after).toJson()));
                });
    }

    private RequestRefused unregistered(ElectMasterRequestHeader header) {
        return raft.isLeading()
                ? new RequestRefused(
                        ResponseCode.CONTROLLER_BROKER_NEED_TO_BE_REGISTERED,
                        "broker '"
                                + header.brokerName()
                                + "' has no member "
                                + header.brokerId()
                                + "; mqadmin getSyncStateSet shows those that it has")
                : notLeader();
    }

    private static RequestRefused notLeader() {
        return new RequestRefused(
                ResponseCode.CONTROLLER_NOT_LEADER,
                "this controller is not the leader; request 1005 tells which one is");
    }

    /** CONTROLLER_ALTER_SYNC_STATE_SET (1001), from a master. */
    void changeInSyncSet(RemotingCommand request, Reply reply) {
        var header = request.fields().as(AlterSyncStateSetRequestHeader.class);
        SyncStateSet wanted = WireJson.read(request.bodyBytes(), SyncStateSet.class);
        SortedSet<Long> live =
                raft.state()
                        .group(header.brokerName())
                        .map(heartbeats::ready)
                        .orElseGet(TreeSet::new);
        answer(
                reply,
                raft.submit(
                        new ChangeInSyncSet(
                                header.brokerName(),
                                header.masterBrokerId(),
                                header.masterEpoch(),
                                new TreeSet<>(wanted.syncStateSet()),
                                wanted.syncStateSetEpoch(),
                                live)),
                answer -> {
                    SyncStateSet now = GroupAnswers.inSync(answer.group().orElseThrow());
                    reply.succeed(
                            out -> out.put("newSyncStateSetEpoch", now.syncStateSetEpoch()),
                            now.toJson());
                });
    }

    /** CONTROLLER_GET_REPLICA_INFO (1004), from brokers that follow changes. */
    void replicaInfo(RemotingCommand request, Reply reply) {
        String brokerName = request.fields().as(GetReplicaInfoRequestHeader.class).brokerName();
        read(
                reply,
                state -> {
                    BrokerGroup group =
                            state.group(brokerName).orElseThrow(() -> unknown(brokerName));
                    reply.succeed(GroupAnswers.master(group), GroupAnswers.inSync(group).toJson());
                });
    }

    /** CONTROLLER_GET_SYNC_STATE_DATA (1006), for tools. */
    void syncStateData(RemotingCommand request, Reply reply) {
        var brokerNames = WireJson.array(request.bodyBytes()).toStrings();
        read(
                reply,
                state -> {
                    Map<String, SyncStateData.Group> groups = new TreeMap<>();
                    Map<String, Undecided> undecided = new TreeMap<>();
                    boolean wantsAll = brokerNames.contains(SyncStateData.ALL_NAMES);
                    for (String brokerName : wantsAll ? state.groups().keySet() : brokerNames) {
                        Optional<BrokerGroup> group = state.group(brokerName);
                        group.ifPresent(it -> groups.put(brokerName, elections.replicas(it)));
                        group.flatMap(it -> elections.undecided(it, heartbeats.alive(it)))
                                .ifPresent(it -> undecided.put(brokerName, it));
                    }
                    reply.succeedWith(new SyncStateData(groups, undecided, elections.sickNodes()));
                });
    }

    /** CLEAN_BROKER_DATA (1011), from an operator. */
    void removeBrokers(RemotingCommand request, Reply reply) {
        var header = request.fields().as(CleanBrokerDataRequestHeader.class);
        Optional<BrokerGroup> group = raft.state().group(header.brokerName());
        SortedSet<Long> protectedIds =
                header.isCleanLivingBroker()
                        ? new TreeSet<>()
                        : group.map(heartbeats::alive).orElseGet(TreeSet::new);
        answer(
                reply,
                raft.submit(
                        new RemoveBrokers(
                                header.brokerName(),
                                ids(header.brokerControllerIdsToClean()),
                                protectedIds)),
                answer -> {
                    log.info(
                            "brokers removed by an operator broker={} ids={}",
                            header.brokerName(),
                            header.brokerControllerIdsToClean());
                    reply.succeed();
                });
    }

    private static SortedSet<Long> ids(String separated) {
        SortedSet<Long> ids = new TreeSet<>();
        for (String id : separated.split(";", -1)) {
            if (!id.isBlank()) {
                try {
                    ids.add(Long.parseLong(id.trim()));
                } catch (NumberFormatException e) {
                    throw new RequestRefused(
                            ResponseCode.CONTROLLER_INVALID_CLEAN_BROKER_METADATA,
                            "'" + separated + "' is no list of broker ids such as 1;2");
                }
            }
        }
        return ids;
    }

    private static String text(String name, String value) {
        if (value.isEmpty() || value.length() > MAX_TEXT) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    name + " has " + value.length() + " characters; it must have 1 to " + MAX_TEXT);
        }
        return value;
    }

    private static String address(String value) {
        int colon = value.lastIndexOf(':');
        String port = value.substring(colon + 1);
        if (colon < 1 || !port.matches("[1-9][0-9]{0,4}") || Integer.parseInt(port) > MAX_PORT) {
            throw new RequestRefused(
                    ResponseCode.CONTROLLER_INVALID_REQUEST,
                    "brokerAddress '" + value + "' is not an address of the form host:port");
        }
        return text("brokerAddress", value);
    }

    /** Answers from the state that the group has agreed on. */
    private void read(Reply reply, Consumer<ControllerState> answer) {
        raft.confirmedState()
                .thenAccept(answer)
                .exceptionally(
                        failure -> {
                            fail(reply, failure);
                            return null;
                        });
    }

    static void answer(Reply reply, CompletableFuture<Answer> decided, Consumer<Answer> onSuccess) {
        decided.thenAccept(
                        answer -> {
                            if (!answer.isSuccess()) {
                                throw new RequestRefused(answer.code(), answer.remark());
                            }
                            onSuccess.accept(answer);
                        })
                .exceptionally(
                        failure -> {
                            fail(reply, failure);
                            return null;
                        });
    }

    private static void fail(Reply reply, Throwable failure) {
        Throwable cause = RemotingException.causeOf(failure);
        if (cause instanceof RequestRefused refused) {
            reply.fail(refused.responseCode(), refused.getMessage());
            return;
        }
        log.error("request failed peer={}", reply.connection().remoteAddress(), cause);
        reply.fail(ResponseCode.SYSTEM_ERROR, "internal error; the controller's log has the cause");
    }
}
