package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.Backlog;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.lag.CloneGroupOffsetRequestHeader;
import io.apogeemq.remoting.protocol.lag.OffsetMove;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Gives a group the offsets of another in a topic. Threads: confined to the main thread. */
public final class CloneGroupOffset {
    private CloneGroupOffset() {}

    public static Command command() {
        return Command.named("cloneGroupOffset", Subject.GROUPS)
                .destructive()
                .purpose("copy the offsets of one consumer group to another")
                .required("s", "srcGroup", "the group whose offsets are copied")
                .required("d", "destGroup", "the group that gets them")
                .required("t", "topic", "name of the topic")
                .value("o", "offline", "without effect: either group may be online or not")
                .with(MoveReport.dryRunOption())
                .examples(
                        "-s billing -d billing-v2 -t orders --dryRun",
                        "-s billing -d billing-v2 -t orders")
                .runs(CloneGroupOffset::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        // Without offline=true RocketMQ's broker may skip the topic, and still report success.
        var header =
                new CloneGroupOffsetRequestHeader(
                        arguments.require("srcGroup"),
                        arguments.require("destGroup"),
                        arguments.require("topic"),
                        true);
        if (header.srcGroup().equals(header.destGroup())) {
            throw new UsageProblem("--srcGroup and --destGroup must be two groups");
        }
        Backlog backlog = call.admin().backlog();
        Targets brokers = Targets.ofTopic(call, header.topic(), Optional.empty(), IfMissing.REFUSE);
        Runnable note = Existence.noteOfNewGroup(call, brokers, header.destGroup());
        List<String> silent = new ArrayList<>();
        MoveReport report =
                MoveReport.collect(
                        call,
                        header.topic(),
                        brokers,
                        address -> {
                            Optional<List<OffsetMove>> moves =
                                    backlog.cloneOffsets(address, header);
                            if (moves.isEmpty()) {
                                silent.add(address);
                            }
                            return moves.orElse(List.of());
                        },
                        address -> backlog.previewClone(address, header));
        note.run();
        call.answer(report, report::print);
        for (String address : silent) {
            call.warn(
                    "broker "
                            + address
                            + " reports success without details; its running consumers of '"
                            + header.destGroup()
                            + "' may not follow");
        }
        brokers.requireAll();
        if (report.moves().isEmpty() && silent.isEmpty()) {
            throw new CommandFailed(
                    "group '"
                            + header.srcGroup()
                            + "' has no offsets in topic '"
                            + header.topic()
                            + "', so nothing is copied; 'mqadmin consumerProgress -g "
                            + ShellQuoting.nested(header.srcGroup())
                            + "' lists its topics");
        }
    }
}
