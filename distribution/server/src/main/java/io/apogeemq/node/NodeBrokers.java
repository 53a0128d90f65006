package io.apogeemq.node;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.NodeMember.Orders;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.store.file.Neighbours;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.retention.DiskUsage;
import io.apogeemq.store.retention.RetentionConfig;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The brokers of a node: one for each replica set that the plan puts here, and one for each store that has yet to leave.
 * Each is a {@link NodeMember}, so they start and stop side by side. One whose store can't be opened stays down and is
 * reported, while the others serve.
 *
 * <p>Threads: any. {@code this} guards who is a member.
 */
public final class NodeBrokers implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(NodeBrokers.class);
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /** A slave that returns sooner, as after a burst or a change of master, is no cause for alarm. */
    private static final Duration MAX_OUT_OF_SYNC = Duration.ofSeconds(30);

    /** Gives a broker its settings, as {@link NodeSettings#broker} does. */
    public interface Configs {
        BrokerConfig of(NodeSettings node, ReplicaSet set, int brokers);
    }

    private final Configs configs;
    private final JoinMarker marker;
    private final Machine machine;
    private final StoreFiles files;
    private final Function<RuntimeException, String> reason;
    private final Neighbours.Group stores = new Neighbours.Group();
    private final Map<String, NodeMember> members = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> hurry = new CompletableFuture<>();

    // guarded by this
    private final Set<String> knownSets = new HashSet<>();
    private boolean isClosed;
    private volatile NodeSettings settings; // null before the first call of follow

    /** @param reason words a failed start for the operator */
    public NodeBrokers(
            Configs configs,
            JoinMarker marker,
            Machine machine,
            StoreFiles files,
            Function<RuntimeException, String> reason) {
        this.configs = configs;
        this.marker = marker;
        this.machine = machine;
        this.files = files;
        this.reason = reason;
    }

    /** Starts the brokers that are missing, and lets the others take the plan. Returns at once. Call it every second. */
    public synchronized void follow(NodeSettings node) {
        if (isClosed) {
            return;
        }
        settings = node;
        List<NodeMember> added = new ArrayList<>();
        for (ReplicaSet set : node.plan().sets()) {
            String name = set.brokerName();
            NodeMember member = members.get(name);
            if (member != null && member.ended.isDone() && member.failure().isEmpty()) {
                stores.leave(members.remove(name).files);
            }
            Path folder = node.dataDir().resolve(name);
            var store = new OldStore(files, folder);
            // A store that appears later may be one that an operator is still copying.
            boolean isLeftOver = knownSets.add(name) && isLeftOver(store);
            if (!members.containsKey(name) && (set.nodes().contains(node.name()) || isLeftOver)) {
                NodeMember fresh = newMember(set, folder, store);
                if (health().filter(Health::isReady).isPresent()) {
                    fresh.markJoining();
                }
                members.put(name, fresh);
                added.add(fresh);
            }
        }
        added.forEach(NodeMember::start); // when all are counted
    }

    /** Whether the node's disk has a store of any replica set. */
    public static boolean hasStores(StoreFiles files, NodeSettings node) {
        return node.plan().brokerNames().stream()
                .anyMatch(name -> isLeftOver(new OldStore(files, node.dataDir().resolve(name))));
    }

    private static boolean isLeftOver(OldStore store) {
        try {
            return store.isBeingDeleted() || store.exists();
        } catch (IOException e) {
            return true; // its member reports that
        }
    }

    private NodeMember newMember(ReplicaSet set, Path folder, OldStore store) {
        return new NodeMember(
                set,
                new Shared(),
                marker,
                new MachineShare(machine, set.brokerName(), stores::stores),
                stores.join(files, diskOf(folder.resolve(OldStore.LOG))),
                store,
                hurry);
    }

    /** A store's folder may be a disk of its own, or not exist yet. */
    private static Optional<FileStore> diskOf(Path path) {
        try {
            return Optional.of(Files.getFileStore(path));
        } catch (IOException missing) {
            return Optional.ofNullable(path.getParent()).flatMap(NodeBrokers::diskOf);
        }
    }

    /** Waits for the brokers that {@link #follow} has begun to start. Returns a sentence for each that could not. */
    public List<String> awaitStart() {
        members.values().stream().filter(NodeMember::isPlanned).forEach(it -> await(it.started));
        return members.values().stream().flatMap(it -> it.failure().stream()).toList();
    }

    private void await(CompletableFuture<?> step) {
        while (!step.isDone()) {
            machine.clock().awaitEnd(step, PATIENCE);
        }
    }

    /**
     * Of the members that the plan has; empty without any. They are alive as long as one broker is: a supervisor must
     * not end healthy brokers for a failed one. A node that is in sync nowhere is not ready, because the cluster can't
     * spare another. One that copies a further replica set stays ready.
     */
    public Optional<Health> health() {
        boolean isAnyAlive = members.values().stream().anyMatch(it -> it.health().isAlive());
        List<NodeMember> counted =
                members.values().stream().filter(it -> it.isPlanned() && !it.isJoining()).toList();
        boolean isInSyncNowhere =
                counted.stream().allMatch(it -> it.timeOutOfSync().compareTo(MAX_OUT_OF_SYNC) >= 0);
        return counted.stream()
                .map(NodeMember::health)
                .reduce(Health::and)
                .map(
                        it ->
                                isInSyncNowhere && it.isReady()
                                        ? Health.notReady(
                                                "no broker of this node is in sync: " + it.reason())
                                        : it)
                .map(worst -> new Health(isAnyAlive, worst.isReady(), worst.reason()));
    }

    /** The brokers whose stores are open, by replica set. */
    public Map<String, BrokerServer> running() {
        Map<String, BrokerServer> running = new TreeMap<>();
        members.forEach((name, member) -> member.broker().ifPresent(it -> running.put(name, it)));
        return running;
    }

    /** The largest body that one of the brokers takes now; 0 if none runs. Never blocks. */
    public int maxMessageBytes() {
        int most = 0;
        for (NodeMember member : members.values()) {
            Optional<BrokerServer> broker = member.broker();
            if (broker.isPresent()) {
                most = Math.max(most, broker.get().maxMessageBytes());
            }
        }
        return most;
    }

    /** See {@link NodeState#logEnds}. */
    public Map<String, Long> logEnds() {
        Map<String, Long> ends = new TreeMap<>();
        members.forEach(
                (name, member) -> {
                    if (member.hasStore()) {
                        ends.put(
                                name,
                                member.broker()
                                        .map(BrokerServer::logEnd)
                                        .orElse(NodeState.OPENING));
                    }
                });
        return ends;
    }

    /** The size of each open log, by replica set. */
    public Map<String, Long> logBytes() {
        Map<String, Long> bytes = new TreeMap<>();
        running().forEach((name, broker) -> bytes.put(name, broker.logBytes()));
        return bytes;
    }

    /** What the disk of the node's data can take before a store deletes early or refuses messages; 0 if that is unknown. */
    public long roomBytes() {
        NodeSettings node = marker.node();
        RetentionConfig limits = RetentionKeys.read(node.given());
        double ratio =
                Stream.concat(
                                Stream.of(node.given()),
                                running().values().stream().map(BrokerServer::settings))
                        .mapToDouble(it -> RetentionKeys.read(it).limitRatio())
                        .min()
                        .orElseThrow();
        try {
            DiskUsage disk = DiskUsage.of(files, node.dataDir());
            long kept = Math.max(limits.reserveBytes(), (long) (disk.totalBytes() * (1 - ratio)));
            return Math.max(0, disk.usableBytes() - kept);
        } catch (IOException e) {
            return 0;
        }
    }

    /** Whether a member that the plan no longer has still runs, or its store is being deleted. */
    public boolean isLeaving() {
        return members.values().stream().anyMatch(it -> !it.isPlanned() && !it.ended.isDone());
    }

    /** Passes on each family once for each broker. */
    public void collectMetrics(Consumer<MetricSnapshot> out) {
        running().values().forEach(broker -> broker.metrics().collect(out));
    }

    /** Lets the stop go on without waiting for clients. */
    public void hurry() {
        hurry.complete(null);
    }

    /** A recovery or a deletion that takes a while is left to the next start. */
    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        members.values().forEach(NodeMember::stop);
        var all =
                members.values().stream().map(it -> it.ended).toArray(CompletableFuture<?>[]::new);
        machine.clock().awaitEnd(CompletableFuture.allOf(all), PATIENCE);
        members.values().stream()
                .filter(it -> it.broker().isPresent())
                .forEach(it -> await(it.ended));
        if (CompletableFuture.allOf(all).isDone()) {
            CompletableFuture.allOf(all).join(); // throws if a stop has failed
        } else {
            log.warn(
                    "a recovery or a deletion has not finished, and is repeated at the next start");
        }
    }

    private final class Shared implements NodeMember.Node {
        @Override
        public Orders orders() {
            return new Orders(settings, stores.stores());
        }

        @Override
        public BrokerConfig config(Orders orders, ReplicaSet set) {
            return configs.of(orders.node(), set, orders.brokers());
        }

        @Override
        public CompletableFuture<?> allReleased() {
            return Futures.allOf(
                    members.values().stream()
                            .filter(it -> it.broker().isPresent())
                            .map(it -> CompletableFuture.anyOf(it.released, it.ended)));
        }

        @Override
        public String fail(String name, RuntimeException cause) {
            String failure = name + " is down until the node is restarted: " + reason.apply(cause);
            log.error("{}", failure, cause);
            machine.watch().tasks().watch(name, () -> failure);
            return failure;
        }
    }
}
