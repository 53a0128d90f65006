package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Move;
import io.apogeemq.admin.operations.growth.RecordedPlan;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicWork;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.StringJoiner;

/** The command line of a {@link Move}, and the checks before it begins. */
public final class TopicMove {
    static final String NAME = GrowthPlan.MOVE;

    private TopicMove() {}

    public static Command command() {
        return Command.named(NAME, Subject.SCALING)
                .changesWhatItNames()
                .destructive()
                .purpose(
                        "move a topic to another broker, with its messages and the offsets of its groups")
                .required("t", "topic", "name of the topic")
                .value("from", "name of the broker that it leaves, if it is on several")
                .value("to", "name of a broker without the topic")
                .flag(
                        null,
                        "finish",
                        "in the end delete the topic at the source, once nothing waits there")
                .flag(
                        null,
                        Move.ACCEPT_LOSS,
                        "go on although the source names something that can't move")
                .with(PlanFlags.rateOption())
                .with(PlanFlags.routeWaitOption())
                .with(
                        PlanFlags.modes(
                                "open the source again and delete the copies, unless the target is open"))
                .with(PlanCommand.forceOption())
                .examples(
                        "-t orders --to broker-b --dryRun",
                        "-t orders --from broker-a --to broker-c --rate 50000",
                        "-t orders --finish")
                .runs(TopicMove::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String topic = arguments.require("topic");
        StringJoiner goal = new StringJoiner(" ");
        arguments.text("from").ifPresent(broker -> goal.add("--from " + broker));
        arguments.text("to").ifPresent(broker -> goal.add("--to " + broker));
        Session session = Session.of(call, PlanFlags.read(call.arguments()));
        new PlanCommand(session, NAME, topic, goal.toString())
                .run(
                        session.brokers().namesInRoute(topic),
                        () -> plan(call, session, topic),
                        recorded -> new Move(session, recorded));
    }

    private static GrowthPlan plan(Invocation call, Session session, String topic) {
        if (!call.has("to")) {
            throw new UsageProblem("no move of this topic is under way; --to begins one");
        }
        Brokers brokers = session.brokers();
        String target = call.arguments().require("to");
        SortedMap<String, TopicWork> placement = brokers.placement(topic);
        if (!call.has("from") && placement.size() > 1) {
            throw new UsageProblem(
                    "the topic is on " + placement.keySet() + "; name one of them with --from");
        }
        String source = call.arguments().text("from").orElse(placement.firstKey());
        brokers.requireAbleToRecord(List.of(source, target));
        if (brokers.findTopic(target, topic).isPresent()) {
            throw new CommandFailed(
                    "broker '%s' has topic '%s' already, so offsets would mix; brokerDrain empties a broker without moving history"
                            .formatted(target, topic));
        }
        TopicConfig config = brokers.topic(source, topic).config();
        Optional<String> obstacle = config.type().whyImmovable();
        if (obstacle.isPresent()) {
            throw new CommandFailed(
                    "topic '%s' %s; topicExpand adds a broker, and brokerDrain empties one"
                            .formatted(topic, obstacle.get()));
        }
        brokers.requireFit(target);
        GrowthPlan plan =
                GrowthPlan.of(NAME, topic, session.clock().millis(), List.of(source, target))
                        .withNote(Move.PERM, Integer.toString(config.perm()));
        var move = new Move(session, new RecordedPlan(session, plan));
        move.requireNoLoss();
        move.checkCopying();
        String left = brokers.leftOn(source, topic);
        if (!left.isEmpty()) {
            session.report().say("warning:" + left);
        }
        return plan;
    }
}
