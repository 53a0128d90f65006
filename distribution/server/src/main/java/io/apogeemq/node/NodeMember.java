package io.apogeemq.node;

import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.Departure;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.Health;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The life of one broker of a node, from the opening of its store to the node's stop or the store's deletion.
 *
 * <pre>
 * opening ──▶ running ──▶ withdrawing ──▶ closed ──▶ deleting      while the plan does not have it,
 *    ▲           ▲             │            │                      and its set does not need it
 *    │           └── needed ───┘            │
 *    └────────────── needed ────────────────┘
 * </pre>
 *
 * <p>Threads: owns {@code member}, which takes every step. Any asks.
 */
final class NodeMember {
    private static final Logger log = LoggerFactory.getLogger(NodeMember.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** By then the other nodes have the plan too, so the controllers know the preferred master. */
    private static final int TURNS_BEFORE_LEAVING = 3;

    /** A controller's election should not make a closed broker start again. */
    private static final int CHECKS_AFTER_CLOSE = 3;

    /** Closing connections and a store takes the threads that a master beside it needs for its hand-over. */
    private static final Duration HAND_OVER_TIME = Duration.ofSeconds(8);

    /**
     * What a node wants of its brokers.
     *
     * @param brokers how many share the machine
     */
    record Orders(NodeSettings node, int brokers) {
        boolean hasSameSettingsAs(Orders other) {
            return brokers == other.brokers && node.plan().equals(other.node.plan());
        }
    }

    /** What the members of a node have in common. */
    interface Node {
        Orders orders();

        BrokerConfig config(Orders orders, ReplicaSet set);

        /** Completes when all brokers that run are {@link NodeMember#released}. */
        CompletableFuture<?> allReleased();

        /** Reports that a broker is down, and returns the sentence. */
        String fail(String name, RuntimeException cause);
    }

    final CompletableFuture<Void> started = new CompletableFuture<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    final StoreFiles files;

    /** Completes in a stop, when neither its replica set nor clients need this broker any more. */
    final CompletableFuture<Void> released = new CompletableFuture<>();

    private final String name;
    private final Node node;
    private final JoinMarker marker;
    private final Machine machine;
    private final Clock clock;
    private final OldStore oldStore;
    private final CompletableFuture<Void> hurry;
    private final Loop loop;

    private volatile boolean isStopping;
    private volatile boolean isJoining;

    // written by: member
    private volatile BrokerServer broker; // null: the store is not open
    private volatile boolean isDeleting;
    private volatile String failure = "";

    // confined to member
    private ReplicaSet set;
    private Orders taken;
    private BrokerConfig config;
    private Departure departure; // null: the plan has this member
    private long dueNanos;
    private int unplannedTurns;
    private String lastNeed = "";

    NodeMember(
            ReplicaSet set,
            Node node,
            JoinMarker marker,
            Machine share,
            StoreFiles files,
            OldStore oldStore,
            CompletableFuture<Void> hurry) {
        this.name = set.brokerName();
        this.set = set;
        this.node = node;
        this.marker = marker;
        this.machine = share;
        this.clock = share.clock();
        this.files = files;
        this.oldStore = oldStore;
        this.hurry = hurry;
        this.dueNanos = clock.nanoTime();
        this.loop = share.loop("member", this::turn, this::end);
    }

    void start() {
        loop.start();
    }

    /** Returns at once; {@link #ended} completes when the broker has handed over and is closed. */
    void stop() {
        isStopping = true;
        loop.wake();
    }

    private long turn() throws IOException {
        if (ended.isDone()) {
            return Loop.UNTIL_WOKEN;
        }
        long early = dueNanos - clock.nanoTime();
        if (isStopping) {
            closeAsInARestart();
            finish();
        } else if (early > 0) {
            return early;
        } else if (broker == null) {
            open();
        } else {
            takeOrders();
            broker.usePlanned(config.values());
            leaveIfUnplanned();
        }
        dueNanos = clock.nanoTime() + INTERVAL.toNanos();
        return 0;
    }

    private void closeAsInARestart() {
        endDeparture();
        if (broker != null) {
            try (BrokerServer last = broker) {
                last.handOver(hurry);
                last.stay(hurry);
                released.complete(null);
                clock.awaitEnd(node.allReleased(), HAND_OVER_TIME);
            }
        }
    }

    private void open() throws IOException {
        takeOrders();
        if (oldStore.isBeingDeleted()) {
            delete();
        } else if (!isPlanned() && !oldStore.exists()) {
            finish();
        } else {
            if (taken.node().recorded().isRecorded() && !oldStore.exists()) {
                Inheritance.take(config, addresses(), machine);
                config = node.config(taken, set);
            }
            broker = new BrokerServer(config, machine, files, Optional.of(marker.seatOf(name)));
            broker.start();
            started.complete(null);
        }
    }

    private void takeOrders() {
        Orders now = node.orders();
        if (taken != null && now.hasSameSettingsAs(taken)) {
            return;
        }
        set = now.node().plan().set(name).orElse(set);
        try {
            config = node.config(now, set);
            taken = now;
            machine.watch().tasks().succeeded(name + "/plan");
        } catch (ConfigException e) { // its own file was edited
            if (broker == null) {
                throw e;
            }
            machine.watch().tasks().failed(name + "/plan", e.getMessage());
        }
    }

    /** A plan without the set is an older one, and no reason to leave. */
    boolean isPlanned() {
        NodeSettings now = node.orders().node();
        return now.plan().set(name).map(it -> it.nodes().contains(now.name())).orElse(true);
    }

    private void leaveIfUnplanned() throws IOException {
        if (isPlanned()) {
            endDeparture();
            return;
        }
        departure = departure == null ? broker.departure() : departure;
        if (++unplannedTurns < TURNS_BEFORE_LEAVING || isNeeded()) {
            return;
        }
        log.info("leaving the replica set broker={}", name);
        departure.withdraw(hurry);
        if (isStopping) {
            return;
        }
        if (isNeeded()) {
            departure.resume();
            unplannedTurns = 0;
            return;
        }
        broker = null;
        departure.closeBroker();
        boolean isContained = isContainedAfterClose();
        endDeparture();
        if (isContained) {
            isDeleting = true;
            oldStore.setAside(clock.millis());
            delete();
        } else {
            log.warn("starting again, since the set may need this store broker={}", name);
        }
    }

    private boolean isContainedAfterClose() {
        for (int i = 0; i < CHECKS_AFTER_CLOSE && !isStopping; i++) {
            if (!isNeeded()) {
                return true;
            }
            clock.awaitEnd(new CompletableFuture<>(), INTERVAL);
        }
        return false;
    }

    private boolean isNeeded() {
        takeOrders();
        String need = departure.need(addresses(), config.values()).orElse("");
        if (!need.isEmpty() && !need.equals(lastNeed)) {
            log.info(
                    "this broker stays although the plan has moved it broker={} why={}",
                    name,
                    need);
        }
        lastNeed = need;
        return !need.isEmpty() || isPlanned();
    }

    /** Of the members that the plan has. */
    private List<String> addresses() {
        return set.nodes().stream().map(set::address).toList();
    }

    private void endDeparture() {
        if (departure != null) {
            departure.close();
            departure = null;
            unplannedTurns = 0;
        }
    }

    /** The broker's own settings go too: they would be stale if the set came back. */
    private void delete() throws IOException {
        isDeleting = true;
        if (!isPlanned()) {
            started.complete(null);
        }
        if (config.file().isPresent()) {
            Files.deleteIfExists(config.file().get());
        }
        marker.forgetStore(name);
        Duration pause = RetentionKeys.read(config.values()).pauseBetweenFiles();
        oldStore.finishDeletion(() -> clock.awaitEnd(hurry, pause));
        log.info("this node no longer has a store of the set broker={}", name);
        taken = null;
        isDeleting = !isPlanned(); // otherwise the next turn opens an empty store
        if (isDeleting) {
            finish();
        }
    }

    private void finish() {
        loop.close();
        started.complete(null);
        ended.complete(null);
    }

    private void end(Throwable cause) {
        BrokerServer last = broker;
        broker = null;
        try (last) {
            failure =
                    node.fail(
                            name,
                            cause instanceof RuntimeException e
                                    ? e
                                    : new IllegalStateException(cause.toString(), cause));
            endDeparture();
        } finally {
            started.complete(null);
            if (isStopping) {
                ended.completeExceptionally(cause);
            }
            ended.complete(null);
        }
    }

    Optional<BrokerServer> broker() {
        return Optional.ofNullable(broker);
    }

    /** Why it is down until the node is restarted. */
    Optional<String> failure() {
        return Optional.of(failure).filter(it -> !it.isEmpty());
    }

    /** Whether it has a store that is open, or will be. */
    boolean hasStore() {
        return !isDeleting && failure.isEmpty();
    }

    /** Call before the start of a member that the plan has given to a serving node. */
    void markJoining() {
        isJoining = true;
    }

    /** Whether such a member is still making its first copy of the log. */
    boolean isJoining() {
        if (isJoining && (health().isReady() || !health().isAlive())) {
            isJoining = false;
        }
        return isJoining;
    }

    Duration timeOutOfSync() {
        return broker().map(BrokerServer::timeOutOfSync).orElse(Duration.ZERO);
    }

    Health health() {
        if (!failure.isEmpty()) {
            return Health.failed(failure);
        }
        Health own =
                broker().map(BrokerServer::health)
                        .orElseGet(() -> Health.notReady("opening and recovering the store"));
        return new Health(own.isAlive(), own.isReady(), name + ": " + own.reason());
    }
}
