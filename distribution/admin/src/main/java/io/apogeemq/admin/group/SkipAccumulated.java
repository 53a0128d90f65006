package io.apogeemq.admin.group;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import java.util.List;
import org.apache.commons.cli.Options;

/** Moves a group to the end of all queues of a topic. Threads: confined to the main thread. */
public final class SkipAccumulated {
    private SkipAccumulated() {}

    public static Command command() {
        return new Command(
                Subject.GROUPS,
                "skipAccumulatedMessage",
                "skip all messages of a topic that a group has not consumed",
                new Options()
                        .addOption(OptionTexts.required("g", "group", "name of the group"))
                        .addOption(OptionTexts.required("t", "topic", "name of the topic"))
                        .addOption(
                                OptionTexts.value(
                                        "f",
                                        "force",
                                        "false: skip only in queues where the group has no offset (default true)"))
                        .addOption(
                                OptionTexts.value(
                                        "c", "cluster", "only on brokers of this cluster"))
                        .addOption(MoveReport.dryRunOption()),
                List.of("-g billing -t orders --dryRun", "-g billing -t orders"),
                SkipAccumulated::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        var header =
                new ResetOffsetRequestHeader(
                        arguments.require("topic"),
                        arguments.require("group"),
                        ResetOffset.ALL_QUEUES,
                        ResetOffset.NO_OFFSET,
                        ResetOffset.TO_THE_END,
                        arguments.booleanOr("force", true));
        Targets brokers = Targets.ofTopic(call, header.topic(), arguments.text("cluster"));
        MoveReport report = ResetOffset.reset(call, brokers, header);
        call.answer(report, report::print);
        brokers.requireAll();
    }
}
