package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.ServersSecret;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.setup.SilentNode;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.controller.ChooseLogRequestHeader.Choice;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.SyncStateData;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import io.apogeemq.remoting.protocol.controller.Undecided;
import io.apogeemq.remoting.protocol.controller.Undecided.Obstacle;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The command foundCluster: lists what each node has of its cluster, and decides what the nodes can't decide themselves.
 * Each step can be repeated.
 *
 * <p>Threads: confined to the main thread.
 */
public final class FoundCluster {
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Invocation call;
    private final SortedMap<String, String> chosen = new TreeMap<>(); // the master, by replica set

    // Of the latest survey.
    private NodeInventory nodes;
    private SyncStateData elections;

    private FoundCluster(Invocation call) {
        this.call = call;
    }

    public static Command command() {
        return Command.named("foundCluster", Subject.CLUSTER)
                .changesWhatItNames()
                .destructiveWith("force", "restored", "longest", "without")
                .purpose("list what each node has, and let nodes go on that wait for data")
                .flag(null, "force", "go on without absent nodes, and with empty or old stores")
                .flag(null, "restored", "let restored stores lead; longer logs are set aside")
                .flag(null, "longest", "let restored stores catch up with longer logs")
                .value(
                        "without",
                        "one of laterNodes that has no data, so that no node waits for it")
                .examples("--context cluster/admin", "--context cluster/admin --restored")
                .runs(call -> new FoundCluster(call).run());
    }

    private void run() {
        if (has("restored") && has("longest")) {
            throw new UsageProblem("choose either --restored or --longest");
        }
        boolean decides = has("force") || has("restored") || has("longest");
        survey();
        if (has("without")) {
            goOnWithout(call.arguments().require("without"));
            call.pause(POLL.toNanos());
            survey();
        }
        if (has("force")) {
            ClusterPlan plan = nodes.plan().orElseThrow().now();
            nodes.absent().forEach(it -> SilentNode.requireDead(call, plan, it));
        }
        long deadline = call.clock().nanoTime() + PATIENCE.toNanos();
        while (decides && step() && call.clock().nanoTime() - deadline < 0) {
            call.pause(POLL.toNanos());
            survey();
        }
        print();
    }

    private void goOnWithout(String machine) {
        if (nodes.states().stream().anyMatch(it -> it.nodes().contains(machine))) {
            throw new CommandFailed(
                    "'"
                            + machine
                            + "' is a node of the cluster; start it, or go on without its data with --force");
        }
        for (NodeState node : nodes.states()) {
            if (node.absent().contains(machine)) {
                String address = ClusterPlan.nameServerOf(node.name());
                ServersSecret.atControllers(call, it -> it.foundClusterWithout(address, machine));
            }
        }
    }

    private boolean has(String flag) {
        return call.arguments().has(flag);
    }

    private void survey() {
        nodes = NodeInventory.ask(call.admin(), call.fanout());
        elections = nodes.knownElections(call.admin());
        if (nodes.states().isEmpty()) {
            throw new CommandFailed(
                    "no node answers at "
                            + call.nameServers()
                            + "; try again when they have started. With TLS, this command needs --context");
        }
    }

    /** Takes the decisions that are due, and returns whether more may follow. */
    private boolean step() {
        List<NodeState> waiting = nodes.states().stream().filter(NodeState::isWaiting).toList();
        if (!hasMajority()) {
            return false;
        }
        if (!waiting.isEmpty() && !has("force")) {
            return nodes.absent().isEmpty() && mayHaveLog(); // then they go on by themselves
        }
        for (NodeState node : waiting) {
            String address = ClusterPlan.nameServerOf(node.name());
            ServersSecret.atControllers(call, it -> it.foundCluster(address));
        }
        boolean isBusy = false;
        for (String set : nodes.replicaSets()) {
            isBusy |= step(set);
        }
        return isBusy;
    }

    private boolean step(String set) {
        Undecided undecided = elections.undecided().get(set);
        // A member that runs is never left out, however long its store takes to open.
        if (!isEveryRunningMemberKnown(set)) {
            return true;
        }
        if (undecided == null || undecided.obstacle() == Obstacle.COMPARING) {
            return undecided != null || !hasMaster(set);
        }
        Optional<Choice> choice = choiceFor(undecided);
        if (choice.isEmpty()) {
            return false;
        }
        try {
            ServersSecret.atControllers(
                    call,
                    it ->
                            chosen.put(
                                    set,
                                    it.chooseLog(nodes.controllers(), set, choice.get())
                                            .masterAddress()));
            return true;
        } catch (BrokerRefusedException e) {
            if (e.code() != ResponseCode.CONTROLLER_ELECT_MASTER_FAILED) {
                throw e;
            }
            call.warn(e.getMessage());
            return false;
        }
    }

    /** Whether more than half of the nodes with a controller answer. */
    private boolean hasMajority() {
        List<String> voters = nodes.plan().orElseThrow().now().controllerNodes();
        return 2 * voters.stream().filter(nodes.absent()::contains).count() < voters.size();
    }

    private boolean mayHaveLog() {
        return nodes.states().stream()
                .anyMatch(it -> it.hasLog() || it.logEnds().containsValue(NodeState.OPENING));
    }

    private boolean hasMaster(String set) {
        return known(set).anyMatch(Group::hasMaster);
    }

    /** Whether the controllers hear from all brokers of a set that run or start. */
    private boolean isEveryRunningMemberKnown(String set) {
        return known(set).flatMap(Group::members).filter(Replica::alive).count()
                >= nodes.states().stream().filter(it -> it.logEnds().containsKey(set)).count();
    }

    private Stream<Group> known(String set) {
        return Stream.ofNullable(elections.replicasInfoTable().get(set));
    }

    private Optional<Choice> choiceFor(Undecided set) {
        if (set.obstacle() == Obstacle.ABSENT && !has("force")) {
            return Optional.empty();
        }
        if (!set.restored().isEmpty() && (has("restored") || has("longest"))) {
            return Optional.of(has("restored") ? Choice.RESTORED : Choice.LONGEST);
        }
        boolean isOpenChoice =
                set.obstacle() == Obstacle.RESTORED || set.obstacle() == Obstacle.PARTED;
        return Optional.of(Choice.PRESENT).filter(it -> has("force") && !isOpenChoice);
    }

    private void print() {
        List<String> obstacles = new ArrayList<>(nodes.obstacles(elections));
        if (!hasMajority()) {
            obstacles.add("more than half of the controllers must run: " + nodes.controllers());
        } else if (obstacles.isEmpty() && elections.replicasInfoTable().isEmpty()) {
            obstacles.add(
                    "the controllers have no leader yet; beside an empty one, both others must run");
        } else if (obstacles.isEmpty()) {
            nodes.replicaSets().stream()
                    .filter(it -> !hasMaster(it))
                    .forEach(it -> obstacles.add(it + " has no master yet"));
        }
        SortedMap<String, Undecided> undecided = new TreeMap<>(elections.undecided());
        call.answerMembers(
                json ->
                        json.member("ok", obstacles.isEmpty())
                                .objects("nodes", nodes.states())
                                .strings("absent", nodes.absent())
                                .objectsByName("undecided", undecided)
                                .texts("chosen", chosen)
                                .strings("obstacles", obstacles),
                out -> {
                    nodes.states().forEach(it -> out.println(line(it)));
                    nodes.absent().forEach(it -> out.println(it + ": does not answer"));
                    undecided.forEach((name, set) -> printLogs(name, set, out));
                    chosen.forEach((name, master) -> out.println(name + " goes on with " + master));
                    out.println(obstacles.isEmpty() ? "No node waits." : "The cluster waits:");
                    obstacles.forEach(it -> out.println("  " + it));
                });
        call.exitWith(obstacles.isEmpty() ? 0 : 1);
    }

    private static String line(NodeState node) {
        List<String> parts = new ArrayList<>();
        parts.add(node.hasJoined() ? "has been in a cluster" : "has not been in a cluster");
        parts.add(
                node.hasControllerData()
                        ? "has the controllers' data"
                        : "has no controller's data");
        new TreeMap<>(node.logEnds()).forEach((set, end) -> parts.add(set + ' ' + logText(end)));
        return node.name() + ": " + String.join(", ", parts);
    }

    private static String logText(long end) {
        if (end == NodeState.OPENING) {
            return "is being opened";
        }
        return end == 0 ? "is empty" : "has a log up to byte " + end;
    }

    private static void printLogs(String name, Undecided set, PrintStream out) {
        out.println("The members of " + name + ", with their messages and the time of the last:");
        for (MemberLog log : set.logs()) {
            out.println(
                    "  " + log.summary() + (set.restored().contains(log.id()) ? ", restored" : ""));
        }
    }
}
