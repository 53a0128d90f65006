package io.apogeemq.admin.cli.setup;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeKeys;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The command initCluster: writes a folder for each node of a new cluster, and one for its administrator. */
public final class InitCluster {
    private static final String NEXT_STEPS =
            """

            Copy each node's folder to its machine, and start it there, or install its apogeemq.service:
              bin/mqnode %1$s
            Keep %2$s to yourself. Check the cluster, and create topics and users, with it:
              bin/mqadmin --context %2$s doctor
            The console is at %3$s, and the password of '%6$s' is in context.conf.

            An application needs a user of its own, a copy of %4$s, and the lines for its client.

            %5$s
            """;

    private static final String NEXT_STEPS_OF_STANDBY =
            """

            Open the ports of NameServers, brokers and replication between the sites, in both directions.
            Copy each node's folder to its machine, and start it there, or install its apogeemq.service:
              bin/mqnode %1$s
            Keep %2$s to yourself. See with it how far the standby is behind:
              bin/mqadmin --context %2$s standbyStatus
            The console is at %3$s. Both sites have the same users.

            After a switch, an application keeps its user. It needs the authorities of %4$s, and the lines for its client.

            %5$s
            Until the switch, applications and the names that they use must stay with the active site.
            """;

    private InitCluster() {}

    public static Command command() {
        return Command.named("initCluster", Subject.CLUSTER)
                .changesWhatItNames()
                .purpose("write the settings, secrets and certificates of a new cluster")
                .required(
                        null,
                        "nodes",
                        "host names or addresses of the machines, as applications reach them; NAME@ZONE gives each its zone or rack")
                .with(
                        SharedNames.option(
                                "one more name in every certificate, such as that of a load balancer"))
                .value("dir", "where the folders go (default: cluster)")
                .atMostOneOf(
                        OptionTexts.value(
                                "replicaSets",
                                "number of replica sets (default: one for each node)"),
                        OptionTexts.value(
                                FollowedSite.OPTION,
                                "make it the standby site of the running cluster that has this administrator's folder"))
                .value(
                        "clusterName",
                        "name of the cluster, which must differ from that of other brokers beside it (default: DefaultCluster)")
                .value(
                        NodeKeys.PREFIX.name(),
                        "name the replica sets PREFIX-a, PREFIX-b and so on, which they keep for good (default: broker)")
                .value(
                        "stateDir",
                        "where each machine keeps messages and logs (default: the node's folder)")
                .with(Authority.options())
                .value(
                        SwitchOrigin.OPTION,
                        "take the settings and users of Apache's running cluster with these NameServers; the names are then Nodes and mq")
                .with(SwitchOrigin.options())
                .examples(
                        "--nodes mq1@a,mq2@b,mq3@c --sharedName mq.example.com --dir cluster",
                        "--nodes 10.0.0.1,10.0.0.2,10.0.0.3 --replicaSets 1 --certificates issued",
                        "--nodes mq1,mq2,mq3 --switchFrom 192.0.2.9:9876 --credentials old-admin.conf --aclFile plain_acl.yml",
                        "--nodes dr1,dr2,dr3 --standbyOf cluster/admin --dir standby")
                .runsOffline(InitCluster::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        NamedNodes typed = NamedNodes.parse(ClusterPlan.split(arguments.require("nodes")));
        List<String> nodes = checked(typed.zonesInTurn());
        Zones zones = typed.beside(Zones.NONE);
        SharedNames shared = sharedNames(arguments);
        Path dir = Path.of(arguments.has("dir") ? arguments.require("dir") : "cluster");
        Optional<String> stateDir = arguments.text("stateDir");
        if (!stateDir.map(NodeUnit::canUse).orElse(true)) {
            throw new UsageProblem(
                    "--stateDir '"
                            + stateDir.get()
                            + "' must be an absolute path of letters and digits, such as /data/apogeemq, and not in /home, /root or /tmp, which systemd hides from the node");
        }
        requireRoom(dir, nodes);
        try (ClusterOrigin origin = ClusterOrigin.of(call, nodes)) {
            Plan first = plan(nodes, origin.replicaSets(), origin.prefix(), zones);
            filesOf(first, zones, origin, shared, stateDir).writeInto(dir);
            print(
                    call,
                    new ClientSettings(first.now(), shared),
                    new ZoneText(first.now(), zones),
                    origin,
                    dir);
        }
    }

    private static NewFiles filesOf(
            Plan first,
            Zones zones,
            ClusterOrigin origin,
            SharedNames shared,
            Optional<String> stateDir) {
        ClusterPlan plan = first.now();
        ConfigFile usual = shared.addedTo(NodeFolder.settings(plan, plan.nodes().get(0)));
        ConfigFile settings =
                origin.settingsOver(
                        stateDir.map(it -> usual.with(NodeKeys.STATE_DIR.name(), it))
                                .orElse(usual));
        NewFiles files = new NewFiles();
        for (String node : plan.nodes()) {
            Path folder = NodeFolder.of(node);
            ConfigFile own = settings.with(NodeKeys.NODE_NAME.name(), node);
            NodeFolder.addSettings(files, first, node, NodeFolder.inZone(own, zones.of(node)));
            origin.addSecrets(files, folder);
            NodeFolder.addCertificates(files, folder, origin.trusted(), origin.issue(node, shared));
        }
        AdminFolder.add(files, plan, origin, shared);
        return files;
    }

    private static List<String> checked(List<String> nodes) {
        try {
            return new ClusterPlan(nodes).nodes();
        } catch (IllegalArgumentException e) {
            throw new UsageProblem("--nodes: " + e.getMessage());
        }
    }

    private static Plan plan(List<String> nodes, int sets, String prefix, Zones zones) {
        Plan usual =
                sets > nodes.size()
                        ? shrunk(nodes, sets, prefix)
                        : Plan.unrecorded(new ClusterPlan(nodes, sets, prefix), Replacements.NONE);
        return Planner.isSpread(usual.now(), zones)
                ? usual
                : beginningAt(Planner.spread(usual, zones));
    }

    /** More sets than nodes, for the standby or the backup of a cluster that has shrunk. Only a plan can say that. */
    private static Plan shrunk(List<String> nodes, int sets, String prefix) {
        List<String> gone =
                IntStream.range(nodes.size(), sets).mapToObj(it -> "gone_" + it).toList();
        var larger =
                new ClusterPlan(
                        Stream.concat(nodes.stream(), gone.stream()).toList(), sets, prefix);
        return beginningAt(
                Planner.remove(Plan.unrecorded(larger, Replacements.NONE), gone, Zones.NONE));
    }

    /** The first plan of a cluster that has this goal from its start. */
    private static Plan beginningAt(Plan change) {
        ClusterPlan layout = change.goal();
        Plan usual = Plan.unrecorded(new ClusterPlan(layout.nodes()), Replacements.NONE);
        return new Plan(1, layout, layout, List.of(), usual.generations(), change.nextController());
    }

    /** Clients keep the active site's names after a switch, so a standby's own certificates get them too. */
    private static SharedNames sharedNames(Arguments arguments) {
        return arguments
                .text(FollowedSite.OPTION)
                .filter(any -> !arguments.has("certificates"))
                .map(it -> SharedNames.of(arguments).and(SharedNames.read(Path.of(it))))
                .orElseGet(() -> SharedNames.of(arguments));
    }

    private static void requireRoom(Path dir, List<String> nodes) {
        if (Files.exists(dir) && !Files.isDirectory(dir)) {
            throw new CommandFailed("'" + dir + "' is a file; name a folder with --dir");
        }
        Optional<Path> taken =
                Stream.concat(Stream.of(AdminFolder.NAME), nodes.stream().map(NodeFolder::of))
                        .map(dir::resolve)
                        .filter(it -> Files.exists(it, LinkOption.NOFOLLOW_LINKS))
                        .findFirst();
        if (taken.isPresent()) {
            throw new CommandFailed(
                    "'"
                            + taken.get()
                            + "' exists, and is never overwritten; name another folder with --dir");
        }
    }

    private static void print(
            Invocation call,
            ClientSettings clients,
            ZoneText zones,
            ClusterOrigin origin,
            Path dir) {
        ClusterPlan plan = clients.plan();
        List<String> folders =
                plan.nodes().stream()
                        .map(node -> dir.resolve(NodeFolder.of(node)).toString())
                        .toList();
        Path admin = dir.resolve(AdminFolder.NAME);
        Path ca = admin.resolve(Authority.CERTIFICATE_FILE);
        boolean isStandby = call.arguments().has(FollowedSite.OPTION);
        // A shared name may still lead to the active site.
        String host = isStandby ? ClusterPlan.inUrl(plan.nodes().get(0)) : clients.host();
        String console = "https://" + host + ":" + ClusterPlan.CONSOLE_PORT;
        String steps = isStandby ? NEXT_STEPS_OF_STANDBY : NEXT_STEPS;
        call.answerMembers(
                json -> {
                    json.strings("folders", folders)
                            .member("context", admin.toString())
                            .member("caFile", ca.toString())
                            .member("namesrvAddr", plan.nameServers())
                            .member("grpcEndpoints", plan.grpcEndpoints())
                            .member("grpcEndpoint", clients.grpcEndpoint())
                            .strings("sharedNames", clients.shared().names())
                            .member("console", console);
                    zones.write(json);
                },
                out -> {
                    out.println("Wrote " + String.join(", ", folders) + " and " + admin + ".");
                    zones.print(out);
                    steps.formatted(
                                    ShellQuoting.word(folders.get(0)),
                                    ShellQuoting.word(admin.toString()),
                                    console,
                                    ca,
                                    clients.text(),
                                    origin.administrator())
                            .lines()
                            .forEach(out::println);
                });
        origin.notes().forEach(call::say);
        zones.warn(call);
    }
}
