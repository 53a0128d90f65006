package io.apogeemq.admin.cluster;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.protocol.controller.SickNode;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the servers of a cluster say. Each kind of fact is fetched when it is first read, from all servers at once, and is then kept.
 * So a tool pays only for what it reads.
 *
 * <p>Threads: one at a time, and no io thread. Errors: a server that fails is one of the answers, with its reason.
 */
public final class ClusterSnapshot {
    /** A change reaches the NameServers one after the other, within far less than this. */
    private static final Duration SETTLING_TIME = Duration.ofMillis(500);

    private static final class Once<T> {
        private T value; // null: not fetched yet

        T get(Supplier<T> fetch) {
            if (value == null) {
                value = fetch.get();
            }
            return value;
        }
    }

    private final AdminClient admin;
    private final Inspections inspections;
    private final Fanout fanout;
    private final ControllerSurvey controllerSurvey;
    private final AccessSurvey accessSurvey;
    private final Consumer<NodeLayout> onLayout;
    private final boolean isGlance;
    private final Once<Registry> listed = new Once<>();
    private final Once<Registry> registry = new Once<>();
    private final Once<List<Asked<Set<String>>>> topics = new Once<>();
    private final Once<List<Asked<GoneBrokers>>> gone = new Once<>();
    private final Once<NodeInventory> inventory = new Once<>();
    private final Once<Optional<NodeLayout>> layout = new Once<>();
    private final Once<List<Asked<Map<String, String>>>> settings = new Once<>();
    private final Once<List<Quorum>> controllers = new Once<>();
    private final Once<List<BrokerFacts>> brokers = new Once<>();
    private final Once<Set<String>> closedClusters = new Once<>();
    private final Once<List<ClosedTopic>> closedTopics = new Once<>();
    private final Once<List<AccessFacts>> access = new Once<>();
    private final Once<VitalFacts> vitals = new Once<>();
    private final Once<NodeContacts> contacts = new Once<>();
    private final Once<List<UserDifferences>> users = new Once<>();
    private final Once<List<KnownAdministrators>> administrators = new Once<>();

    ClusterSnapshot(
            AdminClient admin,
            Inspections inspections,
            Fanout fanout,
            ControllerSurvey controllerSurvey,
            Consumer<NodeLayout> onLayout,
            boolean isGlance) {
        this.admin = admin;
        this.inspections = inspections;
        this.fanout = fanout;
        this.controllerSurvey = controllerSurvey;
        this.accessSurvey = new AccessSurvey(admin, inspections, fanout);
        this.onLayout = onLayout;
        this.isGlance = isGlance;
    }

    /** Uses the connections of the client, with the {@link Asked#TIMEOUT}. */
    public static ClusterSnapshot of(AdminClient admin, Fanout fanout) {
        return new ClusterWatch(admin, fanout).snapshot();
    }

    /** Fetches all facts now, for checks that compare them. It asks NameServers that disagree a second time. Call before anything is read. */
    public ClusterSnapshot whole() {
        var first = topicsAt(listed());
        if (differ(listed().answers()) || differ(first)) {
            admin.connections().clock().awaitEnd(new CompletableFuture<>(), SETTLING_TIME);
            listed.value =
                    new Registry(
                            fanout.each(
                                    listed().answers(),
                                    it -> it.then(() -> inspections.brokersAt(it.server()))));
            first = withoutRecentChanges(first, topicsAt(listed()));
        }
        topics.value = first;
        Stream.<Runnable>of(
                        this::controllers,
                        this::vitals,
                        this::closedClusters,
                        this::closedTopics,
                        this::contacts,
                        this::users,
                        this::administrators)
                .forEach(Runnable::run);
        return this;
    }

    // ---- what the NameServers say

    public Registry registry() {
        return registry.get(() -> new Registry(withoutRemoved(listed().answers())));
    }

    /** Of each NameServer, if several answer. */
    public List<Asked<Set<String>>> topics() {
        return withoutRemoved(topics.get(() -> topicsAt(listed())));
    }

    /** Of each NameServer that answers. */
    public GoneSets gone() {
        return new GoneSets(withoutRemoved(goneAnswers()));
    }

    public KnownSets sets() {
        return new KnownSets(this);
    }

    public NodeInventory inventory() {
        return inventory.get(
                () ->
                        NodeInventory.NONE
                                .with(
                                        fanout.each(
                                                goneAnswers(),
                                                it ->
                                                        it.thenIfAnswered(
                                                                () ->
                                                                        inspections.nodeAt(
                                                                                it.server()))))
                                .withAbsent(listed().answers(), inspections, fanout));
    }

    /** Those whose NameServers answer. */
    public List<NodeState> nodes() {
        return inventory().states();
    }

    /** Empty unless these are the servers of nodes. */
    public Optional<NodeLayout> layout() {
        return layout.get(
                () -> {
                    var found = NodeLayout.of(inventory(), listed().brokers());
                    found.ifPresent(onLayout);
                    return found;
                });
    }

    /** Those in whose routes no master is writable. */
    public Set<String> closedClusters() {
        return closedClusters.get(() -> new ClosedClusterSurvey(inspections).gather(registry()));
    }

    /** The registry with the nodes that were removed. It takes only one question to each NameServer. */
    public Registry listed() {
        return listed.get(
                () ->
                        new Registry(
                                Asked.each(
                                        fanout,
                                        admin.nameServers().addresses(),
                                        inspections::brokersAt)));
    }

    private List<Asked<GoneBrokers>> goneAnswers() {
        return gone.get(() -> fanout.each(listed().reachable(), this::goneAt));
    }

    private Asked<GoneBrokers> goneAt(String nameServer) {
        return Asked.of(nameServer, () -> inspections.goneAt(nameServer))
                .unsupportedIfItAnswers(() -> inspections.brokersAt(nameServer));
    }

    private List<Asked<Set<String>>> topicsAt(Registry servers) {
        return servers.reachable().size() < 2
                ? List.of()
                : Asked.each(fanout, servers.reachable(), inspections::topicsAt);
    }

    /** An old context or a console may still list nodes that were removed. */
    private <T> List<Asked<T>> withoutRemoved(List<Asked<T>> answers) {
        return layout().filter(nodes -> !listed().reachable().stream().allMatch(nodes::isRemoved))
                .map(nodes -> answers.stream().filter(it -> !nodes.isRemoved(it.server())).toList())
                .orElse(answers);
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

    // ---- what the other servers say

    /** Of each broker of the registry, in its order. */
    public List<Asked<Map<String, String>>> settings() {
        return settings.get(
                () ->
                        Asked.each(
                                fanout,
                                registry().brokers(),
                                BrokerNode::address,
                                it -> Asked.whole(admin.cluster().visibleConfig(it.address()))));
    }

    /** Whether all brokers tell this user only about its own topics and groups. */
    public boolean isLimited() {
        return settings().stream().anyMatch(Asked::isWithheld)
                && settings().stream().noneMatch(it -> it.answer().isPresent());
    }

    public List<Quorum> controllers() {
        return controllers.get(() -> controllerSurvey.gather(registry(), settings(), inventory()));
    }

    /** Sorted by name and id. */
    public List<BrokerFacts> brokers() {
        return brokers.get(
                () ->
                        BrokerFacts.askAll(
                                registry().brokers(), settings(), admin, inspections, fanout));
    }

    public List<ClosedTopic> closedTopics() {
        return closedTopics.get(
                () -> ClosedTopic.ask(registry(), brokers(), admin, inspections, fanout));
    }

    /** Of all servers, brokers first. There are none in a limited view. */
    public List<AccessFacts> access() {
        return access.get(() -> isLimited() ? List.of() : accessSurvey.access(this));
    }

    public VitalFacts vitals() {
        return vitals.get(() -> VitalFacts.ask(access(), inspections, fanout));
    }

    public NodeContacts contacts() {
        return contacts.get(
                () ->
                        isLimited()
                                ? NodeContacts.NONE
                                : NodeContacts.ask(this, inspections, fanout));
    }

    /** Of the brokers that have access control and tell their users. */
    public List<UserDifferences> users() {
        return users.get(() -> accessSurvey.users(brokers(), access(), isGlance));
    }

    /** Empty unless a super user asks. */
    public List<KnownAdministrators> administrators() {
        return administrators.get(() -> accessSurvey.administrators(this));
    }

    public long nowMillis() {
        return admin.connections().clock().millis();
    }

    // ---- what follows from that

    /** The nodes whose controllers are members of their group. While they move, more of them run. */
    public List<String> voters(NodeLayout layout) {
        List<String> planned = layout.now().controllerNodes();
        if (layout.plan().isDone()) {
            return planned;
        }
        List<String> peers =
                controllers().stream().flatMap(it -> it.peersOfLeader().stream()).toList();
        return planned.stream()
                .filter(it -> peers.isEmpty() || peers.contains(ClusterPlan.controllerOf(it)))
                .toList();
    }

    /** What the leaders of the controllers have told. */
    public Stream<SyncStateData> elections() {
        return controllers().stream().flatMap(it -> it.elections().answer().stream());
    }

    public Optional<SyncStateData.Group> group(String set) {
        return elections()
                .flatMap(it -> Stream.ofNullable(it.replicasInfoTable().get(set)))
                .findFirst();
    }

    public List<SickNode> sickNodes() {
        return elections().flatMap(it -> it.sickNodes().stream()).toList();
    }

    public boolean hangs(String node) {
        return sickNodes().stream()
                .anyMatch(it -> it.name().equals(node) && it.symptom() == SickNode.Symptom.HUNG);
    }

    /** Whether the controllers have another master for the set of this broker, or none. */
    public boolean isReplaced(About broker) {
        return group(broker.brokerName())
                .filter(it -> !it.masterAddress().equals(broker.address()))
                .isPresent();
    }

    /** Those of which any server answers. */
    public Set<String> answeringHosts() {
        List<Asked<?>> all = new ArrayList<>(registry().answers());
        all.addAll(settings());
        all.addAll(contacts().brokers().values());
        controllers().forEach(it -> all.addAll(it.members()));
        Set<String> hosts = new HashSet<>(contacts().lists().keySet());
        all.stream()
                .filter(it -> !it.isSilent())
                .forEach(it -> hosts.add(NodeLayout.hostOf(it.server())));
        return hosts;
    }

    /** The members of each broker name, the master first. */
    public Collection<List<BrokerFacts>> byName() {
        return brokers().stream()
                .collect(
                        Collectors.groupingBy(
                                it -> it.node().brokerName(), TreeMap::new, Collectors.toList()))
                .values();
    }

    public boolean isRegistered(String brokerName) {
        return brokers().stream().anyMatch(it -> it.node().brokerName().equals(brokerName));
    }

    public boolean isListed(String address) {
        return brokers().stream().anyMatch(it -> it.node().address().equals(address));
    }

    public List<BrokerFacts> masters() {
        return brokers().stream().filter(it -> it.node().isMaster() && !it.isStandby()).toList();
    }
}
