package io.apogeemq.admin.cli.flow;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.FlowControl;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.topic.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** Sets or removes the quota of a topic or a group. Threads: confined to the main thread. */
public final class UpdateQuota {
    private UpdateQuota() {}

    public static Command command() {
        return Command.named("updateQuota", Subject.SCALING)
                .purpose("limit the sends to a topic or the reads of a group, on each broker")
                .with(FlowTargets.options())
                .with(
                        OptionTexts.oneOf(
                                OptionTexts.value("t", "topic", "limit the sends to this topic"),
                                OptionTexts.value(
                                        "g", "groupName", "limit the reads of this group")))
                .value("messages", "messages a second, or none")
                .value("bytes", "bytes a second, such as 10MiB, or none")
                .examples(
                        "-t Orders --messages 5000 --bytes 10MiB",
                        "-g billing --messages 200",
                        "-g billing --messages none")
                .runs(UpdateQuota::run);
    }

    private static void run(Invocation call) {
        UnaryOperator<Quota> change = change(call.arguments());
        boolean isTopic = call.arguments().has("topic");
        String name = call.arguments().require(isTopic ? "topic" : "groupName");
        Targets targets =
                isTopic
                        ? FlowTargets.ofTopic(call, name, IfMissing.GO_ON)
                        : FlowTargets.masters(call, IfMissing.GO_ON);
        if (!isTopic) {
            FlowTargets.requireGroup(call, targets, name);
        }
        FlowControl flow = call.admin().flowControl();
        List<QuotaRow> rows = new ArrayList<>();
        targets.each(
                address ->
                        rows.add(
                                isTopic
                                        ? QuotaRow.ofTopic(
                                                name,
                                                address,
                                                flow.updateTopicQuota(address, name, change))
                                        : QuotaRow.ofGroup(
                                                name,
                                                address,
                                                flow.updateGroupQuota(address, name, change))));
        targets.finish(
                call,
                json -> json.objects("quotas", rows),
                out -> {
                    if (!rows.isEmpty()) {
                        QuotaRow.print(out, rows);
                    }
                });
    }

    /** A limit that is not given stays as it is. */
    private static UnaryOperator<Quota> change(Arguments arguments) {
        OptionalLong messages = limit(arguments, "messages", Quota.MESSAGES);
        OptionalLong bytes = limit(arguments, "bytes", Quota.BYTES);
        if (messages.isEmpty() && bytes.isEmpty()) {
            throw new UsageProblem("give --messages, --bytes or both");
        }
        return now ->
                new Quota(
                        messages.orElse(now.messagesPerSecond()),
                        bytes.orElse(now.bytesPerSecond()));
    }

    private static OptionalLong limit(Arguments arguments, String option, String attribute) {
        if (!arguments.has(option)) {
            return OptionalLong.empty();
        }
        String text = arguments.require(option);
        if (text.equals("none")) {
            return OptionalLong.of(Quota.UNLIMITED);
        }
        Optional<String> problem = Quota.problem(attribute, text);
        if (problem.isPresent()) {
            throw new UsageProblem("--" + option + " " + problem.get() + ", or none");
        }
        return ByteSize.parse(text);
    }
}
