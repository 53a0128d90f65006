package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.DeadLetterMove;
import io.apogeemq.admin.operations.growth.PlanOptions;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.growth.Switch;
import io.apogeemq.admin.operations.growth.UnmovedClients;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The command {@code topicSwitch}: which topics it means, and what follows their moves. */
public final class TopicSwitch {
    private TopicSwitch() {}

    public static Command command() {
        return Command.named(Switch.COMMAND, Subject.CLUSTER)
                .changesWhatItNames()
                .destructiveWith("ignoreGroup", MixedCluster.IGNORE_MASTER, "force")
                .purpose(
                        "send the new messages of topics to the nodes, while their groups finish Apache's brokers")
                .with(
                        OptionTexts.oneOf(
                                OptionTexts.value(
                                        "t",
                                        "topic",
                                        "names of topics, or patterns with *, separated by commas"),
                                OptionTexts.flag(
                                        null,
                                        "all",
                                        "all topics, but those that need order move only by name"),
                                OptionTexts.flag(
                                        null,
                                        "prepare",
                                        "move nothing yet: give the nodes the old users, and let the old brokers register with them")))
                .flag(
                        null,
                        "onlyNodes",
                        "with --prepare: take the old brokers out of Apache's NameServers, as POP groups need")
                .value(
                        "parallel",
                        "how many topics move at a time (default: "
                                + SwitchBatch.USUAL_PARALLEL
                                + ")")
                .flag(null, "back", "send them to Apache's brokers again")
                .flag(
                        null,
                        "keepOrder",
                        "pause the sends to keep the order of each key (default: if the topic or a group asks for order)")
                .repeatable(
                        "ignoreGroup",
                        "neither check nor wait for these groups, separated by commas")
                .with(MixedCluster.ignoreMasterOption())
                .value(
                        "accept",
                        "go on although the nodes keep or guard less by these settings, separated by commas")
                .with(PlanFlags.routeWaitOption())
                .with(PlanFlags.modes("leave the topic at the source, unless the target is open"))
                .flag(
                        null,
                        "force",
                        "with --stop: open the topic on the nodes, and ask no old broker")
                .examples(
                        "--prepare",
                        "--all --dryRun",
                        "-t 'shop%*'",
                        "-t orders --keepOrder",
                        "-t orders --back")
                .runs(TopicSwitch::run);
    }

    private static void run(Invocation call) {
        PlanOptions options = PlanFlags.read(call.arguments());
        if (call.has("prepare")) {
            SwitchPreparation.run(call, options);
            return;
        }
        if (call.has("onlyNodes") || (call.has("force") && !call.has("stop"))) {
            throw new UsageProblem("--onlyNodes goes with --prepare, and --force with --stop");
        }
        List<String> named = call.has("all") ? List.of("*") : call.names("topic");
        if (named.isEmpty()) {
            throw new UsageProblem("--topic needs a value");
        }
        boolean moves = options.mode() == PlanOptions.Mode.RUN && !call.has("back");
        if (moves
                && call.context()
                        .filter(it -> Files.exists(SwitchPreparation.usersIn(it)))
                        .isPresent()) {
            throw new CommandFailed(
                    "the nodes lack the old users; first run: mqadmin topicSwitch --prepare");
        }
        MixedCluster cluster = MixedCluster.of(call);
        cluster.outages().forEach(it -> call.warn("warning: " + it));
        var nameServers = new OldNameServers(call, cluster);
        boolean isOne = named.size() == 1 && !named.get(0).contains("*");
        List<String> topics = isOne ? named : SwitchBatch.select(call, named);
        if (options.mode() == PlanOptions.Mode.DRY_RUN && !call.has("back")) {
            UnmovedClients.lines(unmovedClients(call, nameServers, topics)).forEach(call::say);
        }
        Runnable afterwards =
                () -> {
                    if (moves) {
                        moveDeadLetters(call, Session.of(call, options), topics);
                    }
                };
        if (isOne) {
            new SwitchPlanner(call, call, nameServers, named.get(0), true).run();
            afterwards.run();
        } else {
            new SwitchBatch(call, nameServers, named)
                    .run(
                            topics,
                            () -> {
                                afterwards.run();
                                if (moves) {
                                    warnOfProducers(call, nameServers);
                                }
                            });
        }
    }

    private static List<UnmovedClients.Client> unmovedClients(
            Invocation call, OldNameServers nameServers, List<String> topics) {
        MixedCluster cluster = MixedCluster.of(call);
        if (!cluster.obstacles().isEmpty()) {
            throw new CommandFailed(String.join(". ", cluster.obstacles()));
        }
        UnmovedClients clients = cluster.clients(call, nameServers);
        List<UnmovedClients.Client> all =
                new ArrayList<>(clients.consumers(groupsOf(call, cluster, topics)));
        all.addAll(clients.producers());
        return all;
    }

    /** Once for all topics. A move knows only the producers that have sent to its topic lately. */
    private static void warnOfProducers(Invocation call, OldNameServers nameServers) {
        var asked =
                Asked.of("", () -> MixedCluster.of(call).clients(call, nameServers).producers());
        if (asked.answer().isEmpty()) {
            call.say(
                    "warning: the producers that have not connected to the nodes can't be listed: "
                            + asked.problem());
        }
        asked.answer()
                .orElse(List.of())
                .forEach(
                        it ->
                                call.say(
                                        "warning: "
                                                + it.text()
                                                + ". With Apache's NameServers, its sends to a moved topic would fail."));
    }

    private static Set<String> groupsOf(
            Invocation call, MixedCluster cluster, List<String> topics) {
        Set<String> groups = new TreeSet<>();
        for (BrokerNode broker : cluster.oldSets()) {
            call.fanout()
                    .each(topics, it -> call.admin().topics().groupsOn(broker.address(), it))
                    .forEach(groups::addAll);
        }
        groups.removeIf(it -> GroupName.isSystem(it) || GroupName.problem(it).isPresent());
        return groups;
    }

    /** The topics have moved whatever happens here, and {@code switchFinish} repeats it. */
    private static void moveDeadLetters(Invocation call, Session session, List<String> topics) {
        try {
            MixedCluster cluster = MixedCluster.of(call);
            new DeadLetterMove(session, cluster.nodeSets(), false)
                    .from(cluster.oldBrokers(), groupsOf(call, cluster, topics)::contains);
        } catch (MqException | CommandFailed e) {
            call.warn("warning: the dead letters wait for switchFinish: " + e.getMessage());
        }
    }
}
