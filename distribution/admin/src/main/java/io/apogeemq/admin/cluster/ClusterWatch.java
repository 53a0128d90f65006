package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Looks at a cluster again and again. It takes snapshots, and remembers what no server tells later: brokers that have left or are frozen, and the controllers.
 *
 * <p>Threads: safe for any thread but io threads. Errors: a server that fails is one of the answers.
 */
public final class ClusterWatch {
    /** Longer than it takes to be refused a connection. */
    private static final Duration FROZEN_AFTER = Duration.ofSeconds(1);

    /** NameServers of RocketMQ 4 let the question for nodes time out, so a "no" is kept for long. */
    private static final Duration LAYOUT_AGE = Duration.ofSeconds(10);

    private static final Duration NO_LAYOUT_AGE = Duration.ofHours(1);

    private static final Duration MOVING_LAYOUT_AGE = Duration.ofSeconds(2);

    private record Looked(Optional<NodeLayout> layout, long nanos) {
        boolean isFresh(long nowNanos) {
            Duration age =
                    layout.map(it -> it.plan().isDone() ? LAYOUT_AGE : MOVING_LAYOUT_AGE)
                            .orElse(NO_LAYOUT_AGE);
            return nowNanos - nanos < age.toNanos();
        }
    }

    /** Sets that leave later are noticed at once, because they leave the list. */
    private static final Duration LOSSES_AGE = Duration.ofMinutes(1);

    /** @param lost the last members of separate servers, with the id -1; the plan of nodes names all members */
    private record Losses(
            List<Membership.Departed> lost, List<String> down, Set<String> retired, long nanos) {}

    private volatile Losses losses; // null: not asked yet
    private final AdminClient client; // with the timeout of its owner
    private final AdminClient admin;
    private final Inspections inspections;
    private final Fanout fanout;
    private final Clock clock;
    private final ControllerSurvey controllers;
    private volatile Set<String> frozen = Set.of();
    private volatile Looked layout; // null: not asked yet
    private Membership members = Membership.NONE; // guarded by this
    private long membersAskedNanos; // guarded by this

    public ClusterWatch(AdminClient client, Fanout fanout) {
        this(client, fanout, Asked.TIMEOUT);
    }

    private ClusterWatch(AdminClient client, Fanout fanout, Duration timeout) {
        this.client = client;
        this.fanout = fanout;
        this.admin = AdminClient.over(client.connections(), timeout);
        this.inspections = new Inspections(client.connections(), timeout);
        this.clock = client.connections().clock();
        this.controllers = new ControllerSurvey(admin, fanout);
        this.membersAskedNanos = clock.nanoTime();
    }

    /** Usually takes one request to a NameServer, and throws if none answers. */
    public Membership members() {
        return listedMembers().with(losses().lost);
    }

    /** The replica sets without a registered member, also those that had left before this watch began. It may be a minute old. */
    public List<String> down() {
        return losses().down;
    }

    /** The replica sets that an operator has given up. It may be a minute old. */
    public Set<String> retired() {
        return losses().retired;
    }

    private Losses losses() {
        Losses last = losses;
        if (last != null && clock.nanoTime() - last.nanos < LOSSES_AGE.toNanos()) {
            return last;
        }
        ClusterSnapshot cluster = quickSnapshot();
        List<String> down = cluster.sets().down(any -> true);
        var lost =
                cluster.sets().lost().values().stream()
                        .filter(it -> down.contains(it.brokerName()) && cluster.layout().isEmpty())
                        .map(
                                it ->
                                        new Membership.Departed(
                                                new BrokerNode(
                                                        it.cluster(),
                                                        it.brokerName(),
                                                        -1,
                                                        it.address()),
                                                clock.millis() - it.goneMillis()))
                        .toList();
        var found = new Losses(lost, down, cluster.gone().retired(), clock.nanoTime());
        if (!cluster.registry().reachable().isEmpty()) {
            losses = found;
        }
        return found;
    }

    /** For a question beside the main one. NameServers of RocketMQ 4 never tell which sets they have lost, so it waits less for that. */
    public ClusterSnapshot quickSnapshot() {
        ClusterSnapshot quick = withTimeout(Duration.ofSeconds(1)).snapshot();
        return quick.listed().reachable().isEmpty() ? snapshot() : quick;
    }

    /** The next question goes to the NameServers again. */
    public void forgetLosses() {
        losses = null;
    }

    private Membership listedMembers() {
        long askedNanos = clock.nanoTime();
        List<BrokerNode> listed = client.cluster().brokers();
        synchronized (this) {
            if (askedNanos - membersAskedNanos >= 0) { // or a later question has overtaken this one
                membersAskedNanos = askedNanos;
                members = members.followedBy(listed, clock.millis());
            }
            return members;
        }
    }

    /** Empty unless the servers are those of nodes. Now and then it takes a request to a NameServer. */
    public Optional<NodeLayout> layout(List<BrokerNode> listed) {
        Looked last = layout;
        if (last != null && last.isFresh(clock.nanoTime())) {
            return last.layout();
        }
        NodeInventory nodes =
                NodeInventory.NONE.with(List.of(Asked.of(nameServers(), inspections::anyNode)));
        // Only one node knows the progress, and each knows only its own zone.
        if (nodes.plan().filter(it -> !it.isDone()).isPresent() || !nodes.zones().isEmpty()) {
            nodes = nodes.withAbsent(List.of(), inspections, fanout);
        }
        Optional<NodeLayout> found =
                NodeLayout.of(nodes, listed)
                        .or(() -> Optional.ofNullable(layout).flatMap(Looked::layout));
        layout = new Looked(found, clock.nanoTime());
        return found;
    }

    /** Takes one or two requests to each broker, in parallel. */
    public List<BrokerState> states(List<BrokerNode> brokers) {
        Set<String> replicated =
                brokers.stream()
                        .filter(it -> !it.isMaster())
                        .map(BrokerNode::brokerName)
                        .collect(Collectors.toSet());
        Set<String> timedOut = ConcurrentHashMap.newKeySet();
        List<BrokerState> states =
                fanout.each(
                        brokers,
                        node -> {
                            long beganNanos = clock.nanoTime();
                            var status =
                                    Asked.of(
                                            node.address(),
                                            () -> StatusRows.ask(client, node.address()));
                            if (status.isSilent()
                                    && clock.nanoTime() - beganNanos > FROZEN_AFTER.toNanos()) {
                                timedOut.add(node.address());
                            }
                            boolean hasSlaves =
                                    node.isMaster() && replicated.contains(node.brokerName());
                            return new BrokerState(
                                    node,
                                    status,
                                    hasSlaves
                                            ? BrokerFacts.replication(admin, status).answer()
                                            : Optional.empty());
                        });
        frozen = Set.copyOf(timedOut);
        return states;
    }

    /** The addresses that have let the latest {@link #states} time out. */
    public Set<String> frozen() {
        return frozen;
    }

    /** It asks nothing until it is read. */
    public ClusterSnapshot snapshot() {
        return snapshot(false);
    }

    /** @param isGlance whether to leave out the slaves' users if there are many, which they copy from their masters */
    public ClusterSnapshot snapshot(boolean isGlance) {
        return new ClusterSnapshot(admin, inspections, fanout, controllers, this::note, isGlance);
    }

    public ClusterWatch withTimeout(Duration timeout) {
        return new ClusterWatch(client, fanout, timeout);
    }

    /** Those of these servers that answer one request, if only with a refusal. */
    public List<About> answering(List<About> servers) {
        return fanout.each(servers, it -> Optional.of(it).filter(this::answers)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private boolean answers(About server) {
        String address = server.address();
        // A broker's status needs its disk, so one that hangs is not taken for slow.
        Supplier<?> question =
                server.brokerName().isEmpty()
                        ? () -> inspections.brokersAt(address)
                        : () -> StatusRows.ask(admin, address);
        // The question may share the first one's attempt to connect, which is about to time out.
        Deadline ofFirst = Deadline.after(Asked.TIMEOUT.dividedBy(2), clock);
        return !Asked.of(address, question).isSilent()
                || (!ofFirst.hasPassed() && !Asked.of(address, question).isSilent());
    }

    public void pause(Duration time) {
        clock.awaitEnd(new CompletableFuture<>(), time);
    }

    public String nameServers() {
        return client.connections().nameServers().addresses();
    }

    /** A snapshot has found this, which spares the next question. */
    private void note(NodeLayout found) {
        layout = new Looked(Optional.of(found), clock.nanoTime());
    }
}
