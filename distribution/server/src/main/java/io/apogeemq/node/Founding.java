package io.apogeemq.node;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.server.Health;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node without the controllers' data from founding a second cluster. Until it has that data, it asks all nodes
 * what they have, and lets its controller run only if that is safe. It also keeps the {@link JoinMarker} on disk.
 *
 * <pre>
 * the first that holds                               the controller
 *   a node has the controllers' data                   runs, and copies it
 *   a node, or one of laterNodes, does not answer      waits
 *   an unknown node may still bring a newer plan       waits
 *   no folder has been used, or a store has a log      runs, and founds the cluster with the others
 *   otherwise: the volumes are lost or not mounted     waits
 * </pre>
 *
 * <p>Threads: one starts and closes; {@code founding} runs in between. Any asks.
 */
public final class Founding implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Founding.class);
    private static final Duration INTERVAL = Duration.ofMillis(300);
    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Within this time, added nodes bring their plan to one whose folder is from before the cluster grew. */
    private static final Duration TIME_FOR_PLAN = Duration.ofSeconds(6);

    /** The node's servers. */
    public interface Servers {

        static Servers of(NodeController controller, NodeBrokers brokers) {
            return new Servers() {
                @Override
                public boolean hasControllerData() {
                    return controller.hasData();
                }

                @Override
                public void runController(boolean runs) {
                    controller.want(runs);
                }

                @Override
                public void giveUpControllerData() {
                    controller.giveUpData();
                }

                @Override
                public void allowFounding(boolean mayFound) {
                    controller.allowFounding(mayFound);
                }

                @Override
                public Map<String, Long> logEnds() {
                    return brokers.logEnds();
                }
            };
        }

        /** Whether the controller has the data of a group; false on a node without one. */
        boolean hasControllerData();

        /** Starts or stops the controller, if the node has one. Returns at once. */
        void runController(boolean runs);

        /** Ends the controller. It starts again without its data. */
        default void giveUpControllerData() {}

        /** Whether the controller, while it is empty, may found a group with other empty ones. */
        default void allowFounding(boolean mayFound) {}

        /** See {@link NodeState#logEnds}. */
        Map<String, Long> logEnds();
    }

    /** @param absent the nodes that have not answered */
    private record Finding(boolean isWaiting, List<String> absent) {
        static final Finding NONE = new Finding(false, List.of());
    }

    private final Supplier<NodeSettings> node;
    private final JoinMarker marker;
    private final Servers servers;
    private final Caller client;
    private final Clock clock;
    private final Loop loop;
    private final Set<String> unreadable = ConcurrentHashMap.newKeySet();
    private final Set<String> withoutData = ConcurrentHashMap.newKeySet();
    private long startNanos; // set by start
    private volatile Finding finding = Finding.NONE; // written by: founding
    private final AtomicBoolean hasGivenUp = new AtomicBoolean();
    private volatile boolean isForced;
    private boolean isDone; // confined to founding
    private Optional<String> controllerId = Optional.empty(); // confined to founding

    /** @param node with the present names of the nodes */
    public Founding(
            Supplier<NodeSettings> node, JoinMarker marker, Servers servers, Machine machine) {
        this.node = node;
        this.marker = marker;
        this.servers = servers;
        this.client = machine.client();
        this.clock = machine.clock();
        this.loop =
                machine.loop(
                        "founding",
                        this::turn,
                        e -> log.error("this node no longer looks for its cluster, restart it", e));
    }

    /** Call when the node's NameServer answers. */
    public void start() {
        startNanos = clock.nanoTime();
        loop.start();
    }

    /** The node then looks for its cluster as one with an empty disk does. */
    public void giveUpControllerData() {
        servers.giveUpControllerData();
        hasGivenUp.set(true);
    }

    private long turn() {
        Optional<String> id = node.get().plan().controllerId(node.get().name());
        isDone = (!hasGivenUp.getAndSet(false) && isDone && id.equals(controllerId)) || look();
        controllerId = id;
        marker.save();
        return (isDone ? SAVE_INTERVAL : INTERVAL).toNanos();
    }

    /** Returns whether this node has found its cluster, until the plan gives it another controller. */
    private boolean look() {
        boolean hasData = servers.hasControllerData();
        List<String> nodes = possibleNodes();
        Map<String, NodeState> answers = hasData ? Map.of() : ask(nodes);
        if (Plan.newestOf(List.copyOf(answers.values()))
                .filter(it -> it.knows(node.get().name()) && it.isNewerThan(node.get().recorded()))
                .isPresent()) {
            return false; // it has other nodes or controllers, and arrives within seconds
        }
        boolean exists =
                hasData || answers.values().stream().anyMatch(NodeState::hasControllerData);
        boolean hasController = node.get().plan().controllerNodes().contains(node.get().name());
        boolean isFound = hasData || (!hasController && (exists || state().hasLog()));
        note(isFound || exists || isForced ? Finding.NONE : judge(nodes, answers));
        // New controllers may be the majority of a plan's. Without a plan, the node with data may
        // be a founder that still needs this one.
        servers.allowFounding(!isFound && (!exists || node.get().recorded().version() == 0));
        boolean mayGetPlan = !exists && clock.nanoTime() - startNanos < TIME_FOR_PLAN.toNanos();
        servers.runController(!finding.isWaiting() && !(hasController && mayGetPlan));
        return isFound;
    }

    /** Those of the plan, and those that a newer plan may have added. */
    private List<String> possibleNodes() {
        NodeSettings now = node.get();
        Stream<String> later =
                ClusterPlan.split(now.given().text(NodeKeys.LATER_NODES)).stream()
                        .filter(it -> !now.recorded().knows(it) && !withoutData.contains(it));
        return Stream.concat(now.plan().nodes().stream(), later).distinct().toList();
    }

    private Finding judge(List<String> nodes, Map<String, NodeState> answers) {
        List<String> absent = nodes.stream().filter(it -> !answers.containsKey(it)).toList();
        boolean isUsed = answers.values().stream().anyMatch(NodeState::hasJoined);
        boolean hasLog = answers.values().stream().anyMatch(NodeState::hasLog);
        if (isUsed && absent.isEmpty()) {
            marker.noteAllSets(); // this folder may be new, but its replica sets are not
        }
        return new Finding(!absent.isEmpty() || (isUsed && !hasLog), absent);
    }

    private void note(Finding next) {
        if (next.equals(finding)) {
            return;
        }
        finding = next;
        if (next.isWaiting()) {
            log.warn("this node {} data={}", state().waitText(), node.get().dataDir());
        } else {
            log.info("this node no longer waits for the data of its cluster");
        }
    }

    /** Without those that are silent. A silent node delays nothing once another has the data. */
    private Map<String, NodeState> ask(List<String> nodes) {
        Map<String, NodeState> answers = new ConcurrentHashMap<>();
        var found = new CompletableFuture<Void>();
        BiConsumer<String, NodeState> hear =
                (peer, answer) -> {
                    answers.put(peer, answer);
                    if (answer.hasControllerData()) {
                        found.complete(null);
                    }
                };
        var calls = nodes.stream().map(peer -> ask(peer).thenAccept(it -> hear.accept(peer, it)));
        clock.awaitEnd(CompletableFuture.anyOf(found, Futures.allOf(calls)), TIMEOUT);
        return Map.copyOf(answers);
    }

    private CompletableFuture<NodeState> ask(String peer) {
        if (peer.equals(node.get().name())) {
            return CompletableFuture.completedFuture(state());
        }
        var request = RemotingCommand.request(RequestCode.GET_NODE_STATE);
        return client.ask(ClusterPlan.nameServerOf(peer), request, TIMEOUT)
                .thenApply(it -> stateIn(it.requireSuccess(), peer));
    }

    /** A node whose plan can't be read counts as silent, since that plan may have other controllers. */
    private NodeState stateIn(Response answer, String peer) {
        NodeState state = answer.bodyAs(NodeState.class);
        if (!state.name().equals(peer) && possibleNodes().contains(state.name())) {
            // Its name has a former address. The node that was meant may have the data.
            client.disconnect(ClusterPlan.nameServerOf(peer));
            throw new IllegalStateException(
                    "'" + state.name() + "' answers in place of '" + peer + "'");
        }
        try {
            Plan.newestOf(List.of(state));
        } catch (RuntimeException e) {
            if (unreadable.add(peer)) {
                log.warn(
                        "another node has a plan that this one can't read, so give both the same release node={}",
                        peer);
            }
            throw e;
        }
        return state;
    }

    NodeState state() {
        NodeSettings now = node.get();
        Finding last = finding;
        return new NodeState(
                now.name(),
                now.plan().nodes(),
                now.plan().controllers(),
                servers.hasControllerData(),
                marker.exists(),
                marker.problem(),
                servers.logEnds(),
                last.isWaiting(),
                last.absent());
    }

    /** Ends the wait for one of laterNodes. */
    void goOnWithout(String laterNode) {
        if (finding.absent().contains(laterNode) && withoutData.add(laterNode)) {
            log.info("a machine that this node has waited for has no data node={}", laterNode);
        }
    }

    /** Ends the wait. */
    void force() {
        if (finding.isWaiting()) {
            log.warn("an operator has told this node to go on without what it waits for");
            isForced = true;
        }
    }

    /** Not ready while this node waits. */
    public Optional<Health> health() {
        return finding.isWaiting()
                ? Optional.of(Health.notReady("this node " + state().waitText()))
                : Optional.empty();
    }

    @Override
    public void close() {
        client.close();
        loop.close();
        marker.save();
    }
}
