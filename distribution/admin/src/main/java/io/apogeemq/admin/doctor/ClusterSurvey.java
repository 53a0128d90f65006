package io.apogeemq.admin.doctor;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.admin.finding.About;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.finding.GoneSets;
import io.apogeemq.admin.finding.Registry;
import io.apogeemq.admin.lag.RouteGaps;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import io.apogeemq.remoting.protocol.transaction.OpenTransactionList;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The one picture of a cluster that the doctor and the console have. It comes in four depths: {@link #members}, their {@link #states}, the {@link #topology}, and all facts for the checks.
 *
 * <p>Threads: safe for any thread but io threads. Errors: a server that fails is one of the answers.
 */
public final class ClusterSurvey {
    /** A change reaches the NameServers one after the other, within far less than this. */
    private static final Duration SETTLING_TIME = Duration.ofMillis(500);

    private static final int OLDEST_TRANSACTIONS = 200;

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

    public ClusterSurvey(AdminClient client, Fanout fanout) {
        this(client, fanout, Asked.TIMEOUT);
    }

    private ClusterSurvey(AdminClient client, Fanout fanout, Duration timeout) {
        this.client = client;
        this.fanout = fanout;
        this.admin = AdminClient.over(client.connections(), timeout);
        this.inspections = new Inspections(client.connections(), timeout);
        this.clock = client.connections().clock();
        this.controllers = new ControllerSurvey(admin, fanout);
        this.membersAskedNanos = clock.nanoTime();
    }

    /** Takes one request to a NameServer, and throws if none answers. */
    public Membership members() {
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
                                    Asked.of(node.address(), () -> status(client, node.address()));
                            if (status.isSilent()
                                    && clock.nanoTime() - beganNanos > FROZEN_AFTER.toNanos()) {
                                timedOut.add(node.address());
                            }
                            boolean hasSlaves =
                                    node.isMaster() && replicated.contains(node.brokerName());
                            return new BrokerState(
                                    node,
                                    status,
                                    hasSlaves ? replication(status).answer() : Optional.empty());
                        });
        frozen = Set.copyOf(timedOut);
        return states;
    }

    /** The addresses that have let the latest {@link #states} time out. */
    public Set<String> frozen() {
        return frozen;
    }

    /** Asks all NameServers, then the brokers, then the controllers. */
    public Topology topology() {
        Registry registry = registry();
        return topology(registry, topics(registry.reachable()));
    }

    /** The same without the topics. */
    public Topology servers() {
        return topology(registry(), List.of());
    }

    /** @param isGlance see {@link AccessSurvey#users} */
    ClusterFacts gather(boolean isGlance) {
        Topology topology = settledTopology();
        List<BrokerNode> nodes = topology.registry().brokers();
        List<BrokerFacts> told =
                fanout.each(
                        nodes, it -> broker(it, nodes, topology.settings().get(nodes.indexOf(it))));
        var gaps =
                new RouteGaps(
                        admin,
                        told.stream()
                                .flatMap(it -> it.toldGroups().orElse(List.of()).stream())
                                .toList());
        List<BrokerFacts> brokers = told.stream().map(it -> it.withGaps(gaps)).toList();
        var guards = new AccessSurvey(admin, inspections, fanout);
        List<AccessFacts> access =
                topology.isLimited() ? List.of() : guards.access(topology, brokers);
        VitalFacts vitals = vitals(access);
        return new ClusterFacts(
                topology,
                brokers,
                new ClosedClusterSurvey(inspections).gather(topology.registry()),
                ClosedTopics.ask(topology.registry(), brokers, admin, inspections, fanout),
                access,
                vitals,
                topology.isLimited()
                        ? NodeContacts.NONE
                        : NodeContacts.ask(topology, vitals, inspections, fanout),
                guards.users(brokers, access, isGlance),
                guards.administrators(topology, access),
                clock.millis());
    }

    ClusterSurvey withTimeout(Duration timeout) {
        return new ClusterSurvey(client, fanout, timeout);
    }

    /** Those of these servers that answer one request, if only with a refusal. */
    List<About> answering(List<About> servers) {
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
                        : () -> status(admin, address);
        // The question may share the first one's attempt to connect, which is about to time out.
        Deadline ofFirst = Deadline.after(Asked.TIMEOUT.dividedBy(2), clock);
        return !Asked.of(address, question).isSilent()
                || (!ofFirst.hasPassed() && !Asked.of(address, question).isSilent());
    }

    void pause(Duration time) {
        clock.awaitEnd(new CompletableFuture<>(), time);
    }

    String nameServers() {
        return client.connections().nameServers().addresses();
    }

    private Registry registry() {
        return Registry.ask(fanout, inspections, client.connections().nameServers().addressList());
    }

    private Topology settledTopology() {
        Registry registry = registry();
        List<Asked<Set<String>>> topics = topics(registry.reachable());
        if (differ(registry.answers()) || differ(topics)) {
            pause(SETTLING_TIME);
            registry =
                    new Registry(
                            fanout.each(
                                    registry.answers(),
                                    it -> it.then(() -> inspections.brokersAt(it.server()))));
            topics = withoutRecentChanges(topics, topics(registry.reachable()));
        }
        return topology(registry, topics);
    }

    private Topology topology(Registry listed, List<Asked<Set<String>>> topics) {
        List<Asked<GoneBrokers>> gone = fanout.each(listed.reachable(), this::gone);
        var told =
                fanout.each(gone, it -> it.thenIfAnswered(() -> inspections.nodeAt(it.server())));
        NodeInventory nodes =
                NodeInventory.NONE.with(told).withAbsent(listed.answers(), inspections, fanout);
        Optional<NodeLayout> found = NodeLayout.of(nodes, listed.brokers());
        found.ifPresent(it -> layout = new Looked(found, clock.nanoTime()));
        // An old context or a console may still list nodes that were removed.
        Predicate<String> isRemoved =
                found.filter(it -> !listed.reachable().stream().allMatch(it::isRemoved))
                        .<Predicate<String>>map(it -> it::isRemoved)
                        .orElse(any -> false);
        var registry = new Registry(without(isRemoved, listed.answers()));
        List<Asked<Map<String, String>>> settings = fanout.each(registry.brokers(), this::settings);
        return new Topology(
                registry,
                without(isRemoved, topics),
                new GoneSets(without(isRemoved, gone)),
                nodes,
                settings,
                controllers.gather(registry, settings, nodes));
    }

    private static <T> List<Asked<T>> without(Predicate<String> servers, List<Asked<T>> answers) {
        return answers.stream().filter(it -> !servers.test(it.server())).toList();
    }

    private Asked<GoneBrokers> gone(String nameServer) {
        return Asked.of(nameServer, () -> inspections.goneAt(nameServer))
                .unsupportedIfItAnswers(() -> inspections.brokersAt(nameServer));
    }

    private Asked<Map<String, String>> settings(BrokerNode broker) {
        return Asked.of(
                broker.address(),
                () -> Asked.whole(admin.cluster().visibleConfig(broker.address())));
    }

    private List<Asked<Set<String>>> topics(List<String> reachable) {
        return reachable.size() < 2
                ? List.of()
                : Asked.each(fanout, reachable, inspections::topicsAt);
    }

    private static <T> boolean differ(List<Asked<T>> answers) {
        return Asked.answers(answers).distinct().count() > 1;
    }

    /** Where topics come and go all the time, each look finds some on their way. Keeps those disputed in both. */
    private static List<Asked<Set<String>>> withoutRecentChanges(
            List<Asked<Set<String>>> first, List<Asked<Set<String>>> second) {
        Set<String> disputed = new HashSet<>();
        List<Set<String>> lists = Asked.answers(first).toList();
        lists.forEach(disputed::addAll);
        disputed.removeIf(topic -> lists.stream().allMatch(list -> list.contains(topic)));
        UnaryOperator<Set<String>> disputedOf =
                all -> all.stream().filter(disputed::contains).collect(Collectors.toSet());
        return second.stream().map(it -> it.map(disputedOf)).toList();
    }

    /** @param all the registered brokers */
    private BrokerFacts broker(
            BrokerNode node, List<BrokerNode> all, Asked<Map<String, String>> settings) {
        String address = node.address();
        boolean hasOtherMasters = all.stream().filter(BrokerNode::isMaster).count() > 1;
        boolean speaksForItsSet = node.isMaster() || Registry.onePerSet(all).contains(node);
        Asked<StatusRows> status = settings.thenUnlessWithheld(() -> status(admin, address));
        Asked<HaStatus> replication = replication(status);
        // The groups come first and in pages. The inspection then finds their queues read.
        var groups =
                Optional.of(replication)
                        .filter(it -> node.isMaster() && !BrokerFacts.isStandby(status))
                        .map(it -> it.then(() -> admin.backlog().summaries(address)));
        Asked<?> last = groups.isPresent() ? groups.get() : replication;
        var query = new BrokerInspection.Query(false, !speaksForItsSet);
        Asked<BrokerInspection> inspection = last.then(() -> inspections.broker(address, query));
        Supplier<OpenTransactionList> oldest =
                () -> admin.transactions().open(address, 0, OLDEST_TRANSACTIONS);
        var transactions = groups.map(any -> inspection.then(oldest));
        Optional<Asked<List<Setting>>> declared =
                transactions
                        .filter(it -> hasOtherMasters)
                        .map(it -> it.then(() -> admin.growth().settings(address)));
        return new BrokerFacts(
                node,
                status,
                settings,
                replication,
                transactions,
                inspection,
                declared,
                groups,
                Optional.empty());
    }

    private StatusRows status(AdminClient asker, String address) {
        long asked = clock.millis();
        return new StatusRows(
                Asked.whole(asker.cluster().visibleStatus(address)), asked, clock.millis());
    }

    private Asked<HaStatus> replication(Asked<StatusRows> status) {
        return status.thenUnlessWithheld(() -> admin.cluster().haStatus(status.server()));
    }

    private VitalFacts vitals(List<AccessFacts> servers) {
        var answers = fanout.each(servers, this::vitalsOf).iterator();
        Map<About, Asked<Vitals.Report>> reports = new LinkedHashMap<>();
        servers.forEach(it -> reports.put(it.about(), answers.next()));
        return new VitalFacts(reports);
    }

    private Asked<Vitals.Report> vitalsOf(AccessFacts server) {
        return server.state().thenIfAnswered(() -> inspections.vitals(server.about().address()));
    }
}
