package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.client.admin.DeadLetters;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.util.SortedMap;

/** Closes open dead letters of a group without sending them. Threads: confined to the main thread. */
public final class DismissDeadLetters {
    private DismissDeadLetters() {}

    public static Command command() {
        return Command.named("dlqDismiss", Subject.MESSAGES)
                .destructive()
                .purpose("close open dead letters of a group without sending them again")
                .required("g", "groupName", "consumer group")
                .with(DeadLetterOptions.options())
                .flag("a", "all", "all open dead letters of the group")
                .examples(
                        "-g billing -i 7F00000100002A9F0000000000000000",
                        "-g billing -o orders",
                        "-g billing --all")
                .runs(DismissDeadLetters::run);
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("groupName");
        DeadLetterFilter filter = DeadLetterOptions.filterOrAll(call.arguments());
        DeadLetters deadLetters = call.admin().deadLetters();
        Targets brokers =
                DeadLetterOptions.brokers(call, deadLetters.topic(group), IfMissing.GO_ON);

        SortedMap<String, Long> counts =
                brokers.ask(address -> deadLetters.dismiss(address, group, filter));

        long dismissed = counts.values().stream().mapToLong(Long::longValue).sum();
        brokers.finish(
                call,
                json -> json.member("dismissed", dismissed).member("groupName", group),
                out ->
                        counts.forEach(
                                (address, count) ->
                                        out.println(address + ": " + count + " dismissed")));
        if (dismissed == 0 && !filter.equals(DeadLetterFilter.ALL)) {
            throw new CommandFailed(
                    "no open dead letter of group '"
                            + group
                            + "' is selected; 'mqadmin dlqList -g "
                            + ShellQuoting.nested(group)
                            + "' shows their states");
        }
    }
}
