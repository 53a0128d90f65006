package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.growth.MixedCluster;
import io.apogeemq.admin.cli.growth.OldNameServers;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.growth.UnmovedClients;
import io.apogeemq.admin.operations.growth.UnmovedClients.Client;
import io.apogeemq.admin.operations.migrate.TopicStates.State;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The command {@code switchCheck}: how far a switch to nodes is, and its next step. It only reads. */
public final class SwitchCheck {

    private static final String FINISH = "mqadmin switchFinish --wait 600";

    private SwitchCheck() {}

    public static Command command() {
        return Command.named("switchCheck", Subject.CLUSTER)
                .readsOnly()
                .purpose("show how far the switch from Apache's brokers is, and the next step")
                .with(Remains.options())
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
            afterTheDrain(call);
            return;
        }
        if (call.arguments().has("registered")) {
            List<String> problems =
                    Waiting.until(call, () -> MixedCluster.of(call).problems(), List::isEmpty);
            var lines =
                    problems.isEmpty()
                            ? List.of("All old brokers have registered with the nodes.")
                            : problems;
            call.answerMembers(
                    json -> json.strings("problems", problems), out -> lines.forEach(out::println));
            return;
        }
        Remains remains =
                Waiting.until(
                        call, () -> Remains.find(call, MixedCluster.of(call)), Remains::canStop);
        MixedCluster cluster = MixedCluster.of(call);
        Asked<SortedMap<String, State>> topics =
                Asked.of("the topics", () -> cluster.topics(call.admin()));
        Asked<List<Client>> clients = Asked.of("the clients", () -> unmoved(call, cluster));
        List<String> unknown =
                Stream.of(topics, clients)
                        .filter(it -> it.answer().isEmpty())
                        .map(it -> it.server() + " can't be listed: " + it.problem())
                        .toList();
        SortedMap<String, State> states = topics.answer().orElseGet(TreeMap::new);
        List<Client> unmoved = clients.answer().orElse(List.of());
        String next =
                nextStep(
                        call,
                        cluster,
                        topics.answer()
                                .filter(any -> cluster.problems().containsAll(remains.problems()))
                                .map(Map::values),
                        unmoved);
        call.answerMembers(
                json -> {
                    json.strings("oldBrokers", remains.oldBrokers())
                            .strings("problems", remains.problems())
                            .objects("leftovers", remains.leftovers())
                            .member("canStop", remains.canStop());
                    json.name("topics").beginObject();
                    states.forEach(
                            (topic, state) ->
                                    json.member(topic, state.name().toLowerCase(Locale.ROOT)));
                    json.endObject()
                            .objects("clients", unmoved)
                            .strings("unknown", unknown)
                            .member("nextStep", next);
                },
                out -> {
                    remains.print(out);
                    unknown.forEach(it -> out.println("Not checked: " + it + "."));
                    for (State state : State.values()) {
                        List<String> names =
                                states.keySet().stream()
                                        .filter(it -> states.get(it) == state)
                                        .toList();
                        if (!names.isEmpty()) {
                            out.println(
                                    "Topics %s (%d): %s"
                                            .formatted(
                                                    state.words,
                                                    names.size(),
                                                    String.join(", ", names)));
                        }
                    }
                    UnmovedClients.lines(unmoved).forEach(out::println);
                    out.println("Next step: " + next);
                });
    }

    private static void afterTheDrain(Invocation call) {
        boolean isRetiring =
                call.context()
                        .filter(it -> !it.oldServers(Context.RETIRED_BROKERS).isEmpty())
                        .isPresent();
        if (call.context().isEmpty()
                || call.has("registered")
                || !(isRetiring || MixedCluster.of(call).problems().isEmpty())) {
            throw new UsageProblem(
                    "name Apache's brokers in the nodes' context, as "
                            + Context.OLD_BROKERS
                            + "=host:10911;host:10911; 'initCluster --switchFrom' does that");
        }
        CloseCheck.Look look = CloseCheck.look(call, CloseCheck.quietMillis(call), true);
        boolean isDone = !isRetiring && look.open().isEmpty() && look.problems().isEmpty();
        String next = isDone ? "none" : FINISH;
        call.exitWith(isDone ? 0 : 1);
        call.answerMembers(
                json -> json.strings("problems", look.problems()).member("nextStep", next),
                out -> {
                    out.println(
                            isRetiring
                                    ? "The old brokers are drained, but not retired yet."
                                    : "No old broker is registered with the nodes, and the context names none.");
                    CloseCheck.printClients(look, out);
                    out.println("Next step: " + next);
                });
    }

    private static List<Client> unmoved(Invocation call, MixedCluster cluster) {
        UnmovedClients clients = cluster.clients(call, new OldNameServers(call, cluster));
        return Stream.concat(
                        clients.consumers(clients.groups()).stream(), clients.producers().stream())
                .toList();
    }

    /** @param topics empty if they, or a broker that runs, could not be checked */
    private static String nextStep(
            Invocation call,
            MixedCluster cluster,
            Optional<Collection<State>> topics,
            List<Client> unmoved) {
        if (cluster.oldBrokers().isEmpty() && !cluster.obstacles().isEmpty()) {
            return "mqadmin topicSwitch --prepare";
        }
        if (!cluster.obstacles().isEmpty() || topics.isEmpty()) {
            return "mend what is not checked, and look again.";
        }
        if (unmoved.stream().anyMatch(Client::isCertain)) {
            return "restart the applications with the NameServers " + call.nameServers();
        }
        if (!topics.get().stream().allMatch(State::isFinal)) {
            return "mqadmin topicSwitch --all, and then -t with each topic that needs order";
        }
        return cluster.outages().isEmpty()
                ? FINISH
                : "start the old brokers that are down, or give them up as the lines above say.";
    }
}
