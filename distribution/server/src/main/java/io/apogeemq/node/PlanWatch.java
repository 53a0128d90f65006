package io.apogeemq.node;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.HostNames;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node at the newest {@link Plan}, and gives it to the node's servers. It compares plans with the node's own
 * controller and with one other node after the other, and whoever has the older one gets the newer. So controllers that
 * were emptied or set back get it again. It ends a node that was removed or replaced.
 *
 * <p>Threads: one constructs, starts and closes; {@code plan} runs in between. Any asks, or hands it a plan.
 */
public final class PlanWatch implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PlanWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration UNRECORDED_INTERVAL = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Nodes bring the first plan to each other, so only one that was removed meanwhile must ask for it. */
    private static final int UNRECORDED_TURNS_TO_ASK = 15;

    private final String self;
    private final PlanFiles files;
    private final Caller caller;
    private final PlanClient client;
    private final Clock clock;
    private final ReplacementRecords replacements;
    private final Loop loop;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicReference<Plan> newest;
    private final Set<String> unanswered = ConcurrentHashMap.newKeySet();
    private volatile NodeSettings node;
    private volatile Runnable onChange = () -> {};
    private Consumer<NodeSettings> servers; // set by start
    private BooleanSupplier isLeaving; // set by start
    private long dueNanos;
    private int turns;
    private String lastProblem = "";

    /**
     * @param folder has the node's folder
     * @param data has its data
     * @throws ConfigException if the plan that the node has kept can't be read
     */
    public PlanWatch(
            NodeSettings written, DurableFiles folder, DurableFiles data, Machine machine) {
        this.self = written.name();
        this.files = new PlanFiles(folder, data, written);
        this.node = files.applied();
        this.newest = new AtomicReference<>(node.recorded());
        this.caller = machine.client().signingWith(written.credentials());
        this.clock = machine.clock();
        this.client = new PlanClient(caller::call, clock);
        this.replacements = new ReplacementRecords(self, caller);
        this.loop = machine.loop("plan", this::turn, ended::completeExceptionally);
        this.dueNanos = clock.nanoTime();
    }

    /**
     * Learns what has happened while this node was down.
     *
     * @param hasStores such a node runs although it was removed, since it may have a last copy
     * @throws ConfigException if it was removed or replaced
     */
    public void catchUp(Predicate<NodeSettings> hasStores) {
        CompletableFuture<?> records =
                node.recorded().isRecorded()
                        ? CompletableFuture.completedFuture(null)
                        : askAll(replacements::ask);
        clock.awaitEnd(CompletableFuture.allOf(records, askAll(this::compareWithNode)), TIMEOUT);
        follow();
        if (isRemoved() && !hasStores.test(node)) {
            throw refusal(
                    "this machine was removed from its cluster, whose nodes are %s; 'mqadmin addNode' writes a folder with which it joins again"
                            .formatted(String.join(", ", node.plan().nodes())));
        }
    }

    /** Under the plan that the node follows. */
    public NodeSettings settings() {
        return node;
    }

    /**
     * @param servers gets the settings again and again, once a plan is recorded or a node was replaced
     * @param isLeaving whether the node still has members that the plan has dropped
     * @return completes when this node was removed, and fails when it was replaced
     */
    public CompletableFuture<Void> start(
            Consumer<NodeSettings> servers, BooleanSupplier isLeaving) {
        this.servers = servers;
        this.isLeaving = isLeaving;
        loop.start();
        return ended;
    }

    /** Takes a recorded plan if it is newer. One that has never had this node is of another cluster. */
    void learn(Plan told) {
        Plan before =
                newest.getAndUpdate(own -> told.knows(self) && told.isNewerThan(own) ? told : own);
        if (!before.equals(newest.get())) {
            loop.wake();
        }
    }

    /** Servers that start from now on lack these settings. Returns what they get. */
    synchronized NodeSettings unset(List<ConfigKey> keys) {
        node = node.without(keys);
        return node;
    }

    /** The listener runs when the node has taken another plan. */
    void onChange(Runnable listener) {
        onChange = listener;
    }

    private long turn() {
        long wait = dueNanos - clock.nanoTime();
        if (wait > 0 && !newest.get().isNewerThan(node.recorded())) {
            return wait;
        }
        follow();
        boolean isRecorded = node.recorded().isRecorded();
        dueNanos = clock.nanoTime() + (isRecorded ? INTERVAL : UNRECORDED_INTERVAL).toNanos();
        ask(isRecorded);
        if (isRecorded || !replacements.isEmpty()) {
            attempt(() -> servers.accept(node));
        }
        if (isRemoved() && !isLeaving.getAsBoolean() && ended.complete(null)) {
            log.info("this node was removed from its cluster, and stops");
        }
        return 0;
    }

    /** A later turn uses the answers, so a silent node delays nothing. */
    @SuppressWarnings("FutureReturnValueIgnored")
    private void ask(boolean isRecorded) {
        List<String> nodes = node.plan().nodes();
        nodes.forEach(HostNames.OF_PROCESS::keep);
        turns++;
        if (node.plan().controllerId(self).isPresent()) {
            String controller = ClusterPlan.controllerOf(self);
            client.planAt(controller).thenAccept(it -> compareWithController(controller, it));
        }
        if (isRecorded) {
            // An erased node waits only seconds for a plan. So each node is another's turn in every
            // second, and a silent one is asked until it answers.
            long turn = clock.millis() / INTERVAL.toMillis() + nodes.indexOf(self);
            unanswered.add(nodes.get(Math.floorMod(turn, nodes.size())));
            nodes.stream().filter(unanswered::contains).forEach(this::compareWithNode);
        } else {
            askAll(replacements::ask);
            if (turns % UNRECORDED_TURNS_TO_ASK == 0) {
                askAll(this::compareWithNode);
            }
        }
    }

    private CompletableFuture<Void> askAll(Function<String, CompletableFuture<?>> question) {
        return Futures.allOf(node.plan().nodes().stream().map(question));
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private CompletableFuture<Void> compareWithNode(String peer) {
        HostNames.OF_PROCESS.keep(peer);
        return client.stateOf(peer)
                .thenAccept(
                        state -> {
                            Plan theirs = Plan.newestOf(List.of(state)).orElse(newest.get());
                            learn(theirs);
                            if (newest.get().isNewerThan(theirs)) {
                                client.offer(peer, newest.get());
                            }
                            unanswered.remove(peer);
                        });
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void compareWithController(String controller, StoredPlan theirs) {
        Plan own = newest.get();
        if (theirs.version() > 0 && theirs.isNewerThan(own.stored())) {
            learn(Plan.parse(theirs.text()));
        } else if (own.isRecorded() && own.stored().isNewerThan(theirs)) {
            client.groupAt(controller)
                    .thenAccept(
                            group -> {
                                if (group.isLeader()) {
                                    client.record(controller, theirs.version(), own);
                                }
                            });
        }
    }

    /** The plan is saved before any server acts on it. */
    private synchronized void follow() {
        Plan plan = newest.get();
        if (!plan.isRecorded()) {
            replacements.successor(node).ifPresent(this::endAsReplaced);
            attempt(() -> node = replacements.appliedTo(node));
            return;
        }
        files.save(plan);
        if (plan.now().nodes().contains(self) && plan.generation(self) > node.generation()) {
            endAsReplaced(self);
        }
        if (!plan.equals(node.recorded())) {
            node = node.with(plan);
            log.info(
                    "this node follows a new plan version={} nodes={} sets={}",
                    plan.version(),
                    plan.now().nodes(),
                    node.sets().stream().map(ClusterPlan.ReplicaSet::brokerName).toList());
            onChange.run();
        }
    }

    public boolean isRemoved() {
        return !node.plan().nodes().contains(self);
    }

    private void endAsReplaced(String successor) {
        throw refusal(
                "this machine was replaced, so keep it stopped; only the folder that 'mqadmin replaceNode' last wrote for '%s' can run"
                        .formatted(successor));
    }

    private ConfigException refusal(String advice) {
        return node.given().refusal(NodeKeys.NODE_NAME, advice);
    }

    /** No failure of these steps is worth the end of the node. */
    private void attempt(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            if (!e.toString().equals(lastProblem)) {
                log.warn("this node can't follow its plan yet", e);
            }
            lastProblem = e.toString();
        }
    }

    @Override
    public void close() {
        loop.close();
        caller.close();
    }
}
