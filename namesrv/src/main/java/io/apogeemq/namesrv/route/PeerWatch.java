package io.apogeemq.namesrv.route;

import static io.apogeemq.remoting.client.HostAndPort.hostOf;

import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.namesrv.route.NodeFitness.Trouble;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.remoting.transport.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares what the name server of a node hears with what the other nodes hear. It borrows the routes that they know
 * better, and sends clients away while this node can't serve them.
 *
 * <p>Threads: owns {@code peers}, which takes a turn each second and waits for nothing. Any asks.
 */
public final class PeerWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerWatch.class);
    private static final long TURN_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long STALL_NANOS = Duration.ofMillis(1500).toNanos();

    /**
     * The cluster around a node.
     *
     * @param nameServers the addresses on the other nodes; none while this one waits for its founding
     * @param controllers the addresses of all
     * @param members the nodes of each replica set
     */
    public record Surroundings(
            String self,
            List<String> nameServers,
            List<String> controllers,
            Set<String> sets,
            List<List<String>> members) {}

    private record Symptom(Trouble trouble, String reason) {}

    private final RouteTable routes;
    private final Machine machine;
    private final Supplier<Surroundings> surroundings;
    private final Caller probes;
    private final Caller lookups; // clients can fill these connections
    private final Loop loop;
    private volatile Consumer<Boolean> gateway = serves -> {};
    private volatile String reason = ""; // written by: peers

    // confined to peers
    private final Map<String, PeerProbe<PeerView>> peers = new TreeMap<>(); // by address
    private final Map<String, PeerProbe<SyncStateData>> controllers = new TreeMap<>();
    private final NodeFitness fitness = new NodeFitness();
    private Set<String> wanted = Set.of();
    private boolean hasJoined;
    private boolean hasAsked;
    private long dueNanos;

    public PeerWatch(RouteTable routes, Machine machine, Supplier<Surroundings> surroundings) {
        this.routes = routes;
        this.machine = machine;
        this.surroundings = surroundings;
        this.probes = machine.routingClient(ConnectionListener.NONE);
        this.lookups = machine.routingClient(ConnectionListener.NONE);
        this.dueNanos = machine.clock().nanoTime();
        this.loop = machine.loop("peers", this::turn, this::fail);
    }

    public PeerWatch start() {
        loop.start();
        return this;
    }

    /** Tells the node's gateway in each turn whether it is to serve. That must not block. */
    public void steer(Consumer<Boolean> serves) {
        gateway = serves;
    }

    /** Not ready while clients are better off at another node; otherwise empty. */
    public Optional<Health> health() {
        return Optional.of(reason).filter(it -> !it.isEmpty()).map(Health::notReady);
    }

    private long turn() {
        long now = machine.clock().nanoTime();
        if (dueNanos - now > 0) {
            return dueNanos - now;
        }
        dueNanos = now + TURN_NANOS;
        Surroundings around = surroundings.get();
        collect(peers, around.nameServers());
        collect(controllers, peers.isEmpty() ? List.of() : around.controllers());
        noteBrokers(around.self());
        Map<String, PeerView> views = new TreeMap<>();
        peers.forEach((address, it) -> it.answer().ifPresent(view -> views.put(address, view)));
        Map<String, LiveBroker> masters = routes.liveness().heardMasters();
        hasJoined |= !views.isEmpty() && !masters.isEmpty();
        noteLosses(views.values());
        Symptom symptom = symptom(around, views.values());
        boolean isCalm =
                symptom.trouble() == Trouble.NONE
                        && wanted.isEmpty()
                        && views.size() == peers.size();
        hasAsked = !isCalm || !hasAsked; // an idle node should seldom wake the others
        if (hasAsked) {
            ask();
        }
        act(symptom, views.values().stream().anyMatch(it -> !it.isTroubled()));
        borrow(around.sets(), masters, views);
        return TURN_NANOS;
    }

    private static <T> void collect(Map<String, PeerProbe<T>> all, List<String> planned) {
        all.keySet().retainAll(planned);
        planned.forEach(it -> all.computeIfAbsent(it, any -> new PeerProbe<>()).collect());
    }

    private void noteBrokers(String self) {
        Map<String, Connection> byNode = new HashMap<>();
        routes.liveness()
                .all()
                .forEach(it -> byNode.put(hostOf(it.address().address()), it.connection()));
        Optional.ofNullable(byNode.get(self)).ifPresent(it -> routes.clients().spare(self, it));
        peers.forEach(
                (address, peer) -> {
                    String node = hostOf(address);
                    Optional.ofNullable(byNode.get(node))
                            .ifPresentOrElse(
                                    it -> routes.clients().spare(node, it), peer::noteBrokersGone);
                });
    }

    /** A machine without power refuses no connection. Without a leader, the witnesses may be cut off themselves. */
    private void noteLosses(Collection<PeerView> views) {
        if (!views.isEmpty() && leadersAnswer().isPresent()) {
            peers.forEach(
                    (address, peer) -> {
                        String node = hostOf(address);
                        peer.noteHeardByOthers(views.stream().anyMatch(it -> it.hasBrokerOn(node)));
                    });
        }
    }

    private void ask() {
        peers.forEach((address, it) -> it.ask(probes, address, PeerView::request, PeerView::read));
        boolean knowsLeader = leadersAnswer().isPresent();
        controllers.forEach(
                (address, it) -> {
                    if (!knowsLeader || it.answer().isPresent()) {
                        it.ask(
                                probes,
                                address,
                                PeerWatch::sickNodesRequest,
                                answer -> SyncStateData.fromJson(answer.body()));
                    }
                });
    }

    private static RemotingCommand sickNodesRequest() {
        byte[] noSets = WireJson.bytes(out -> out.beginArray().endArray());
        return RemotingCommand.request(RequestCode.CONTROLLER_GET_SYNC_STATE_DATA, noSets);
    }

    /** Only a leader with a majority gives one. */
    private Optional<SyncStateData> leadersAnswer() {
        return controllers.values().stream().flatMap(it -> it.answer().stream()).findFirst();
    }

    private boolean isSilent(String node) {
        return peers.entrySet().stream()
                .anyMatch(it -> hostOf(it.getKey()).equals(node) && it.getValue().isSilent());
    }

    /** Otherwise clients would find nothing better there. */
    private boolean mayOthersElect() {
        List<String> running =
                peers.keySet().stream()
                        .filter(it -> peers.get(it).isSilent() && !peers.get(it).isGone())
                        .map(HostAndPort::hostOf)
                        .toList();
        long voters =
                controllers.keySet().stream()
                        .map(HostAndPort::hostOf)
                        .filter(running::contains)
                        .count();
        return 2 * voters > controllers.size();
    }

    /** One zone may have most nodes, but never most members of a set. A set that moves may have half of them there. */
    private boolean reachesNoSet(Surroundings around) {
        return !around.members().isEmpty()
                && around.members().stream()
                        .allMatch(
                                it -> 2 * it.stream().filter(this::isSilent).count() >= it.size());
    }

    private Symptom symptom(Surroundings around, Collection<PeerView> views) {
        var none = new Symptom(Trouble.NONE, "");
        long silent = peers.values().stream().filter(PeerProbe::isSilent).count();
        boolean hearsNone = silent == peers.size();
        // The larger part may have sets that work without controllers.
        boolean isInSmallerPart = hearsNone || 2 * silent > peers.size() + 1;
        if (leadersAnswer().isEmpty()
                && mayOthersElect()
                && (isInSmallerPart || reachesNoSet(around))) {
            String missing = isInSmallerPart ? "most nodes" : "the other members of its sets";
            return new Symptom(
                    hasJoined ? Trouble.CUT_OFF : Trouble.ALONE,
                    "this node is cut off: "
                            + (hearsNone ? "no other node answers" : missing + " don't answer"));
        }
        if (!hasJoined) {
            return none;
        }
        if (machine.ioStallNanos() > STALL_NANOS) {
            return new Symptom(Trouble.STALLED, "this node has a stuck io thread: check its disk");
        }
        if (leadersAnswer().stream()
                .flatMap(it -> it.sickNodes().stream())
                // Said of this node, that is from before the end of its pause.
                .filter(it -> it.symptom() != SickNode.Symptom.SILENT)
                .anyMatch(it -> it.isConfirmed() && it.name().equals(around.self()))) {
            return new Symptom(
                    Trouble.SICK,
                    "this node does not keep up with the others: run 'mqadmin doctor'");
        }
        return views.stream()
                .flatMap(
                        view ->
                                around.sets().stream()
                                        .flatMap(set -> view.masterNode(set).stream()))
                .filter(this::isSilent)
                .min(Comparator.naturalOrder())
                .map(
                        node ->
                                new Symptom(
                                        Trouble.BROKEN_LINK,
                                        "this node can't reach a master on " + node))
                .orElse(none);
    }

    /** Logs last, since the log may be on a disk that hangs. */
    private void act(Symptom symptom, boolean hasFitPeer) {
        fitness.turn(symptom.trouble(), hasFitPeer);
        String before = reason;
        reason = fitness.isUnfit() ? symptom.reason() : "";
        routes.setTroubled(symptom.trouble() != Trouble.NONE);
        routes.clients().set(fitness.closesLookups());
        gateway.accept(!fitness.closesGateway());
        if (reason.isEmpty() && !before.isEmpty()) {
            log.info("this node takes clients again");
        } else if (!reason.equals(before)) {
            log.warn("sending clients to the other nodes reason={}", reason);
        }
    }

    private void borrow(
            Set<String> sets, Map<String, LiveBroker> masters, Map<String, PeerView> views) {
        Map<String, String> lenders = new TreeMap<>();
        for (String set : sets) {
            views.entrySet().stream()
                    .filter(it -> knowsBetter(it.getValue(), set, masters.get(set)))
                    .max(Comparator.comparingLong(it -> it.getValue().epoch(set)))
                    .ifPresent(it -> lenders.put(set, it.getKey()));
        }
        Set<String> before = wanted;
        wanted = Set.copyOf(lenders.keySet());
        lenders.keySet().retainAll(before); // in each failover, one name server is a moment ahead
        if (!lenders.equals(routes.borrowed().lenders())) {
            routes.borrow(new BorrowedRoutes(lenders, lookups, machine.clock()));
            log.info(
                    "the routes that are taken from other name servers have changed lenders={}",
                    lenders);
        }
    }

    /** A master that can't reach the controllers does not learn that it was replaced, and stays registered here. */
    private boolean knowsBetter(PeerView view, String set, LiveBroker heardOrNull) {
        Optional<String> node = view.masterNode(set);
        if (node.isEmpty() || heardOrNull == null) {
            return node.isPresent();
        }
        return view.epoch(set) > heardOrNull.dataVersion().stateVersion();
    }

    private void fail(Throwable cause) {
        routes.borrow(BorrowedRoutes.NONE);
        act(new Symptom(Trouble.NONE, ""), false);
        machine.watch().tasks().ended("peers", cause);
    }

    @Override
    public void close() {
        loop.close();
        routes.borrow(BorrowedRoutes.NONE);
        probes.close();
        lookups.close();
    }
}
