package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.growth.PlanFlags;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.PlanOptions.Mode;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Zones;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The commands addNode, removeNode and spreadZones. They record a plan, which the nodes carry out, and write the administrator's
 * files. A repeated command finishes those files.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ChangeNodes {

    private static final String STOPPING = "keep what has moved, and give up the rest";

    private final Invocation call;
    private final Context context;
    private final Mode mode;
    private final NamedNodes named;
    private final List<String> names;
    private final NodeInventory nodes;
    private final PlanEditor editor;

    private ChangeNodes(Invocation call, NamedNodes named) {
        this.call = call;
        this.context = AdminFolder.contextOf(call);
        this.mode = PlanFlags.read(call.arguments()).mode();
        this.named = named;
        this.names = named.names();
        this.nodes = NodeInventory.askThoroughly(call.admin(), call.fanout());
        this.editor = new PlanEditor(call.admin(), call.fanout(), nodes);
    }

    public static Command add() {
        return Command.named("addNode", Subject.CLUSTER)
                .changesWhatItNames()
                .purpose("add machines to a cluster of nodes, and write their folders")
                .value(
                        "nodes",
                        "host names or addresses of the new machines, as NAME@ZONE if the nodes have zones")
                .value("dir", "where their folders go (default: beside the context's folder)")
                .with(Authority.options())
                .with(PlanFlags.modes(STOPPING))
                .examples(
                        "--nodes mq4",
                        "--nodes mq4@a,mq5@b,mq6@c",
                        "--nodes mq2,mq3 --dryRun",
                        "--status")
                .runs(
                        call ->
                                new ChangeNodes(call, NamedNodes.parse(typed(call, "nodes")))
                                        .run(ChangeNodes::addNodes));
    }

    public static Command remove() {
        return Command.named("removeNode", Subject.CLUSTER)
                .changesWhatItNames()
                .destructive()
                .purpose("move everything from some nodes to the others, and retire them")
                .value("node", "names of the nodes, which may be dead")
                .with(ZoneRules.ignoreOption())
                .with(PlanFlags.modes(STOPPING))
                .examples("--node mq1", "--node mq4,mq5 --dryRun", "--status")
                .runs(
                        call ->
                                new ChangeNodes(call, present(typed(call, "node")))
                                        .run(ChangeNodes::removeNodes));
    }

    public static Command spread() {
        return Command.named("spreadZones", Subject.CLUSTER)
                .changesWhatItNames()
                .purpose("move brokers and controllers until any one zone may fail")
                .with(PlanFlags.modes(STOPPING))
                .examples("--dryRun", "--status")
                .runs(call -> new ChangeNodes(call, present(List.of())).spreadZones());
    }

    private static List<String> typed(Invocation call, String option) {
        List<String> words = ClusterPlan.split(call.arguments().text(option).orElse(""));
        Mode mode = PlanFlags.read(call.arguments()).mode();
        if (words.isEmpty() && (mode == Mode.RUN || mode == Mode.DRY_RUN)) {
            throw new UsageProblem("name the machines with --" + option);
        }
        return words;
    }

    /** Such nodes tell their zones themselves. */
    private static NamedNodes present(List<String> typed) {
        return new NamedNodes(typed.stream().map(NodeName::checked).toList(), Zones.NONE);
    }

    private void run(Consumer<ChangeNodes> change) {
        switch (mode) {
            case STATUS -> new PlanText(call, context, nodes, editor.present()).printStatus();
            case STOP -> stop();
            case RUN, DRY_RUN -> {
                AdminFolder.requireWritable(context);
                change.accept(this);
            }
        }
    }

    private void addNodes() {
        Plan present = editor.present();
        Plan next = editor.adding(names, named.beside(nodes.zones()));
        if (!next.equals(present)) {
            names.forEach(this::requireFreeMachine);
        }
        var survivors = new Survivors(call, editor.sets());
        try (var staged = new StagedFolders(call, context, present, next, survivors)) {
            Map<String, String> folders = new LinkedHashMap<>();
            for (String name : names) {
                if (next.equals(present) && nodes.state(name).isPresent()) {
                    continue; // it runs, so it has its folder
                }
                folders.put(name, staged.stage(name, name, named.zones().of(name)).toString());
            }
            finish(next, staged::reveal, folders);
        }
    }

    /** A node of another cluster fails the handshake of TLS, which looks like silence. */
    private void requireFreeMachine(String name) {
        String other = editor.present().now().nodes().get(0);
        if (ClusterPlan.isLoopback(name) != ClusterPlan.isLoopback(other)) {
            throw new CommandFailed(
                    "nothing was changed: '%s' and '%s' can't be nodes of one cluster, since other machines don't reach a loopback address"
                            .formatted(name, other));
        }
        var address = new InetSocketAddress(name, ClusterPlan.NAME_SERVER_PORT);
        if (address.isUnresolved()) {
            throw new CommandFailed(
                    "nothing was changed: no machine is called '"
                            + name
                            + "'; correct the name, or add it to DNS first");
        }
        try (var socket = new Socket()) {
            socket.connect(address, (int) Asked.TIMEOUT.toMillis());
        } catch (IOException free) {
            return;
        }
        throw new CommandFailed(
                "nothing was changed: a server listens at %s; name a machine on which no node runs"
                        .formatted(ClusterPlan.nameServerOf(name)));
    }

    private void removeNodes() {
        Plan next = editor.removing(names);
        Zones zones = StagedFolders.zonesInFolders(call, context, names).and(nodes.zones());
        ZoneRules.requireNoNewRisk(
                call,
                ZoneRules.atRisk(editor.present().goal(), zones),
                ZoneRules.atRisk(next.goal(), zones),
                "first add a node so that three zones remain");
        finish(next, () -> {}, Map.of());
    }

    private void spreadZones() {
        if (mode == Mode.STOP && !editor.present().isDone() && !editor.present().isRearranging()) {
            throw PlanEditor.refusal(
                    "the change that is under way adds or removes nodes; stop it with the command that began it");
        }
        run(any -> finish(editor.spreading(), () -> {}, Map.of()));
    }

    private void stop() {
        Plan present = editor.present();
        if (present.isDone()) {
            if (present.isRecorded()) {
                AdminFolder.follow(
                        call, context, present); // an earlier run may have been interrupted
            }
            new PlanText(call, context, nodes, present).printStatus();
            return;
        }
        if (!names.stream()
                .allMatch(it -> present.joining().contains(it) || present.leaving().contains(it))) {
            throw new CommandFailed(
                    "nothing was changed: the change that is under way concerns other nodes; see --status");
        }
        finish(editor.stopping(), () -> {}, Map.of());
    }

    private void finish(Plan next, Runnable revealFolders, Map<String, String> folders) {
        if (mode != Mode.DRY_RUN) {
            editor.record(next);
            revealFolders.run();
            AdminFolder.follow(call, context, next);
        }
        boolean changesMachines =
                !names.isEmpty() || !editor.present().goal().nodes().equals(next.goal().nodes());
        new PlanText(call, context, nodes, next)
                .printChange(
                        mode == Mode.DRY_RUN,
                        folders,
                        named.zones().and(nodes.zones()),
                        changesMachines);
    }
}
