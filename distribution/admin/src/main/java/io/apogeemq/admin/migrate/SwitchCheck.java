package io.apogeemq.admin.migrate;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Context;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.admin.census.SystemTopics;
import io.apogeemq.admin.finding.Asked;
import io.apogeemq.admin.growth.MixedCluster;
import io.apogeemq.admin.migrate.Leftovers.Leftover;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.json.BoundBody;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;

/** The command {@code switchCheck}: what keeps each of Apache's brokers alive beside the nodes. It only reads. */
public final class SwitchCheck {

    private record Look(
            List<String> oldBrokers,
            List<String> problems,
            List<Leftover> leftovers,
            boolean canStop)
            implements BoundBody {}

    private SwitchCheck() {}

    public static Command command() {
        return Command.named("switchCheck", Subject.CLUSTER)
                .readsOnly()
                .purpose("say what still keeps each of Apache's brokers alive beside the nodes")
                .repeatable(
                        "ignoreGroup",
                        "don't count the messages of these groups, separated by commas")
                .flag(null, "ignoreDeadLetters", "don't count dead letters")
                .flag(
                        null,
                        "ignoreRocksDb",
                        "take the pops, timers and transactions in RocksDB as ended")
                .flag(
                        null,
                        "registered",
                        "only check that all of them have registered with the nodes")
                .with(Waiting.option("the check succeeds"))
                .examples(
                        "--registered --wait 300",
                        "--wait 600",
                        "--ignoreGroup retired --ignoreDeadLetters")
                .runs(SwitchCheck::run);
    }

    private static void run(Invocation call) {
        if (call.context().map(Context::oldBrokers).orElse(List.of()).isEmpty()) {
            throw new UsageProblem(
                    "name Apache's brokers in the nodes' context, as "
                            + Context.OLD_BROKERS
                            + "=host:10911;host:10911");
        }
        if (call.arguments().has("registered")) {
            List<String> problems =
                    Waiting.until(call, () -> MixedCluster.of(call).problems(), List::isEmpty);
            call.answerMembers(
                    json -> json.strings("problems", problems),
                    out ->
                            (problems.isEmpty()
                                            ? List.of(
                                                    "All old brokers have registered with the nodes.")
                                            : problems)
                                    .forEach(out::println));
            return;
        }
        Look look = Waiting.until(call, () -> look(call), Look::canStop);
        call.answer(look, out -> print(look, out));
    }

    private static Look look(Invocation call) {
        MixedCluster cluster = MixedCluster.of(call);
        var system = new SystemTopics(cluster.brokers());
        List<String> ignored =
                ClusterPlan.split(String.join(",", call.arguments().all("ignoreGroup")));
        List<String> problems = new ArrayList<>(cluster.problems());
        List<Leftover> leftovers = new ArrayList<>();
        List<String> names = new ArrayList<>();
        var answers =
                call.fanout()
                        .each(
                                cluster.oldMasters(),
                                it ->
                                        Asked.of(
                                                it.brokerName(),
                                                () -> Leftovers.of(call.admin(), it, system)));
        for (Asked<List<Leftover>> broker : answers) {
            broker.answer()
                    .ifPresentOrElse(
                            all -> {
                                names.add(broker.server());
                                leftovers.addAll(all);
                            },
                            () ->
                                    problems.add(
                                            "broker '"
                                                    + broker.server()
                                                    + "' can't be asked: "
                                                    + broker.problem()));
        }
        leftovers.removeIf(
                it ->
                        ignored.contains(it.group())
                                || (it.kind().equals(Leftovers.DEAD_LETTERS)
                                        && call.arguments().has("ignoreDeadLetters"))
                                || (it.kind().equals(Leftovers.ROCKS_DB)
                                        && call.arguments().has("ignoreRocksDb")));
        return new Look(names, problems, leftovers, problems.isEmpty() && leftovers.isEmpty());
    }

    private static void print(Look look, PrintStream out) {
        look.problems.forEach(it -> out.println("Not checked: " + it + "."));
        for (String broker : look.oldBrokers) {
            List<Leftover> own =
                    look.leftovers.stream().filter(it -> it.brokerName().equals(broker)).toList();
            out.println(own.isEmpty() ? broker + " can be stopped." : broker + " is still needed:");
            own.forEach(it -> out.println("  " + it.text()));
        }
        if (look.canStop) {
            out.println("Stopped broadcasting consumers can't be seen, and are not counted.");
        }
    }
}
