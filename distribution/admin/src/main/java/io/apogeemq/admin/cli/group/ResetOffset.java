package io.apogeemq.admin.cli.group;

import static io.apogeemq.admin.operations.group.GroupReset.ALL_QUEUES;
import static io.apogeemq.admin.operations.group.GroupReset.NO_OFFSET;
import static io.apogeemq.admin.operations.group.GroupReset.TO_THE_END;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.operations.group.GroupReset;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.commons.cli.Option;

/**
 * Resets a group's offsets to a point in time, in one or all queues of a topic. Its members need
 * not be connected.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ResetOffset {

    private static final String DROP_RETRIES = "dropRetries";

    private ResetOffset() {}

    static Option dropRetriesOption() {
        return OptionTexts.flag(
                null, DROP_RETRIES, "also drop all retries that the group has of this topic");
    }

    public static Command command() {
        return Command.named("resetOffsetByTime", Subject.GROUPS)
                .destructive()
                .purpose("reset the offsets of a consumer group to a point in time")
                .required("g", "group", "name of the group")
                .required("t", "topic", "name of the topic")
                .with(
                        OptionTexts.asTime(
                                OptionTexts.required(
                                        "s",
                                        "timestamp",
                                        "where to go on; earliest is the start of the queue, latest its end")))
                .value("f", "force", "false: a time only resets backwards (default true)")
                .value("c", "cluster", "only on brokers of this cluster")
                .value("b", "broker", "only on this broker, host:port")
                .value("q", "queue", "only this queue; needs -b")
                .value("o", "offset", "reset to this offset instead of -s; needs -q")
                .with(dropRetriesOption())
                .with(MoveReport.dryRunOption())
                .examples(
                        "-g billing -t orders -s now",
                        "-g billing -t orders -s 2026-01-31#08:00:00:000",
                        "-g billing -t orders -s -1h --dryRun")
                .runs(ResetOffset::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        requireTogether(arguments, "queue", "broker");
        requireTogether(arguments, "offset", "queue");
        String when = arguments.require("timestamp");
        long millis = arguments.plausibleTime("timestamp").orElseThrow();
        ResetOffsetRequestHeader header =
                new ResetOffsetRequestHeader(
                        arguments.require("topic"),
                        arguments.require("group"),
                        arguments.intOr("queue", ALL_QUEUES, 0, Integer.MAX_VALUE),
                        arguments.longOr("offset", NO_OFFSET, 0, Long.MAX_VALUE),
                        millis == arguments.nowMillis() ? TO_THE_END : millis,
                        arguments.booleanOr("force", true));
        Targets targets =
                arguments.has("broker")
                        ? Targets.ofBroker(arguments.require("broker"))
                        : Targets.ofTopic(
                                call, header.topic(), arguments.text("cluster"), IfMissing.REFUSE);
        MoveReport report = reset(call, targets, header);
        if (report.isDryRun()) {
            call.answer(report, report::print);
        } else {
            call.line(
                    String.format(
                            "start reset consumer offset by specified, group[%s], topic[%s], force[%s],"
                                    + " timestamp(string)[%s], timestamp(long)[%d]",
                            header.group(), header.topic(), header.force(), when, millis));
            call.answer(report, report::printOffsets);
        }
        targets.requireAll();
    }

    /** Resets the group on each broker, unless this is a dry run. */
    static MoveReport reset(Invocation call, Targets brokers, ResetOffsetRequestHeader header) {
        Arguments arguments = call.arguments();
        String group = header.group();
        String topic = header.topic();
        if (arguments.has(DROP_RETRIES)
                && (header.queueId() != ALL_QUEUES
                        || !header.force()
                        || TopicName.isRetry(topic))) {
            throw new UsageProblem(
                    "--dropRetries is for all queues of the topic that the messages were sent to: name that, without --queue and --force false");
        }
        var reset = new GroupReset(call.admin());
        MoveReport report =
                MoveReport.collect(
                        call,
                        topic,
                        brokers,
                        address -> reset.apply(address, header),
                        address -> reset.preview(address, header));
        if (!brokers.failures().isEmpty()) {
            return report;
        }
        boolean isEverywhere = !arguments.has("broker") && !arguments.has("cluster");
        boolean drops = arguments.has(DROP_RETRIES) && !report.isDryRun();
        if (drops) {
            Consumer<String> drop = it -> call.admin().backlog().dropRetries(it, group, topic);
            brokers.each(drop);
            if (isEverywhere) {
                reset.othersWithRetries(group, brokers.addresses()).forEach(drop);
            }
        }
        OptionalLong retries = reset.retries(group, topic, brokers.addresses(), isEverywhere);
        if (retries.orElse(0) > 0) {
            call.warn(
                    "retries that group '%s' still gets: %d; %s"
                            .formatted(
                                    group,
                                    retries.getAsLong(),
                                    drops
                                            ? "they are redriven, of other topics, or have failed just now"
                                            : "--dropRetries drops those of topic '"
                                                    + topic
                                                    + "'"));
        } else if (retries.isEmpty() && !drops) {
            call.warn(
                    "group '" + group + "' may still get retries; a broker has not told how many");
        }
        return report.withRetries(retries);
    }

    private static void requireTogether(Arguments arguments, String option, String other) {
        if (arguments.has(option) && !arguments.has(other)) {
            throw new UsageProblem("--" + option + " needs --" + other);
        }
    }
}
