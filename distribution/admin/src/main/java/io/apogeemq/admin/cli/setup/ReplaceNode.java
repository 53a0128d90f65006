package io.apogeemq.admin.cli.setup;

import static io.apogeemq.remoting.client.HostAndPort.hostOf;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.NodeInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Group;
import io.apogeemq.remoting.protocol.controller.SyncStateData.Replica;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The command replaceNode. It writes the new machine's folder, records the replacement, and makes the controllers
 * forget the dead brokers. Until the cluster has a plan, the record is at the NameServers.
 * Each step can be repeated. The new controller keeps the id of the dead one, and votes only when it has
 * copied the data.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ReplaceNode {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final int MAX_LOOKS = 30;

    private record Change(Plan before, Plan after, Runnable recording) {}

    private final Invocation call;
    private final Context context;
    private final AdminClient admin;
    private final String dead;
    private final NamedNodes named;
    private final String next;
    private final String cluster;

    private ReplaceNode(Invocation call) {
        this.call = call;
        this.context = AdminFolder.contextOf(call);
        this.dead = NodeName.checked(call.arguments().require("node"));
        this.named =
                NamedNodes.parse(
                        List.of(
                                call.arguments().has("with")
                                        ? call.arguments().require("with")
                                        : dead));
        this.next = named.names().get(0);
        this.admin = call.admin();
        this.cluster = context.clusterName().orElseThrow();
    }

    public static Command command() {
        return Command.named("replaceNode", Subject.CLUSTER)
                .changesWhatItNames()
                .destructive()
                .purpose("give up a dead machine, and write the folder for a new one")
                .required(null, "node", "name of the dead node")
                .value(
                        "with",
                        "name of the new machine, as NAME@ZONE if the nodes have zones (default: the same)")
                .with(ZoneRules.ignoreOption())
                .value("dir", "where its folder goes (default: beside the context's folder)")
                .with(Authority.options())
                .examples("--node mq3", "--node mq3 --with mq4", "--node mq3 --with mq4@c")
                .runs(call -> new ReplaceNode(call).run());
    }

    private void run() {
        var nodes = NodeInventory.askThoroughly(admin, call.fanout());
        var editor = new PlanEditor(admin, call.fanout(), nodes);
        Plan present = editor.present();
        PlanEditor.requireSilent(
                admin, dead, "only a dead node can be replaced, so stop it for good first");
        SilentNode.requireDead(call, present.now(), dead);
        Map<String, Group> sets = editor.sets();
        List<Replica> lost = lostMembers(dead, sets);
        var survivors = new Survivors(call, sets);
        Change change =
                present.isRecorded()
                        ? inPlan(editor, lost)
                        : byPosition(withKnownSets(present.now(), sets), lost);
        Plan plan = change.after();
        if (!plan.equals(change.before()) && !dead.equals(next)) {
            PlanEditor.requireSilent(admin, next, "name a machine on which no node runs");
        }
        Zones zones = checkedZones(nodes.zones(), change);
        Path folder;
        try (var staged = new StagedFolders(call, context, change.before(), plan, survivors)) {
            folder = staged.stage(dead, next, zones.of(next));
            change.recording().run();
            staged.reveal();
        }
        for (Replica member : lost) {
            admin.controllers()
                    .forgetBrokers(
                            nodes.controllers(),
                            cluster,
                            member.brokerName(),
                            Long.toString(member.brokerId()));
        }
        AdminFolder.follow(call, context, plan);
        awaitSurvivors();
        print(plan.goal(), new ZoneText(plan.goal(), zones), folder);
    }

    /** Returns those after the change. A machine of the same name stays in its zone, unless another is named. */
    private Zones checkedZones(Zones running, Change change) {
        Zones ofDead =
                running.isEmpty()
                        ? Zones.NONE
                        : StagedFolders.zonesInFolders(call, context, List.of(dead));
        Zones after = new NamedNodes(named.names(), ofDead.and(named.zones())).beside(running);
        if (!change.after().equals(change.before())) {
            ZoneRules.requireNoNewRisk(
                    call,
                    ZoneRules.atRisk(change.before().goal(), running.and(ofDead)),
                    ZoneRules.atRisk(change.after().goal(), after),
                    "take a machine in the zone of '" + dead + "' or in a new zone");
        }
        return after;
    }

    private Change inPlan(PlanEditor editor, List<Replica> lost) {
        Plan after = editor.replacing(dead, next, !lost.isEmpty());
        return new Change(editor.present(), after, () -> editor.record(after));
    }

    private Change byPosition(ClusterPlan running, List<Replica> lost) {
        var records =
                call.fanout().each(running.nodes(), this::recordsAt).stream()
                        .filter(it -> it.answer().isPresent())
                        .toList();
        Replacements before =
                records.stream()
                        .flatMap(it -> it.answer().stream())
                        .reduce(Replacements.NONE, Replacements::and);
        if (records.isEmpty()) {
            throw new CommandFailed("no NameServer answers at " + running.nameServers());
        }

        int position = positionIn(before.appliedTo(running), before);
        boolean isRepeated =
                dead.equals(next)
                        ? lost.isEmpty() && before.generation(position) > 0
                        : before.appliedTo(running).nodes().get(position).equals(next);
        Replacements after = isRepeated ? before : before.plus(position, dead, next);
        return new Change(
                Plan.unrecorded(running, before),
                Plan.unrecorded(running, after),
                () -> records.forEach(it -> store(it.server(), after)));
    }

    private void store(String nameServer, Replacements all) {
        all.table()
                .forEach(
                        (key, names) ->
                                admin.nameServers()
                                        .put(nameServer, Replacements.NAMESPACE, key, names));
    }

    private Asked<Replacements> recordsAt(String node) {
        String address = ClusterPlan.nameServerOf(node);
        return Asked.of(
                address,
                () -> Replacements.of(admin.nameServers().list(address, Replacements.NAMESPACE)));
    }

    /** The node's brokers. Only a running master elsewhere proves that none of them has the last copy. */
    static List<Replica> lostMembers(String node, Map<String, Group> sets) {
        List<Replica> lost = new ArrayList<>();
        for (Group set : new TreeMap<>(sets).values()) {
            List<Replica> own =
                    set.members().filter(it -> hostOf(it.brokerAddress()).equals(node)).toList();
            if (own.stream().anyMatch(Replica::alive)) {
                throw new CommandFailed(
                        "the controllers still hear from '%s'; stop it for good, and try again in a few seconds"
                                .formatted(node));
            }
            if (!own.isEmpty() && !set.hasMaster()) {
                throw new CommandFailed(
                        "%s has no master, so '%s' may have the last copy of messages; start the other nodes, or accept the loss with 'mqadmin electMaster'"
                                .formatted(own.get(0).brokerName(), node));
            }
            lost.addAll(own);
        }
        return lost;
    }

    /** The nodes may differ in replicaSets, so the sets count that the controllers know. */
    private static ClusterPlan withKnownSets(ClusterPlan told, Map<String, Group> sets) {
        var full = new ClusterPlan(told.nodes(), told.nodes().size(), told.prefix());
        long count = full.brokerNames().stream().filter(sets::containsKey).count();
        return new ClusterPlan(told.nodes(), (int) count, told.prefix());
    }

    private int positionIn(ClusterPlan plan, Replacements before) {
        List<String> nodes = plan.nodes();
        int position = nodes.contains(dead) ? nodes.indexOf(dead) : nodes.indexOf(next);
        if (!nodes.contains(dead) && !before.at(position).contains(dead)) {
            throw new UsageProblem(
                    "'" + dead + "' is none of the nodes " + String.join(", ", nodes));
        }
        for (int other = 0; other < nodes.size(); other++) {
            if (other != position
                    && (nodes.get(other).equals(next) || before.at(other).contains(next))) {
                throw new UsageProblem("'" + next + "' is or was another node; choose a new name");
            }
        }
        return position;
    }

    private void awaitSurvivors() {
        List<BrokerNode> behind = new ArrayList<>(admin.cluster().brokers(cluster));
        for (int look = 0; look < MAX_LOOKS && !behind.isEmpty(); look++) {
            call.pause(PAUSE.toNanos());
            behind.removeIf(it -> hostOf(it.address()).equals(dead) || !hasOldName(it.address()));
        }
        behind.forEach(
                it ->
                        call.warn(
                                it.address()
                                        + " does not know '"
                                        + next
                                        + "' yet; see the log of its node"));
    }

    /** A node that is down learns the names at its start. */
    private boolean hasOldName(String broker) {
        return !dead.equals(next)
                && Asked.of(broker, () -> admin.cluster().brokerConfig(broker)).answer().stream()
                        .flatMap(
                                it ->
                                        Stream.of("controllerAddr", "namesrvAddr")
                                                .map(key -> it.getOrDefault(key, "")))
                        .flatMap(it -> ClusterPlan.split(it).stream())
                        .anyMatch(it -> hostOf(it).equals(dead));
    }

    private void print(ClusterPlan plan, ZoneText zones, Path folder) {
        call.answerMembers(
                json -> {
                    json.member("folder", folder.toString())
                            .member("namesrvAddr", plan.nameServers())
                            .member("grpcEndpoints", plan.grpcEndpoints());
                    zones.write(json);
                },
                out -> {
                    zones.print(out);
                    NodeFolder.printStart(out, Map.of(next, folder.toString()));
                    if (!dead.equals(next)) {
                        new ClientSettings(plan, SharedNames.read(context.folder()))
                                .printChange(out, List.of(next), List.of(dead));
                    }
                });
        zones.warn(call);
    }
}
