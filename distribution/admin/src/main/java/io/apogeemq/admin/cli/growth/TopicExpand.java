package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Expansion;
import io.apogeemq.admin.operations.growth.ExpansionGoal;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.client.admin.BrokerNode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.StringJoiner;

/** The command line of an {@link Expansion}. */
public final class TopicExpand {
    static final String NAME = ExpansionGoal.COMMAND;

    private static final int MAX_QUEUES = 1024;

    private TopicExpand() {}

    public static Command command() {
        return Command.named(NAME, Subject.SCALING)
                .destructiveWith("ignoreGroup", "force")
                .purpose(
                        "give a topic more queues or more brokers, so that no consumer skips a message")
                .required("t", "topic", "name of the topic")
                .value("q", "queues", "number of queues on each of the brokers (default: as now)")
                .atMostOneOf(
                        OptionTexts.repeatable(
                                OptionTexts.value(
                                        "b",
                                        "brokerName",
                                        "on these brokers, separated by commas (default: those that have the topic)")),
                        OptionTexts.value("c", "clusterName", "on every broker of this cluster"))
                .flag(null, "keepOrder", "keep the order of each key's messages")
                .repeatable(
                        "ignoreGroup",
                        "with --keepOrder: don't wait for these groups, separated by commas")
                .with(PlanFlags.routeWaitOption())
                .with(PlanFlags.modes("end the plan where it is"))
                .with(PlanCommand.forceOption())
                .examples(
                        "-t orders -q 32",
                        "-t orders -b broker-b,broker-c --dryRun",
                        "-t orders -q 16 --keepOrder",
                        "-t orders --status")
                .runs(TopicExpand::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String topic = arguments.require("topic");
        OptionalInt queues = arguments.optionalInt("queues", 1, MAX_QUEUES);
        Session session = Session.of(call, PlanFlags.read(call.arguments()));
        new PlanCommand(session, NAME, topic, goalText(call, session, queues))
                .run(
                        session.brokers().namesInRoute(topic),
                        () -> {
                            ExpansionGoal goal = goal(call, session, topic, queues);
                            // A set that has left the routes may have queues of it too.
                            Targets.requireMastersOf(call, topic);
                            return goal.plan(session.brokers(), Optional.empty());
                        },
                        recorded -> new Expansion(session, recorded));
    }

    private static String goalText(Invocation call, Session session, OptionalInt queues) {
        StringJoiner text = new StringJoiner(" ");
        queues.ifPresent(count -> text.add("-q " + count));
        if (call.has("brokerName")) {
            text.add("-b " + String.join(",", session.names("brokerName")));
        }
        call.arguments().text("clusterName").ifPresent(cluster -> text.add("-c " + cluster));
        if (call.has("keepOrder")) {
            text.add("--keepOrder");
        }
        return text.toString();
    }

    private static ExpansionGoal goal(
            Invocation call, Session session, String topic, OptionalInt queues) {
        Brokers brokers = session.brokers();
        SortedSet<String> named = session.names("brokerName");
        if (call.has("clusterName")) {
            Targets.inventory(
                            call,
                            call.arguments().text("clusterName"),
                            IfMissing.REFUSE,
                            all -> all)
                    .masters()
                    .stream()
                    .map(BrokerNode::brokerName)
                    .distinct()
                    .filter(broker -> brokers.unfitness(broker).isEmpty())
                    .forEach(named::add);
        } else if (named.isEmpty() && queues.isEmpty()) {
            throw new UsageProblem("say what the topic is to get: -q, -b or -c");
        }
        return new ExpansionGoal(topic, named, queues, call.has("keepOrder"));
    }
}
