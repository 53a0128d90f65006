package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.cluster.NodeLayout;
import io.apogeemq.admin.cluster.ZoneSafety;
import io.apogeemq.admin.diagnosis.doctor.ChangingNodes;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.ClusterPlan.ReplicaSet;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.inspect.PlanProgress;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What addNode, removeNode and spreadZones print of a plan. Threads: confined to the main thread. */
record PlanText(Invocation call, Context context, NodeInventory nodes, Plan plan) {

    void printStatus() {
        Optional<PlanProgress> progress =
                nodes.states().stream()
                        .flatMap(it -> it.progress().stream())
                        .findFirst()
                        .filter(it -> !plan.isDone());
        call.answerMembers(
                json -> {
                    write(json);
                    progress.ifPresent(it -> json.member("progress", it));
                },
                out -> {
                    printMoves(out);
                    ChangingNodes.progressOf(
                                    new NodeLayout(
                                            plan, plan.now().sets(), progress, ZoneSafety.NONE))
                            .ifPresent(it -> out.println(ChangingNodes.words(it)));
                });
    }

    /** @param folders by the name of their node */
    void printChange(
            boolean isDryRun, Map<String, String> folders, Zones zones, boolean changesMachines) {
        ClusterPlan goal = plan.goal();
        var zoneText = new ZoneText(goal, zones);
        var clients = new ClientSettings(goal, SharedNames.read(context.folder()));
        call.answerMembers(
                json -> {
                    write(json);
                    zoneText.write(json);
                    json.member("dryRun", isDryRun)
                            .texts("folders", folders)
                            .member("namesrvAddr", goal.nameServers())
                            .member("grpcEndpoints", goal.grpcEndpoints())
                            .strings("sharedNames", clients.shared().names())
                            .name("ports")
                            .beginObject();
                    gaining()
                            .forEach(
                                    it ->
                                            json.name(it)
                                                    .beginObject()
                                                    .integers("applications", openPorts(it))
                                                    .integers("nodes", innerPorts(it))
                                                    .endObject());
                    json.endObject();
                },
                out -> {
                    printMoves(out);
                    zoneText.print(out);
                    if (plan.version() == 1 && !plan.isDone()) {
                        out.println(
                                "From this change on, the nodes ignore nodes and replicaSets in node.conf.");
                    }
                    printPorts(out);
                    if (changesMachines) {
                        clients.printChange(out, plan.joining(), plan.leaving());
                    }
                    printNextSteps(out, isDryRun, folders);
                });
        zoneText.warn(call);
    }

    private void write(JsonOut json) {
        json.member("done", plan.isDone())
                .strings("nodes", plan.goal().nodes())
                .strings("joining", plan.joining())
                .strings("leaving", plan.leaving())
                .strings("controllers", plan.goal().controllerNodes())
                .strings("newSets", newSets())
                .name("copies")
                .beginArray();
        for (Plan.Copy copy : plan.copies()) {
            json.beginObject()
                    .member("set", copy.set())
                    .member("node", copy.node())
                    .member("bytes", nodes.bytesOf(copy.set()))
                    .endObject();
        }
        json.endArray();
    }

    private List<String> newSets() {
        return plan.goal().sets().stream()
                .map(ReplicaSet::brokerName)
                .filter(it -> plan.now().set(it).isEmpty())
                .toList();
    }

    private void printMoves(PrintStream out) {
        ClusterPlan now = plan.now();
        ClusterPlan goal = plan.goal();
        String all = list(goal.nodes());
        out.println(
                plan.isDone()
                        ? "The nodes are " + all + ", and nothing has to move."
                        : (plan.isRearranging() ? "The nodes stay " : "The nodes will be ")
                                + all
                                + ".");
        for (ReplicaSet set : goal.sets()) {
            String name = set.brokerName();
            List<String> before = now.set(name).map(ReplicaSet::nodes).orElse(List.of());
            List<String> gains = without(set.nodes(), before);
            List<String> loses = without(before, set.nodes());
            List<String> changes = new ArrayList<>();
            if (before.isEmpty()) {
                changes.add("begins on " + list(gains));
            } else if (!gains.isEmpty()) {
                changes.add(
                        "is copied to %s (%s)"
                                .formatted(list(gains), ByteSize.rounded(nodes.bytesOf(name))));
            }
            if (!loses.isEmpty()) {
                changes.add("leaves " + list(loses));
            }
            if (before.indexOf(set.preferredNode()) != 0) {
                changes.add("will be led by " + set.preferredNode());
            }
            if (!changes.isEmpty()) {
                out.println("  " + name + " " + String.join(", and ", changes) + ".");
            }
        }
        if (!now.controllerIds().equals(goal.controllerIds())) {
            out.println("  The controllers will be on " + list(goal.controllerNodes()) + ".");
        }
    }

    /** The nodes that get a server. */
    private List<String> gaining() {
        return plan.goal().nodes().stream()
                .filter(
                        node ->
                                plan.joining().contains(node)
                                        || !without(
                                                        portsOf(plan.goal(), node),
                                                        portsOf(plan.now(), node))
                                                .isEmpty())
                .toList();
    }

    /** Those for replication, and that of the controller. */
    private static List<Integer> portsOf(ClusterPlan layout, String node) {
        return Stream.concat(
                        layout.controllerId(node).stream().map(it -> ClusterPlan.CONTROLLER_PORT),
                        layout.setsOn(node).stream().map(it -> it.port() + 1))
                .toList();
    }

    /** With those of the VIP channel, on which a starting broker serves repairs. */
    private List<Integer> innerPorts(String node) {
        return Stream.of(
                        Stream.of(ClusterPlan.METRICS_PORT, ClusterPlan.CONSOLE_PORT),
                        portsOf(plan.goal(), node).stream(),
                        plan.goal().setsOn(node).stream().map(it -> it.port() - 2))
                .flatMap(it -> it)
                .toList();
    }

    private List<Integer> openPorts(String node) {
        return Stream.concat(
                        Stream.of(ClusterPlan.GRPC_PORT, ClusterPlan.NAME_SERVER_PORT),
                        plan.goal().setsOn(node).stream().map(ReplicaSet::port))
                .toList();
    }

    private void printPorts(PrintStream out) {
        if (!gaining().isEmpty()) {
            out.println("Open these ports in the firewalls, and let all nodes reach each other:");
        }
        for (String node : gaining()) {
            out.println(
                    "  %s: %s for applications; also %s for nodes and administrators"
                            .formatted(node, list(openPorts(node)), list(innerPorts(node))));
        }
    }

    private void printNextSteps(PrintStream out, boolean isDryRun, Map<String, String> folders) {
        if (!newSets().isEmpty()) {
            out.println(
                    "Topics stay on their replica sets. Give the busy ones queues on %s with 'mqadmin topicExpand'."
                            .formatted(list(newSets())));
            out.println(
                    "A standby site needs %s too, so add as many nodes there."
                            .formatted(list(newSets())));
        }
        for (String node : plan.joining()) {
            long bytes = nodes.bytesFor(node, plan);
            if (bytes > 0) {
                out.println(
                        "The disk of %s needs room for %s."
                                .formatted(node, ByteSize.rounded(bytes)));
            }
        }
        if (isDryRun) {
            out.println("This was a dry run, so nothing was changed.");
            return;
        }
        NodeFolder.printStart(out, folders);
        if (!plan.isDone() || !folders.isEmpty()) {
            out.println(
                    "The nodes go on by themselves. This ends with 0 when all has moved"
                            + (plan.leaving().isEmpty()
                                    ? ":"
                                    : ", and " + list(plan.leaving()) + " may be switched off:"));
            out.println(
                    "  bin/mqadmin --context "
                            + ShellQuoting.word(context.name())
                            + " checkNodes --wait 600");
        }
    }

    private static <T> List<T> without(List<T> all, List<T> others) {
        return all.stream().filter(it -> !others.contains(it)).toList();
    }

    private static String list(List<?> items) {
        return items.stream().map(Object::toString).collect(Collectors.joining(", "));
    }
}
