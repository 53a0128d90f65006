package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.growth.Brokers;
import io.apogeemq.admin.operations.growth.Drain;
import io.apogeemq.admin.operations.growth.Remaining;
import io.apogeemq.admin.operations.growth.Session;
import io.apogeemq.admin.operations.growth.SoleTopics;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The command line of a {@link Drain}, and the checks before it begins. */
public final class BrokerDrain {
    private static final String NAME = "brokerDrain";

    private BrokerDrain() {}

    public static Command command() {
        return Command.named(NAME, Subject.SCALING)
                .changesWhatItNames()
                .destructive()
                .purpose("let consumers empty a broker, so that it can be stopped for good")
                .required("b", "brokerName", "name of the broker")
                .value(
                        "to",
                        "name of the broker that gets its dead letters, and the topics that are nowhere else (default: the one with the fewest topics)")
                .repeatable("ignoreGroup", "don't wait for these groups, separated by commas")
                .repeatable(
                        "ignoreTopic",
                        "don't wait until these topics are consumed, separated by commas")
                .flag(
                        null,
                        "leaveArchived",
                        "go on although the messages of topics with a long retention stay behind")
                .with(PlanFlags.rateOption())
                .with(PlanFlags.routeWaitOption())
                .with(PlanFlags.modes("let the broker take messages again"))
                .examples(
                        "-b broker-a --dryRun",
                        "-b broker-a --to broker-c --ignoreGroup retired",
                        "-b broker-a --status")
                .runs(BrokerDrain::run);
    }

    private static void run(Invocation call) {
        String drained = call.arguments().require("brokerName");
        String goal = call.arguments().text("to").map(broker -> "--to " + broker).orElse("");
        Session session = Session.of(call, PlanFlags.read(call.arguments()));
        new PlanCommand(session, NAME, GrowthPlan.WHOLE_BROKER, goal)
                .run(
                        List.of(drained),
                        () -> plan(call, session, drained),
                        recorded -> new Drain(session, recorded));
    }

    private static GrowthPlan plan(Invocation call, Session session, String drained) {
        Brokers brokers = session.brokers();
        for (GrowthPlan other : brokers.plans(drained)) {
            if (!SoleTopics.isOfDrain(other, drained)) {
                throw new CommandFailed(
                        "broker '%s' takes part in 'mqadmin %s -t %s': complete or stop that first"
                                .formatted(
                                        drained,
                                        other.command(),
                                        ShellQuoting.nested(other.topic())));
            }
        }
        String target = call.arguments().text("to").orElseGet(() -> emptiest(brokers, drained));
        if (target.equals(drained)) {
            throw new CommandFailed("--to must name another broker than the one that is drained");
        }
        brokers.requireAbleToRecord(List.of(drained, target));
        brokers.requireFit(target);
        Remaining history = Drain.history(session, drained);
        if (!history.isNothing()) {
            throw new CommandFailed(history.words());
        }
        int sole = new SoleTopics(session, drained, target).expansions().size();
        session.report().say("Topics to expand: " + sole);
        return GrowthPlan.of(
                        NAME, GrowthPlan.WHOLE_BROKER, session.clock().millis(), List.of(drained))
                .withNote(Drain.TARGET, target);
    }

    private static String emptiest(Brokers brokers, String drained) {
        Cluster cluster = brokers.admin().cluster();
        Map<String, Integer> topics = new TreeMap<>();
        for (BrokerNode master : cluster.masters(cluster.master(drained).cluster())) {
            String name = master.brokerName();
            if (!name.equals(drained) && brokers.unfitness(name).isEmpty()) {
                topics.put(name, cluster.contents(master.address()).topics().size());
            }
        }
        return topics.keySet().stream()
                .min(Comparator.comparing(topics::get))
                .orElseThrow(
                        () ->
                                new CommandFailed(
                                        "no other broker of its cluster takes messages: start one, or name one of another cluster with --to"));
    }
}
