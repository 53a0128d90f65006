package io.apogeemq.simulation;

import io.apogeemq.admin.cluster.ClusterWatch;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.finding.Diagnosis;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.inspect.Refused;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The machines of a cluster of nodes, and the tools that reach them. Backups go to a real folder. */
final class NodeCluster implements AutoCloseable {
    static final List<String> ZONES = List.of("a", "b", "c");

    private static final Logger log = LoggerFactory.getLogger(NodeCluster.class);

    /** The clocks of simulated servers drift by 2 %. */
    private static final Set<Kind> SIMULATED = Set.of(Kind.CLOCK_SKEW);

    final Timeline time;

    /** Draws only the accidents and commands, so that a seed mostly keeps them when the servers change. */
    final Timeline dice;

    final Network network;
    final Path folder;
    final NodeScenario.Shape shape;
    final NodeHost.Watch watch;
    final NodeControllers controllers;

    /** Those that can run. A removed one stays until the operator switches it off for good. */
    final List<NodeHost> hosts = new ArrayList<>();

    /** As the administrator's context has it. */
    ClusterPlan plan;

    private final EventLoops unusedLoops = new EventLoops("unused", 1, EventLoops.Transport.AUTO);
    private final List<Terminal> terminals = new ArrayList<>();
    private long faultAt = -1;

    NodeCluster(Timeline time, NodeScenario.Shape shape, NodeScenario watch) throws IOException {
        this.time = time;
        this.dice = new Timeline(~time.seed());
        this.network = new Network(time);
        this.plan =
                new ClusterPlan(
                        IntStream.rangeClosed(1, shape.nodes())
                                .mapToObj(NodeCluster::nameOf)
                                .toList(),
                        shape.replicaSets(),
                        ClusterPlan.USUAL_PREFIX);
        this.folder = Files.createTempDirectory("simulation");
        this.shape = shape;
        this.watch = watch;
        this.controllers = new NodeControllers(time, network, watch);
        Plan first = firstPlan();
        this.plan = first.now();
        for (String name : plan.nodes()) {
            hosts.add(new NodeHost(this, name, first));
        }
    }

    /** As {@code initCluster} makes it. */
    private Plan firstPlan() {
        Plan usual = Plan.unrecorded(plan, Replacements.NONE);
        Zones zones = zonesOf(plan.nodes());
        if (Planner.isSpread(plan, zones)) {
            return usual;
        }
        Plan spread = Planner.spread(usual, zones);
        return new Plan(
                1,
                spread.goal(),
                spread.goal(),
                List.of(),
                usual.generations(),
                spread.nextController());
    }

    /** Empty in a cluster without zones. */
    String zoneOf(String node) {
        return shape.hasZones()
                ? ZONES.get(
                        (Integer.parseInt(node.substring(node.lastIndexOf('.') + 1)) - 1)
                                % ZONES.size())
                : "";
    }

    Zones zonesOf(List<String> nodes) {
        return new Zones(nodes.stream().collect(Collectors.toMap(it -> it, this::zoneOf)));
    }

    static String nameOf(int number) {
        return "127.0.1." + number;
    }

    /** The newest plan that a machine has. */
    Plan newest() {
        return hosts.stream()
                .map(NodeHost::plan)
                .reduce((one, other) -> other.isNewerThan(one) ? other : one)
                .orElseThrow();
    }

    List<String> sets() {
        return namesOf(newest().now());
    }

    static List<String> namesOf(ClusterPlan layout) {
        return layout.sets().stream().map(ClusterPlan.ReplicaSet::brokerName).toList();
    }

    /** Those that a plan may ever have. */
    List<String> possibleSets() {
        return "abcdefghij".chars().mapToObj(it -> "broker-" + (char) it).toList();
    }

    /** A node has gone down, or its disk has changed. */
    void noteFault() {
        faultAt = time.now();
    }

    /** Whether the last fault was before this time. */
    boolean isCalmSince(long nanos) {
        return faultAt < Math.max(0, nanos);
    }

    RoutedClient client() {
        return new RoutedClient(time, network, new SimulatedProcess(time, network, "127.0.4.1"));
    }

    /** Runs mqadmin, and returns when it has ended. */
    Terminal run(String command) {
        return terminal(plan.nameServers()).start(command, 0).endWithin(90 * Timeline.SECOND);
    }

    /** Runs a part of mqadmin in the background. */
    Terminal start(String name, Consumer<AdminClient> part) {
        return terminal(plan.nameServers()).start(name, part);
    }

    /** Runs mqadmin in the background. */
    Terminal start(String command) {
        return terminal(plan.nameServers()).start(command, 0);
    }

    AdminClient admin() {
        return terminal(plan.nameServers()).admin();
    }

    /** What {@code checkNodes} says. */
    boolean isWhole() {
        return run("checkNodes -a " + plan.controllers()).hasSucceeded();
    }

    /** What {@code doctor} finds, without its notes and the repairs that it remembers. */
    List<Finding> findings() {
        return worthAttention(diagnosis(plan.nameServers()));
    }

    Diagnosis diagnosis(String nameServers) {
        return new Doctor(survey(nameServers), Refused.PATIENCE).examine();
    }

    /** As a tool or a console has it that has just started. */
    ClusterWatch survey(String nameServers) {
        return new ClusterWatch(terminal(nameServers).admin(), new Fanout(Runnable::run));
    }

    static List<Finding> worthAttention(Diagnosis diagnosis) {
        List<Finding> findings =
                diagnosis.findings().stream()
                        .filter(it -> it.severity() != Severity.NOTE)
                        .filter(it -> !SIMULATED.contains(it.kind()))
                        .filter(it -> !it.variant().equals("repaired"))
                        .toList();
        findings.forEach(
                it -> log.info("doctor: {} {}", it.evidence(Locale.ENGLISH), it.arguments()));
        return findings;
    }

    private Terminal terminal(String nameServers) {
        var terminal = new Terminal(time, network, "127.0.4.3", nameServers, unusedLoops);
        terminals.add(terminal);
        return terminal;
    }

    @Override
    public void close() throws IOException {
        terminals.forEach(Terminal::close);
        unusedLoops.close();
        StoreFiles.onDisk().deleteTree(folder);
    }
}
