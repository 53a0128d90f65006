package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.group.DeadLetterRedrive;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.admin.DeadLetters;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.RedriveList;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import io.apogeemq.remoting.protocol.redrive.RedriveStatus;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Makes the brokers send dead letters of a group again, waits, and prints the result. Without a
 * target only that group gets them, through its retry topic.
 *
 * <p>Threads: confined to the main thread.
 */
public final class RedriveDeadLetters {
    private static final int DEFAULT_RATE = 1000;
    private static final int MAX_RATE = 100_000;

    private RedriveDeadLetters() {}

    public static Command command() {
        return Command.named("dlqRedrive", Subject.MESSAGES)
                .purpose("send dead letters of a group again, by default to that group only")
                .required("g", "groupName", "consumer group")
                .with(DeadLetterOptions.options())
                .flag("a", "all", "all dead letters of the group")
                .flag(null, "open", "leave out those that were redriven or dismissed")
                .atMostOneOf(
                        OptionTexts.value("t", "topic", "send to this topic"),
                        OptionTexts.flag(
                                null,
                                "toOrigin",
                                "send to the topic each message came from: all its groups get it again"))
                .value(
                        "rate",
                        "maximum number of messages per second on each broker (default: "
                                + DEFAULT_RATE
                                + ")")
                .atMostOneOf(
                        OptionTexts.flag(null, "dryRun", "only count the messages"),
                        OptionTexts.flag("s", "status", "only show the latest redrives"),
                        OptionTexts.flag("x", "stop", "stop the running redrive"))
                .examples(
                        "-g billing -i 7F00000100002A9F0000000000000000",
                        "-g billing --all --dryRun",
                        "-g billing --all --open --rate 50",
                        "-g billing -o orders --toOrigin",
                        "-g billing --status")
                .runs(RedriveDeadLetters::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String group = arguments.require("groupName");
        boolean isStart = !arguments.has("status") && !arguments.has("stop");
        Optional<RedriveOrder> order =
                isStart ? Optional.of(order(arguments, group)) : Optional.empty();
        DeadLetters deadLetters = call.admin().deadLetters();
        Targets brokers =
                DeadLetterOptions.brokers(
                        call,
                        deadLetters.topic(group),
                        arguments.has("status") ? IfMissing.SHOW : IfMissing.GO_ON);
        TreeMap<String, RedriveList> results = new TreeMap<>();
        if (order.isPresent()) {
            var redrive =
                    new DeadLetterRedrive(
                            call.admin(), brokers, (address, it) -> call.warn(words(address, it)));
            redrive.finish(redrive.start(address -> order.get()))
                    .forEach((address, all) -> results.put(address, new RedriveList(all)));
        } else {
            brokers.each(
                    address ->
                            results.put(
                                    address,
                                    arguments.has("stop")
                                            ? deadLetters.stopRedrive(address, group)
                                            : deadLetters.redrives(address, group)));
        }
        call.answerMembers(
                json -> json.objectsByName("brokers", results),
                out ->
                        results.forEach(
                                (address, list) ->
                                        list.redrives()
                                                .forEach(it -> out.println(words(address, it)))));
        brokers.requireAll();
        if (isStart) {
            requireSent(group, arguments.has("open"), results);
        }
    }

    private static RedriveOrder order(Arguments arguments, String group) {
        DeadLetterFilter filter = DeadLetterOptions.filterOrAll(arguments);
        String target =
                arguments.has("toOrigin")
                        ? ""
                        : arguments.has("topic")
                                ? arguments.require("topic")
                                : GroupName.retryTopic(group);
        var order =
                new RedriveOrder(
                        group,
                        filter,
                        target,
                        arguments.intOr("rate", DEFAULT_RATE, 1, MAX_RATE),
                        arguments.has("dryRun"));
        return arguments.has("open") ? order.ofOpenLetters() : order;
    }

    private static String words(String address, RedriveStatus status) {
        String state =
                status.isRunning()
                        ? "is running"
                        : status.complete() ? "is complete" : "was stopped";
        String target = status.order().target();
        return address
                + ": redrive "
                + status.id()
                + " of "
                + TimeText.seconds(status.beganMillis())
                + " by "
                + status.requestedBy()
                + " "
                + state
                + ": "
                + status.sent()
                + (status.order().fetches()
                        ? " of broker '" + status.order().sourceBroker() + "'"
                        : "")
                + (status.order().dryRun() ? " would be sent to " : " sent to ")
                + (target.isEmpty() ? "their origin topics" : target)
                + (status.skipped() == 0
                        ? ""
                        : ", " + status.skipped() + " skipped: " + status.problem());
    }

    private static void requireSent(
            String group, boolean isOpenOnly, TreeMap<String, RedriveList> results) {
        long sent = 0;
        long skipped = 0;
        for (RedriveList list : results.values()) {
            for (RedriveStatus status : list.redrives()) {
                sent += status.sent();
                skipped += status.order().fetches() ? -status.sent() : status.skipped();
            }
        }
        if (skipped > 0) {
            throw new CommandFailed(skipped + " dead letters can't be sent there");
        }
        if (sent == 0) {
            throw new CommandFailed(
                    (isOpenOnly ? "no open dead letter" : "no dead letter")
                            + " of group '"
                            + group
                            + "' is selected; 'mqadmin dlqList -g "
                            + ShellQuoting.nested(group)
                            + "' shows them");
        }
    }
}
