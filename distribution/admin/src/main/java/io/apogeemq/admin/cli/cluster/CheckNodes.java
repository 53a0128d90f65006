package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.diagnosis.doctor.ChangingNodes;
import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.operations.WaitProgress;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command checkNodes: whether the cluster is whole, or could do without one node or zone. */
public final class CheckNodes {
    private static final Duration POLL = Duration.ofMillis(300);
    private static final int MAX_WAIT_SECONDS = 86_400;

    /**
     * One look at the cluster.
     *
     * @param layout of the nodes, if the question is whether the cluster is whole
     * @param stage how far the cluster has come, without advice
     */
    private record Look(
            Optional<PlannedStop> stop,
            List<String> obstacles,
            Optional<NodeLayout> layout,
            String stage) {
        Optional<PlanProgress> progress() {
            return layout.flatMap(NodeLayout::progress);
        }

        /** The figures of a plan change all the time, so they are no part of its stage. */
        WaitProgress.Step step() {
            Optional<Finding> change = layout.flatMap(ChangingNodes::progressOf);
            if (change.isEmpty() || progress().isEmpty()) {
                return WaitProgress.Step.of(stage, obstacles.size());
            }
            PlanProgress now = progress().orElseThrow();
            return new WaitProgress.Step(
                    now.stage() + " " + now.set() + " " + now.node(),
                    change.get().evidence(Locale.ENGLISH),
                    now.bytesLeft());
        }
    }

    private CheckNodes() {}

    public static Command command() {
        return Command.named("checkNodes", Subject.CLUSTER)
                .readsOnly()
                .purpose("say whether the cluster is whole, or whether a node or zone may stop")
                .required("a", "controllerAddress", "any controller, host:port")
                .atMostOneOf(
                        OptionTexts.value(
                                "stop",
                                "the node that is to stop, as the servers' addresses name it"),
                        OptionTexts.value("stopZone", "the zone whose nodes are to stop together"))
                .value("wait", "seconds to wait for a yes (default: 0)")
                .examples(
                        "-a mq1:9878 --stop mq2",
                        "-a mq1:9878 --stopZone b",
                        "-a mq1:9878 --wait 600")
                .runs(CheckNodes::run);
    }

    private static void run(Invocation call) {
        int seconds = call.arguments().intOr("wait", 0, 0, MAX_WAIT_SECONDS);
        long deadline = call.clock().nanoTime() + Duration.ofSeconds(seconds).toNanos();
        var progress = new WaitProgress(call.clock(), call::warn);
        Look look = look(call);
        while (!look.obstacles().isEmpty() && call.clock().nanoTime() - deadline < 0) {
            progress.report(look.step(), call.withAdvice(look.obstacles().get(0)));
            call.pause(POLL.toNanos());
            look = look(call);
        }
        call.adviseContextAfter(String.join(" ", look.obstacles()));
        print(call, look);
    }

    /** The step of a plan comes first, and then what nodes and their replica sets wait for. */
    private static Look look(Invocation call) {
        NodeInventory nodes =
                call.hasNameServers()
                        ? NodeInventory.ask(call.admin(), call.fanout())
                        : NodeInventory.NONE;
        Optional<PlannedStop> stop = PlannedStop.of(call, nodes);
        Optional<NodeLayout> layout = NodeLayout.of(nodes, List.of()).filter(it -> stop.isEmpty());
        List<String> obstacles = new ArrayList<>();
        layout.flatMap(ChangingNodes::progressOf)
                .ifPresent(it -> obstacles.add(ChangingNodes.words(it)));
        Look found = askControllers(call, stop, nodes);
        if (!found.obstacles().isEmpty()) {
            obstacles.addAll(nodes.obstacles(nodes.knownElections(call.admin())));
        }
        obstacles.addAll(found.obstacles());
        return new Look(
                stop,
                obstacles,
                layout,
                nodes.absent().isEmpty() ? found.stage() : attendance(nodes));
    }

    private static Look askControllers(
            Invocation call, Optional<PlannedStop> stop, NodeInventory nodes) {
        Optional<Plan> plan = nodes.recorded();
        String controllers = plan.isPresent() ? nodes.controllers() : controllers(call, nodes);
        try {
            NodeSurvey survey = NodeSurvey.take(call.admin(), controllers, plan);
            List<String> obstacles =
                    new ArrayList<>(
                            stop.isPresent()
                                    ? stop.get().obstaclesIn(survey)
                                    : survey.gaps(
                                            call.context().map(Context::nodes).orElse(List.of())));
            // Just after addNode or removeNode, only the controllers have the plan.
            obstacles.addAll(0, behind(nodes, controllers, call.admin()));
            return new Look(stop, obstacles, Optional.empty(), survey.stage());
        } catch (MqException e) { // also a refusal: controllers know no user until a master runs
            return new Look(
                    stop,
                    List.of("the state of the cluster is not known: " + e.getMessage()),
                    Optional.empty(),
                    attendance(nodes));
        }
    }

    /** Why these nodes lag behind the plan of the leading controller. Throws if that does not answer. */
    private static List<String> behind(NodeInventory nodes, String controllers, AdminClient admin) {
        String leader = admin.controllers().metadata(controllers).controllerLeaderAddress();
        if (leader.isEmpty()) {
            return List.of("no controller leads; more than half of them must run");
        }
        Asked<StoredPlan> newest = Asked.of(leader, () -> Asked.inspections(admin).planAt(leader));
        if (newest.isSilent()) {
            throw new MqException(
                    ErrorCategory.BUSY,
                    "the leading controller does not answer: " + newest.problem());
        }
        long version = newest.answer().map(StoredPlan::version).orElse(0L);
        if (nodes.states().isEmpty()) {
            return version == 0 ? List.of() : List.of("no node tells its plan");
        }

        return nodes.states().stream()
                .filter(it -> nodes.names().contains(it.name()))
                .filter(it -> Plan.parse(it.plan()).version() < version)
                .map(it -> it.name() + " has yet to take the newest plan of the nodes")
                .toList();
    }

    private static String attendance(NodeInventory nodes) {
        int answering = nodes.states().size();
        return answering == 0
                ? "no node answers yet"
                : "%d of %d nodes answer".formatted(answering, answering + nodes.absent().size());
    }

    /** Those that are given may have been replaced. */
    private static String controllers(Invocation call, NodeInventory nodes) {
        return Stream.concat(
                        Stream.of(call.arguments().require("controllerAddress")),
                        nodes.states().stream().map(NodeState::controllers))
                .flatMap(it -> ClusterPlan.split(it).stream())
                .distinct()
                .collect(Collectors.joining(";"));
    }

    /** They are no obstacle, since a rolling restart asks for this command between its steps. */
    private static List<String> restarts(Invocation call) {
        Cluster cluster = AdminClient.over(call.admin().connections(), Asked.TIMEOUT).cluster();
        List<BrokerNode> brokers =
                call.hasNameServers()
                        ? Asked.of("", cluster::brokers).answer().orElse(List.of())
                        : List.of();
        return call.fanout().each(brokers, it -> restartOf(it, cluster)).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    private static Optional<String> restartOf(BrokerNode broker, Cluster cluster) {
        return Asked.of(broker.address(), () -> cluster.brokerStatus(broker.address()))
                .answer()
                .map(SettingRows::awaitingRestart)
                .filter(keys -> !keys.isEmpty())
                .map(
                        keys ->
                                "%s at %s needs a restart for %s."
                                        .formatted(
                                                broker.brokerName(),
                                                broker.address(),
                                                String.join(", ", keys)));
    }

    private static void print(Invocation call, Look look) {
        Optional<String> subject = look.stop().map(PlannedStop::subject);
        List<String> obstacles = look.obstacles();
        String yes = subject.map(it -> it + " may stop now.").orElse("The cluster is whole.");
        String no =
                subject.map(it -> it + " must not stop now:").orElse("The cluster is not whole:");
        List<String> restarts = restarts(call);
        call.answerMembers(
                json -> {
                    json.member("ok", obstacles.isEmpty())
                            .strings("obstacles", obstacles)
                            .strings("awaitingRestart", restarts);
                    look.stop().ifPresent(it -> json.strings("nodes", it.nodes()));
                    look.progress().ifPresent(it -> json.member("progress", it));
                },
                out -> {
                    out.println(obstacles.isEmpty() ? yes : no);
                    obstacles.forEach(it -> out.println("  " + it));
                    restarts.forEach(out::println);
                });
        call.exitWith(obstacles.isEmpty() ? 0 : 1);
    }
}
