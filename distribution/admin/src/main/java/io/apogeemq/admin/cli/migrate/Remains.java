package io.apogeemq.admin.cli.migrate;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.growth.MixedCluster;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.contents.SystemTopics;
import io.apogeemq.admin.operations.growth.ApachesProxy;
import io.apogeemq.admin.operations.migrate.Leftovers;
import io.apogeemq.admin.operations.migrate.Leftovers.Kind;
import io.apogeemq.admin.operations.migrate.Leftovers.Leftover;
import io.apogeemq.admin.operations.migrate.Member;
import io.apogeemq.admin.operations.migrate.OldBroker;
import io.apogeemq.admin.operations.migrate.SendFence;
import io.apogeemq.admin.operations.migrate.UnreadMessages;
import io.apogeemq.admin.operations.migrate.WaitingMessages;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Cluster;
import io.apogeemq.common.topic.LightQueueName;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.commons.cli.Options;

/** What keeps each of Apache's brokers alive beside the nodes. */
record Remains(
        List<String> oldBrokers, List<String> problems, List<Leftover> leftovers, boolean canStop) {

    /** Those that give something up. */
    static Options options() {
        var options =
                new Options()
                        .addOption(
                                OptionTexts.repeatable(
                                        OptionTexts.value(
                                                "ignoreGroup",
                                                "don't count the messages of these groups, separated by commas")))
                        .addOption(
                                OptionTexts.repeatable(
                                        OptionTexts.value(
                                                "ignoreTopic",
                                                "don't count the messages of these topics, separated by commas")))
                        .addOption(MixedCluster.ignoreMasterOption());
        for (Kind kind : Kind.values()) {
            options.addOption(OptionTexts.flag(null, kind.flag, kind.meaning));
        }
        return options;
    }

    static Remains find(Invocation call, MixedCluster cluster) {
        var system = new SystemTopics(cluster.brokers());
        List<String> problems = new ArrayList<>(cluster.problems());
        Cluster brokers = call.admin().cluster();
        List<OldBroker> all =
                answers(
                        call,
                        cluster.oldBrokers(),
                        it -> "broker '" + it.brokerName() + "' at " + it.address(),
                        it -> OldBroker.of(it, new Member(brokers, it.address())),
                        problems);
        List<OldBroker> counted = new ArrayList<>();
        for (OldBroker broker : all) {
            if (broker.isMaster() || hasOwnMessages(call, broker, all, problems)) {
                counted.add(broker);
            }
        }
        Function<OldBroker, List<Leftover>> survey =
                broker -> {
                    var found = new Leftovers(broker.name());
                    if (counted.contains(broker)) {
                        new WaitingMessages(broker).addTo(found);
                        new UnreadMessages(call.admin(), broker, counted, found).find(system);
                        findProxies(call, broker, found);
                    }
                    findSenders(call, broker, found);
                    return found.all();
                };
        List<Leftover> leftovers =
                answers(call, all, it -> "broker '" + it.name() + "'", survey, problems).stream()
                        .flatMap(List::stream)
                        .filter(isIgnored(call).negate())
                        .distinct()
                        .toList();
        return new Remains(
                all.stream().map(OldBroker::name).distinct().toList(),
                problems,
                leftovers,
                problems.isEmpty() && leftovers.isEmpty());
    }

    private static <S, T> List<T> answers(
            Invocation call,
            List<S> servers,
            Function<S, String> name,
            Function<S, T> question,
            List<String> problems) {
        List<Asked<T>> asked = Asked.each(call.fanout(), servers, name, question);
        asked.stream()
                .filter(it -> it.answer().isEmpty())
                .forEach(it -> problems.add(it.server() + " can't be asked: " + it.problem()));
        return asked.stream().flatMap(it -> it.answer().stream()).toList();
    }

    /** Whether a slave has no master, or one that has come back with less of the log. */
    private static boolean hasOwnMessages(
            Invocation call, OldBroker slave, List<OldBroker> all, List<String> problems) {
        List<OldBroker> set = all.stream().filter(it -> it.name().equals(slave.name())).toList();
        Optional<OldBroker> master = set.stream().filter(OldBroker::isMaster).findFirst();
        String evidence = "";
        if (master.isEmpty()) {
            slave.takeOffsetsOf(set);
            evidence =
                    slave.node().isMaster() ? " is not the master that the NameServers name" : "";
        } else if (slave.logEnd() > master.get().logEnd()
                // The two were asked at different moments.
                && slave.logEnd()
                        > Asked.of(slave.name(), master.get().member()::logEnd)
                                .answer()
                                .orElse(0L)) {
            evidence = " has more of the log than its master";
        }
        if (!evidence.isEmpty()
                && !MixedCluster.names(call, MixedCluster.IGNORE_MASTER).contains(slave.name())) {
            String who = "broker '" + slave.name() + "' at " + slave.node().address();
            problems.add(MixedCluster.lacksMaster(slave.name(), who + evidence));
        }
        return master.isEmpty() || !evidence.isEmpty();
    }

    /** A producer that names its queue needs no writable route, and one that sends once a night can't be seen. */
    private static void findSenders(Invocation call, OldBroker broker, Leftovers found) {

        if (broker.mayBecomeMaster()
                && !SendFence.refusesSends(broker.settings(), call.clock().millis())) {
            found.add(
                    Kind.SENDERS,
                    1,
                    "it still takes sends, also for read-only topics, until switchFinish sets its "
                            + SendFence.SENDS_FROM);
        } else if (broker.isMaster()) {
            Member member = broker.member();
            boolean isStill =
                    member.status("dispatchBehindBytes") == 0 && member.logEnd() == broker.logEnd();
            found.add(Kind.SENDERS, isStill ? 0 : 1, "it has stored messages during the check");
        }
    }

    /** A proxy asks the brokers of one cluster for users and groups, and takes a group that it can't find for one without order. */
    private static void findProxies(Invocation call, OldBroker broker, Leftovers found) {
        AdminClient admin = call.admin();
        int proxies =
                admin.groups()
                        .members(broker.node().address(), ApachesProxy.GROUP)
                        .map(it -> it.connectionSet().size())
                        .orElse(0);
        if (proxies > 0) {
            found.add(
                    Kind.PROXY,
                    proxies,
                    proxies
                            + " of Apache's proxies read their users and groups here; when nothing else is left, give their clients the nodes' gRPC endpoint, and stop the proxies");
        }
    }

    private static Predicate<Leftover> isIgnored(Invocation call) {
        List<String> groups = MixedCluster.names(call, "ignoreGroup");
        List<String> topics = MixedCluster.names(call, "ignoreTopic");
        List<String> flags =
                Stream.of(Kind.values())
                        .filter(it -> call.arguments().has(it.flag))
                        .map(it -> "--" + it.flag)
                        .toList();
        return it ->
                groups.contains(it.group())
                        || topics.contains(it.topic())
                        || topics.contains(LightQueueName.parentIn(it.topic()))
                        || flags.contains(it.option());
    }

    void print(PrintStream out) {
        problems.forEach(it -> out.println("Not checked: " + it + "."));
        for (String broker : oldBrokers) {
            List<Leftover> own =
                    leftovers.stream().filter(it -> it.brokerName().equals(broker)).toList();
            if (!own.isEmpty()) {
                out.println(broker + " is still needed:");
                own.forEach(it -> out.println("  " + it.text() + " (" + it.option() + ")"));
            } else if (problems.isEmpty()) {
                out.println(broker + " can be stopped.");
            } else {
                out.println(broker + " must run until everything is checked.");
            }
        }
        if (!leftovers.isEmpty()) {
            out.println("The option in brackets gives up what its line names.");
        }
    }
}
