package io.apogeemq.admin.cli.salvage;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.salvage.Counts;
import io.apogeemq.admin.operations.salvage.Members;
import io.apogeemq.admin.operations.salvage.SetSalvage;
import io.apogeemq.client.admin.BrokerNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Makes the messages readable that only a member of a replica set has. Threads: confined to the main thread. */
public final class SalvageCommand {
    private static final String ORDER =
            "Salvaged messages lose their order: consumers get them after newer messages, also in FIFO topics.";

    private SalvageCommand() {}

    public static Command command() {
        return Command.named("salvage", Subject.CLUSTER)
                .purpose("copy the messages that only a slave or a former master has to the master")
                .required("c", "clusterName", "the cluster, at both of its sites")
                .flag(null, "dryRun", "only count the messages")
                .flag(
                        null,
                        "includeDiscarded",
                        "also copy what was given up by acknowledgeLoss or by a restore with --until")
                .examples("-c DefaultCluster --dryRun", "-c DefaultCluster")
                .runs(SalvageCommand::run);
    }

    private static void run(Invocation call) {
        String cluster = call.arguments().require("clusterName");
        ReplicaSetInventory sets =
                Targets.inventory(
                        call,
                        Optional.of(cluster),
                        IfMissing.GO_ON,
                        ReplicaSetInventory::withSlavesStandingIn);
        List<String> names =
                sets.brokers().stream().map(BrokerNode::brokerName).distinct().toList();
        if (call.isJson()) {
            call.warn(ORDER);
        }
        call.line(ORDER);
        var members = new Members(call, cluster);
        List<Counts> all = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        sets.missing().forEach(it -> problems.add(it.text()));
        for (String name : names) {
            var set = new SetSalvage(call, members, name);
            set.run().forEach(it -> problems.add(name + ": " + it));
            all.addAll(set.counts());
        }
        boolean isDryRun = call.arguments().has("dryRun");
        call.answerMembers(
                json ->
                        json.member("dryRun", isDryRun)
                                .objects("parts", all)
                                .strings("problems", problems),
                out -> {
                    if (isDryRun) {
                        out.println("Nothing was changed.");
                    } else if (all.isEmpty() && problems.isEmpty()) {
                        out.println("No member that runs has messages to salvage.");
                    }
                });
        if (!problems.isEmpty()) {
            throw new CommandFailed(
                    "not all is salvaged, and no message was deleted. The command can be repeated. "
                            + String.join("; ", problems));
        }
    }
}
