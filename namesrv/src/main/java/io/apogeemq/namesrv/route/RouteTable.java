package io.apogeemq.namesrv.route;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.namesrv.route.RegistryStatus.BrokerName;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.WaitingBroker;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.transport.Connection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * The registry of brokers and topics, as a sequence of immutable snapshots. An address is in a
 * group exactly as long as it is in {@link BrokerLiveness}.
 *
 * <p>Source: wire spec, requests-namesrv, sections 2, 3, 11 and 12. A registration is parsed
 * completely before any of it is applied.
 *
 * <p>Threads: changed on the registry thread only; any thread reads the snapshot.
 */
public final class RouteTable {
    private final BrokerLiveness liveness;
    private final RegistryLimits limits;
    private final WriteBans bans;
    private final StandIns standIns;
    private final TopicsByBroker placed = new TopicsByBroker();

    /** Deleted topics, by brokers that may still have them. Confined to: registry. */
    private final Map<String, Set<String>> unconfirmedDeletions = new HashMap<>();

    private volatile RouteSnapshot snapshot = RouteSnapshot.EMPTY; // written by: registry

    // written by: peers, on a node
    private final ClientDismissal clients = new ClientDismissal();
    private volatile BorrowedRoutes borrowed = BorrowedRoutes.NONE;
    private volatile boolean isTroubled;

    /** Without brokers. */
    public RouteTable(BrokerLiveness liveness, RegistryLimits limits) {
        this.liveness = liveness;
        this.limits = limits;
        this.bans = new WriteBans(limits.brokers());
        this.standIns = new StandIns(liveness);
    }

    RouteSnapshot snapshot() {
        return snapshot;
    }

    BrokerLiveness liveness() {
        return liveness;
    }

    StandIns standIns() {
        return standIns;
    }

    ClientDismissal clients() {
        return clients;
    }

    /** For a port at which no broker registers. */
    public ConnectionListener clientListener() {
        return clients;
    }

    BorrowedRoutes borrowed() {
        return borrowed;
    }

    void borrow(BorrowedRoutes now) {
        borrowed = now;
    }

    boolean isTroubled() {
        return isTroubled;
    }

    void setTroubled(boolean now) {
        isTroubled = now;
    }

    /** Counts brokers and topics. */
    public RegistryStatus status() {
        RouteSnapshot now = snapshot;
        Map<String, BrokerName> names = new HashMap<>();
        liveness.departed()
                .clusters()
                .forEach(
                        (name, cluster) ->
                                names.put(name, new BrokerName(cluster, name, false, 0)));
        now.groups().forEach((name, group) -> names.put(name, group.status()));
        return new RegistryStatus(
                liveness.count(),
                now.topics().count(),
                now.topics().placements(),
                limits,
                List.copyOf(names.values()));
    }

    /** The broker names that have lost their last member. */
    GoneBrokers gone(List<WaitingBroker> waiting) {
        RouteSnapshot now = snapshot;
        return new GoneBrokers(
                liveness.departed().all().stream()
                        .filter(it -> now.group(it.brokerName()).isEmpty())
                        .filter(it -> !borrowed.lenders().containsKey(it.brokerName()))
                        .toList(),
                waiting,
                liveness.departed().retired(),
                true);
    }

    /** Lasts until its master registers a topic that takes sends. */
    void retire(String brokerName) {
        liveness.departed().setRetired(brokerName, true);
        if (snapshot.group(brokerName).isEmpty()) {
            liveness.departed().setClosed(brokerName, true);
        }
    }

    /** Registers a broker, or says why not. */
    RegistrationOutcome register(Registration broker, boolean dropsUnnamedTopics) {
        BrokerGroup before = groupOf(broker);
        Optional<LiveBroker> holder = otherHolderOfTheId(broker, before);
        if (holder.isPresent() && isOfLaterTerm(holder.get(), broker)) {
            remove(broker.address(), broker.brokerName());
            return new RegistrationOutcome.Superseded(holder.get().address().address());
        }
        boolean isFirst = before.address(broker.brokerId()).isEmpty();
        if (isFirst && broker.isChangeOfOneTopic()) {
            return new RegistrationOutcome.Incomplete();
        }
        if (liveness.find(broker.address()).isEmpty() && liveness.count() >= limits.brokers()) {
            return new RegistrationOutcome.Full(broker.topics().topics().size());
        }
        BrokerGroup group = before.with(broker);
        if (decidesTopics(broker, group) && needsAllTopics(broker, before)) {
            return new RegistrationOutcome.Differs();
        }
        removeFormerRegistration(broker, before);
        holder.ifPresent(old -> liveness.remove(old.address()));
        if (bans.isEndedBy(broker)) {
            setClosedForWriting(broker.brokerName(), false);
        }
        TopicIndex.Edit topics = snapshot.topics().edit();
        int leftOut = 0;
        if (decidesTopics(broker, group)) {
            dropTopics(broker, dropsUnnamedTopics, topics);
            leftOut = putTopics(broker, group, isFirst || isNewVersion(broker), topics);
        }
        liveness.put(broker);
        standIns.onChange(before, group);
        snapshot = snapshot.with(group, topics.done());
        if (broker.isMaster()
                && liveness.departed().isRetired(broker.brokerName())
                && hasWritableTopic(broker.brokerName())) {
            liveness.departed().setRetired(broker.brokerName(), false);
        }
        if (leftOut > 0) {
            liveness.find(broker.address()).ifPresent(LiveBroker::mustRegister);
            return new RegistrationOutcome.Full(leftOut);
        }
        return masterFor(broker);
    }

    /** A live broker that would lose its id or address to this one. */
    Optional<LiveBroker> rivalOf(Registration broker) {
        return liveness.all().stream()
                .filter(live -> losesItsId(live, broker) || losesItsAddress(live, broker))
                .filter(live -> live.connection() != broker.connection())
                .filter(live -> live.connection().isOpen())
                .findFirst();
    }

    /** With terms, the later one wins. */
    private static boolean losesItsId(LiveBroker live, Registration broker) {
        return live.brokerName().equals(broker.brokerName())
                && live.brokerId() == broker.brokerId()
                && !live.address().address().equals(broker.address().address())
                && !isOfLaterTerm(live, broker)
                && !isSuccessor(broker, live);
    }

    private static boolean losesItsAddress(LiveBroker live, Registration broker) {
        return live.brokerName().equals(broker.brokerName())
                ? live.brokerId() != broker.brokerId()
                        && live.address().address().equals(broker.address().address())
                : live.address().equals(broker.address());
    }

    /** Groups that elect their master count terms from 1. */
    private static boolean isSuccessor(Registration broker, LiveBroker holder) {
        long term = holder.dataVersion().stateVersion();
        return term > 0 && broker.topics().dataVersion().stateVersion() > term;
    }

    /** Whether the broker at this address registered over this connection. */
    boolean isRegisteredOver(Connection connection, BrokerAddress address) {
        return liveness.find(address).filter(it -> it.connection() == connection).isPresent();
    }

    private BrokerGroup groupOf(Registration broker) {
        return snapshot.group(broker.brokerName())
                .orElseGet(() -> BrokerGroup.of(broker.address().cluster(), broker.brokerName()));
    }

    private Optional<LiveBroker> otherHolderOfTheId(Registration broker, BrokerGroup group) {
        boolean isOther =
                group.address(broker.brokerId())
                        .filter(address -> !address.equals(broker.address().address()))
                        .isPresent();
        return isOther ? member(broker.brokerName(), broker.brokerId()) : Optional.empty();
    }

    private Optional<LiveBroker> member(String brokerName, long brokerId) {
        return liveness.members(brokerName).stream()
                .filter(live -> live.brokerId() == brokerId)
                .findFirst();
    }

    private static boolean isOfLaterTerm(LiveBroker holder, Registration broker) {
        return holder.dataVersion().stateVersion() > broker.topics().dataVersion().stateVersion();
    }

    /** Removes a former registration of the same process under another broker name or cluster. */
    private void removeFormerRegistration(Registration broker, BrokerGroup group) {
        BrokerAddress address = broker.address();
        liveness.find(address)
                .filter(earlier -> !earlier.brokerName().equals(broker.brokerName()))
                .ifPresent(earlier -> remove(address, earlier.brokerName()));
        boolean isKnownInAnotherCluster =
                group.hasMemberAt(address.address()) && liveness.find(address).isEmpty();
        if (isKnownInAnotherCluster) {
            for (LiveBroker live : liveness.all()) {
                boolean isSelf =
                        live.brokerName().equals(broker.brokerName())
                                && live.address().address().equals(address.address());
                if (isSelf) {
                    liveness.remove(live.address());
                }
            }
        }
    }

    /** The master, or the first slave if the release supports acting masters. */
    private static boolean decidesTopics(Registration broker, BrokerGroup group) {
        return broker.isMaster()
                || broker.knowsActingMaster() && group.hasSmallestId(broker.brokerId());
    }

    private boolean isNewVersion(Registration broker) {
        return liveness.find(broker.address())
                .map(known -> !known.dataVersion().equals(broker.topics().dataVersion()))
                .orElse(true);
    }

    /** Returns the number of new topics that had no room. */
    private int putTopics(
            Registration broker, BrokerGroup group, boolean takesAll, TopicIndex.Edit topics) {
        boolean isStandIn = !broker.isMaster() && group.data().enableActingMaster();
        TopicConfigTable table = broker.topics();
        int leftOut = 0;
        for (TopicConfig config : table.topics().values()) {
            int perm = isStandIn ? config.perm() & ~QueuePermission.WRITE : config.perm();
            QueueData queues = QueueData.of(broker.brokerName(), config).withPerm(perm);
            TopicOnBroker taken =
                    TopicOnBroker.open(
                                    queues,
                                    Optional.ofNullable(table.mappings().get(config.topicName())))
                            .closedForWriting(bans.contains(broker.brokerName()));
            Optional<TopicPlacement> known = topics.find(config.topicName());
            Optional<TopicOnBroker> knownHere = known.flatMap(t -> t.on(broker.brokerName()));
            boolean isTaken =
                    takesAll ? !knownHere.equals(Optional.of(taken)) : isOther(knownHere, taken);
            if (knownHere.isEmpty() && !topics.hasRoom(config.topicName(), 1, limits)) {
                leftOut++;
            } else if (isTaken) {
                placed.put(config.topicName(), taken, topics);
            }
        }
        return leftOut;
    }

    /** Compares the topics too, so that any later registration repairs a missed change. */
    private static boolean isOther(Optional<TopicOnBroker> known, TopicOnBroker taken) {
        return known.isEmpty() || !known.get().isSameRegistration(taken);
    }

    /** A group with acting masters may have closed its topics, which no digest shows. */
    private boolean needsAllTopics(Registration broker, BrokerGroup before) {
        return broker.changes().isPresent()
                && (before.data().enableActingMaster()
                        || !placed.wouldMatch(
                                broker.brokerName(), broker.changes().get(), snapshot.topics()));
    }

    private void dropTopics(Registration broker, boolean dropsUnnamed, TopicIndex.Edit topics) {
        if (broker.changes().isPresent()) {
            for (String topic : broker.changes().get().deleted()) {
                placed.remove(topic, broker.brokerName(), topics);
            }
            unconfirmedDeletions.remove(broker.brokerName()); // the digest vouches for the rest
        } else if (broker.hasAllTopics() || !broker.isChangeOfOneTopic()) {
            if (broker.hasAllTopics() || dropsUnnamed) {
                dropUnnamed(broker, topics);
            }
            dropDeleted(broker, topics);
        }
    }

    private void dropUnnamed(Registration broker, TopicIndex.Edit topics) {
        for (String topic : placed.of(broker.brokerName())) {
            if (!broker.topics().topics().containsKey(topic)) {
                placed.remove(topic, broker.brokerName(), topics);
            }
        }
    }

    private void dropDeleted(Registration broker, TopicIndex.Edit topics) {
        Set<String> asked = unconfirmedDeletions.remove(broker.brokerName());
        if (asked == null) {
            return;
        }
        for (String topic : asked) {
            if (!broker.topics().topics().containsKey(topic)) {
                placed.remove(topic, broker.brokerName(), topics);
            }
        }
    }

    private RegistrationOutcome masterFor(Registration broker) {
        if (broker.isMaster()) {
            return RegistrationOutcome.Accepted.WITHOUT_MASTER;
        }
        return member(broker.brokerName(), BrokerData.MASTER_ID)
                .map(
                        master ->
                                new RegistrationOutcome.Accepted(
                                        master.address().address(), master.haServerAddr()))
                .orElse(RegistrationOutcome.Accepted.WITHOUT_MASTER);
    }

    /**
     * Removes a broker that unregistered, disconnected or fell silent. A group without members
     * loses its topics; one that waits for an acting master becomes read-only.
     *
     * @return false if it was not registered
     */
    boolean remove(BrokerAddress address, String brokerName) {
        boolean isThere =
                liveness.find(address).filter(b -> b.brokerName().equals(brokerName)).isPresent();
        if (!isThere) {
            return false;
        }
        LiveBroker leaving = liveness.find(address).orElseThrow();
        bans.onDeparture(leaving);
        liveness.remove(address);
        if (leaving.brokerId()
                == BrokerData.MASTER_ID) { // without one, routes may close by themselves
            liveness.departed().setClosed(brokerName, !hasWritableTopic(brokerName));
        }
        BrokerGroup before = snapshot.requireGroup(brokerName);
        BrokerGroup group = before.without(address.address());
        standIns.onChange(before, group);
        TopicIndex.Edit topics = snapshot.topics().edit();
        if (group.isEmpty()) {
            unconfirmedDeletions.remove(brokerName);
            placed.of(brokerName).forEach(topic -> placed.remove(topic, brokerName, topics));
        } else if (group.data().enableActingMaster() && !group.hasMaster()) {
            change(brokerName, queues -> queues.closedForWriting(true), topics);
        }
        snapshot = snapshot.with(group, topics.done());
        return true;
    }

    private boolean hasWritableTopic(String brokerName) {
        return placed.of(brokerName).stream()
                .filter(topic -> !TopicName.isRetry(topic)) // a closed master may keep these open
                .flatMap(topic -> snapshot.topics().find(topic).stream())
                .flatMap(topic -> topic.on(brokerName).stream())
                .anyMatch(it -> QueuePermission.isWritable(it.queues().perm()));
    }

    /**
     * Removes or restores the write permission of all topics of a broker name, future ones
     * included. {@link WriteBans} says for how long.
     *
     * @return number of topics of the broker
     */
    int setClosedForWriting(String brokerName, boolean closed) {
        liveness.departed().setClosed(brokerName, closed);
        if (snapshot.group(brokerName).isEmpty()) { // a set that runs is only closed for a while
            liveness.departed().setRetired(brokerName, closed);
        }
        if (closed) {
            liveness.members(brokerName).forEach(bans::add);
        } else {
            bans.lift(brokerName);
        }
        TopicIndex.Edit topics = snapshot.topics().edit();
        int count = change(brokerName, queues -> queues.closedForWriting(closed), topics);
        snapshot = snapshot.with(topics.done());
        return count;
    }

    /**
     * Removes a topic that a tool has deleted on the brokers of a cluster. A broker may still have
     * it if it was created again, or if the tool named no cluster and there are several. Its next
     * registration decides then.
     *
     * @param cluster empty if not named
     */
    void deleteTopic(String topic, String cluster) {
        List<BrokerGroup> groups =
                snapshot.topics().find(topic).stream()
                        .flatMap(known -> known.brokerNames().stream())
                        .map(snapshot::requireGroup)
                        .filter(group -> cluster.isEmpty() || group.cluster().equals(cluster))
                        .toList();
        boolean isOneCluster = groups.stream().map(BrokerGroup::cluster).distinct().count() == 1;
        List<String> certain = new ArrayList<>();
        for (BrokerGroup group : groups) {
            String brokerName = group.data().brokerName();
            List<LiveBroker> members = liveness.members(brokerName);
            if (isOneCluster && members.stream().noneMatch(LiveBroker::registersAllTopics)) {
                certain.add(brokerName);
            } else {
                unconfirmedDeletions
                        .computeIfAbsent(brokerName, name -> new HashSet<>())
                        .add(topic);
            }
            members.forEach(LiveBroker::mustRegister);
        }
        deleteTopic(topic, certain);
    }

    /** Removes a topic from these brokers; they register it again if they still have it. */
    void deleteTopic(String topic, Collection<String> brokerNames) {
        TopicIndex.Edit topics = snapshot.topics().edit();
        for (String brokerName : brokerNames) {
            placed.remove(topic, brokerName, topics);
        }
        snapshot = snapshot.with(topics.done());
    }

    /**
     * Adds a topic on these brokers, which must be registered.
     *
     * @return false if the registry is full
     */
    boolean addTopic(String topic, List<QueueData> queues) {
        TopicIndex.Edit topics = snapshot.topics().edit();
        Set<String> newBrokers = new HashSet<>();
        for (QueueData here : queues) {
            snapshot.requireGroup(here.brokerName());
            if (topics.find(topic).flatMap(known -> known.on(here.brokerName())).isEmpty()) {
                newBrokers.add(here.brokerName());
            }
        }
        if (!newBrokers.isEmpty() && !topics.hasRoom(topic, newBrokers.size(), limits)) {
            return false;
        }
        for (QueueData here : queues) {
            TopicOnBroker added =
                    TopicOnBroker.open(here, Optional.empty())
                            .closedForWriting(bans.contains(here.brokerName()));
            placed.put(topic, added, topics);
        }
        snapshot = snapshot.with(topics.done());
        for (QueueData here : queues) {
            liveness.members(here.brokerName()).forEach(LiveBroker::mustRegister);
        }
        return true;
    }

    private int change(
            String brokerName, UnaryOperator<TopicOnBroker> change, TopicIndex.Edit topics) {
        List<String> affected = placed.of(brokerName);
        for (String topic : affected) {
            TopicOnBroker before =
                    topics.find(topic).flatMap(it -> it.on(brokerName)).orElseThrow();
            TopicOnBroker after = change.apply(before);
            if (!after.equals(before)) {
                placed.put(topic, after, topics);
            }
        }
        return affected.size();
    }
}
