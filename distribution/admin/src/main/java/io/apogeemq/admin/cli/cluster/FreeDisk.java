package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.config.DurationText;
import io.apogeemq.remoting.protocol.admin.StatusKeys;
import io.apogeemq.remoting.protocol.inspect.FreeDiskOrder;
import io.apogeemq.remoting.protocol.inspect.FreeDiskPlan;
import io.apogeemq.remoting.protocol.inspect.LogHolder;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Function;

/** Shows who holds log files, and gives their unread messages up. Threads: confined to the main thread. */
public final class FreeDisk {

    /** For the next file to go. Waiting messages may have to be carried out of it first. */
    private static final Duration PATIENCE = Duration.ofSeconds(45);

    private static final Duration POLL = Duration.ofMillis(200);

    private FreeDisk() {}

    public static Command command() {

        return Command.named("freeDisk", Subject.CLUSTER)
                .destructiveWith("dropUnconsumed")
                .purpose(
                        "show who holds the log files, or give up unread messages to free their space")
                .with(OptionTexts.optionalBrokerOrCluster())
                .value(
                        "t",
                        "topic",
                        "give up what any group has not read of these topics; separated by commas")
                .value(
                        "g",
                        "group",
                        "give up what these groups have not read; with -t only in those topics")
                .flag(
                        null,
                        "dryRun",
                        "only show how much that frees, and who else holds those files")
                .flag(null, "dropUnconsumed", "give the messages up for good")
                .examples("", "-t clicks --dryRun", "-g reports --dropUnconsumed")
                .runs(FreeDisk::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        var order = new FreeDiskOrder(arguments.names("topic"), arguments.names("group"));
        boolean drops = arguments.has("dropUnconsumed") && !arguments.has("dryRun");
        if (drops && order.isEmpty()) {
            throw new UsageProblem(
                    "name the topics with -t or the groups with -g; 'mqadmin freeDisk' lists them");
        } else if (!drops && !order.isEmpty() && !arguments.has("dryRun")) {
            throw new UsageProblem(
                    "this gives up unread messages for good: add --dropUnconsumed, or --dryRun to see which");
        }
        Targets targets =
                arguments.has("brokerAddr")
                        ? Targets.of(call)
                        : Targets.ofMasters(call, arguments.text("clusterName"), IfMissing.GO_ON);
        var cluster = call.admin().cluster();
        SortedMap<String, FreeDiskPlan> plans =
                targets.ask(it -> cluster.previewFreeDisk(it, order));
        if (targets.failures().isEmpty()) {
            requireKnown("topic", order.topics(), plans.values(), FreeDiskPlan::knownTopics);
            requireKnown("group", order.groups(), plans.values(), FreeDiskPlan::knownGroups);
        }
        List<String> late = new ArrayList<>();
        if (drops) {
            targets.retain(plans.keySet());
            plans.clear();
            plans.putAll(targets.ask(it -> cluster.freeDisk(it, order)));
            plans.keySet().stream()
                    .filter(it -> !awaitFreed(call, it, plans.get(it)))
                    .forEach(late::add);
        }
        targets.finish(
                call,
                json -> json.member("dryRun", !drops).objectsByName("replicaSets", plans),
                out ->
                        plans.forEach(
                                (address, plan) ->
                                        print(out, nameOf(targets, address), order, drops, plan)));
        if (!late.isEmpty()) {
            throw new CommandFailed(
                    "the messages are given up, but %s still has some of their files, and goes on trying; 'mqadmin freeDisk' shows who holds them"
                            .formatted(String.join(", ", late)));
        }
    }

    private static void requireKnown(
            String kind,
            List<String> names,
            Collection<FreeDiskPlan> plans,
            Function<FreeDiskPlan, List<String>> known) {
        for (String name : names) {
            if (plans.stream().noneMatch(it -> known.apply(it).contains(name))) {
                throw new CommandFailed(
                        "%s '%s' does not exist, so nothing was given up; 'mqadmin freeDisk' lists who holds files"
                                .formatted(kind, name));
            }
        }
    }

    private static boolean awaitFreed(Invocation call, String address, FreeDiskPlan plan) {
        long start = plan.logStart();
        long movedNanos = call.clock().nanoTime();
        while (start < plan.logStart() + plan.freedBytes()) {
            if (call.clock().nanoTime() - movedNanos > PATIENCE.toNanos()) {
                return false;
            }
            call.pause(POLL.toNanos());
            Map<String, String> status = call.admin().cluster().brokerStatus(address);
            long now = Long.parseLong(status.get(StatusKeys.COMMIT_LOG_MIN_OFFSET));
            if (now > start) {
                start = now;
                movedNanos = call.clock().nanoTime();
            }
        }
        return true;
    }

    private static String nameOf(Targets targets, String address) {
        return Objects.requireNonNullElse(targets.nameOf(address), address);
    }

    private static void print(
            PrintStream out, String set, FreeDiskOrder order, boolean isDone, FreeDiskPlan plan) {
        if (!order.isEmpty()) {
            out.printf(
                    isDone
                            ? "%s has given up %d unread messages, which frees %s on each member.%n"
                            : "%s would give up %d unread messages, which frees %s on each member.%n",
                    set,
                    plan.messages(),
                    ByteSize.rounded(plan.freedBytes()));
            print(out, plan.givenUp(), plan.givenUpCount());
        }
        if (plan.otherHolderCount() > 0) {
            out.println(
                    order.isEmpty()
                            ? "The log files of " + set + " are held by:"
                            : "These hold some of those files too:");
            print(out, plan.otherHolders(), plan.otherHolderCount());
        } else if (order.isEmpty()) {
            out.println("No unread message holds a log file of " + set + " other than the newest.");
        }
        plan.otherWork().forEach(it -> out.println("Files of " + set + " are held by " + it + "."));
    }

    private static void print(PrintStream out, List<LogHolder> holders, int count) {
        if (count == 0) {
            return;
        }
        TextTable.of(holders)
                .column("#Group", 24, it -> it.group().isEmpty() ? "(none)" : it.group())
                .column("#Topic", 24, LogHolder::topic)
                .column("#Unread", 10, LogHolder::messages)
                .column(
                        "#Oldest",
                        10,
                        it -> DurationText.rounded(Duration.ofMillis(it.ageMillis()), unit -> unit))
                .column("#LogBefore", 10, it -> ByteSize.rounded(it.bytesBefore()))
                .print(out);
        if (count > holders.size()) {
            out.printf("Not shown: %d more, whose messages are younger.%n", count - holders.size());
        }
    }
}
