package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.apache.commons.cli.Option;

/**
 * Makes brokers delete old files now, regardless of the configured hour. Without a broker or
 * cluster, on all masters.
 *
 * <p>Threads: confined to the main thread.
 */
public final class CleanUp {
    private CleanUp() {}

    /** The command for log files past their retention time. */
    public static Command ofExpiredLog() {
        return command(
                "deleteExpiredCommitLog",
                "delete log files older than fileReservedTime immediately",
                (call, address) -> call.admin().cluster().deleteExpiredLog(address));
    }

    /** The command for queue files whose messages were deleted. */
    public static Command ofExpiredQueues() {
        return command(
                "cleanExpiredCQ",
                "delete queue files whose messages were deleted",
                (call, address) -> call.admin().cluster().cleanExpiredQueues(address));
    }

    /** The command for queues whose topic no longer exists. */
    public static Command ofUnusedTopics() {
        return command(
                "cleanUnusedTopic",
                "delete queues whose topic no longer exists",
                CleanUp::cleanUnusedTopics);
    }

    private static void cleanUnusedTopics(Invocation call, String address) {
        String warning = call.admin().cluster().cleanUnusedTopics(address);
        if (!warning.isEmpty()) {
            call.warn("broker '" + address + "' has deleted nothing: " + warning);
        }
    }

    private static Command command(
            String name, String purpose, BiConsumer<Invocation, String> action) {
        Option alias = OptionTexts.value("cluster", "the same as --clusterName");
        return Command.named(name, Subject.CLUSTER)
                .destructive()
                .purpose(purpose)
                .with(OptionTexts.optionalBrokerOrCluster().addOption(alias))
                .examples("-c DefaultCluster", "-b 192.0.2.1:10911")
                .runs(call -> run(call, action));
    }

    private static void run(Invocation call, BiConsumer<Invocation, String> action) {
        Targets targets = targets(call);
        targets.each(address -> action.accept(call, address));
        targets.requireAll();
        targets.finish(call, json -> {}, out -> out.println("success"));
    }

    private static Targets targets(Invocation call) {
        Arguments arguments = call.arguments();
        Optional<String> cluster =
                arguments.text("cluster").or(() -> arguments.text("clusterName"));
        return arguments.has("brokerAddr")
                ? Targets.of(call)
                : Targets.ofMasters(call, cluster, IfMissing.GO_ON);
    }
}
