package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.group.GroupTable;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.BrokerRow;
import io.apogeemq.admin.diagnosis.doctor.ClusterHealth;
import io.apogeemq.admin.diagnosis.doctor.Doctor;
import io.apogeemq.admin.diagnosis.explain.StalledGroups;
import io.apogeemq.remoting.protocol.topic.TopicSummary;
import java.util.List;

/** The command {@code status}. Threads: confined to the main thread. */
public final class StatusCommand {
    private StatusCommand() {}

    public static Command command() {
        return Command.named("status", Subject.CLUSTER)
                .readsOnly()
                .purpose("show nodes, rates, lagging groups and findings on one screen")
                .examples("", "--output json")
                .runs(StatusCommand::run);
    }

    private static void run(Invocation call) {
        call.admin().cluster().info(); // fails like other commands if no NameServer answers
        ClusterHealth health =
                new Doctor(call.admin(), call.fanout())
                        .refinedBy(new StalledGroups(call.admin(), call.fanout()))
                        .health();
        GroupTable groups =
                GroupTable.ask(
                        call,
                        health.answering().stream().map(BrokerRow::broker).toList(),
                        health.groups());
        var screen =
                new StatusScreen(
                        health,
                        groups.lacking(
                                health.withoutMaster().stream()
                                        .map(it -> it + ": no master")
                                        .toList()),
                        health.isLimited() ? ownInTps(call, health) : 0);
        call.answer(screen, screen::print);
        groups.problems().forEach(call::warn);
    }

    /** A master that fails here is among the problems of the groups. */
    private static double ownInTps(Invocation call, ClusterHealth health) {
        List<String> masters = List.copyOf(health.groups().keySet());
        var cluster = call.admin().cluster();
        var asked = Asked.each(call.fanout(), masters, it -> cluster.contents(it).topicSummaries());
        return Asked.answers(asked).flatMap(List::stream).mapToDouble(TopicSummary::putTps).sum();
    }
}
