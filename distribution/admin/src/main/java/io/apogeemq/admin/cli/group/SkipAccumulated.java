package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.GroupReset;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;

/** Moves a group to the end of all queues of a topic. Threads: confined to the main thread. */
public final class SkipAccumulated {
    private SkipAccumulated() {}

    public static Command command() {
        return Command.named("skipAccumulatedMessage", Subject.GROUPS)
                .destructive()
                .purpose("skip all messages of a topic that a group has not consumed")
                .required("g", "group", "name of the group")
                .required("t", "topic", "name of the topic")
                .value(
                        "f",
                        "force",
                        "false: skip only in queues where the group has no offset (default true)")
                .value("c", "cluster", "only on brokers of this cluster")
                .with(ResetOffset.dropRetriesOption())
                .with(MoveReport.dryRunOption())
                .examples("-g billing -t orders --dryRun", "-g billing -t orders")
                .runs(SkipAccumulated::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        var header =
                new ResetOffsetRequestHeader(
                        arguments.require("topic"),
                        arguments.require("group"),
                        GroupReset.ALL_QUEUES,
                        GroupReset.NO_OFFSET,
                        GroupReset.TO_THE_END,
                        arguments.booleanOr("force", true));
        Targets brokers =
                Targets.ofTopic(call, header.topic(), arguments.text("cluster"), IfMissing.REFUSE);
        MoveReport report = ResetOffset.reset(call, brokers, header);
        call.answer(report, report::print);
        brokers.requireAll();
    }
}
