package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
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
        ReplicaSetInventory inventory =
                Targets.inventory(call, Optional.empty(), IfMissing.SHOW, all -> all);
        GroupTable table =
                GroupTable.ask(call, inventory.brokers(), Map.of())
                        .lacking(
                                inventory.missing().stream()
                                        .map(ReplicaSetInventory.Missing::text)
                                        .toList());
        List<String> problems = table.problems();
        call.answerMembers(
                json -> table.write(json.strings("problems", problems), "groups"),
                out -> table.print(out, Integer.MAX_VALUE));
        if (!problems.isEmpty()) {
            throw new CommandFailed("the figures are incomplete: " + String.join("; ", problems));
        }
    }
}
