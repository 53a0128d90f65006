package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.census.Census;
import io.apogeemq.admin.operation.IfMissing;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The command {@code groupList}. Threads: confined to the main thread. */
public final class ListGroups {
    private ListGroups() {}

    public static Command command() {
        return Command.named("groupList", Subject.GROUPS)
                .readsOnly()
                .purpose("list consumer groups with members, lag and open dead letters")
                .examples("", "--output json")
                .runs(ListGroups::run);
    }

    private static void run(Invocation call) {
        Census census = Targets.census(call, Optional.empty(), IfMissing.SHOW, all -> all);
        GroupTable table =
                GroupTable.ask(call, census.brokers(), Map.of())
                        .lacking(census.missing().stream().map(Census.Missing::text).toList());
        List<String> problems = table.problems();
        call.answerMembers(
                json -> table.write(json.strings("problems", problems), "groups"),
                out -> table.print(out, Integer.MAX_VALUE));
        if (!problems.isEmpty()) {
            throw new CommandFailed("the figures are incomplete: " + String.join("; ", problems));
        }
    }
}
