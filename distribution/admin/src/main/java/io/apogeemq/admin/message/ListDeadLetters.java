package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.DeadLetterCount;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import java.util.List;

/**
 * Lists the groups that have dead letters, or the dead letters of one group. Threads: confined to
 * the main thread.
 */
public final class ListDeadLetters {
    private static final int DEFAULT_MESSAGES = 100;
    private static final int MAX_MESSAGES = 1_000_000;

    private ListDeadLetters() {}

    public static Command command() {
        return Command.named("dlqList", Subject.MESSAGES)
                .purpose("list the groups that have dead letters, or the dead letters of one group")
                .value("g", "groupName", "consumer group (default: a summary of" + " all)")
                .with(DeadLetterOptions.options())
                .value(
                        "m",
                        "maxNum",
                        "maximum number of messages, oldest first (default: "
                                + DEFAULT_MESSAGES
                                + ")")
                .examples("", "-g billing", "-g billing -k order-4711")
                .runs(ListDeadLetters::run);
    }

    private static void run(Invocation call) {
        int most = call.arguments().intOr("maxNum", DEFAULT_MESSAGES, 1, MAX_MESSAGES);
        DeadLetterFilter filter = DeadLetterOptions.filter(call.arguments());
        if (call.arguments().has("groupName")) {
            listMessages(call, call.arguments().require("groupName"), filter, most);
        } else if (filter.equals(DeadLetterFilter.ALL)) {
            listGroups(call);
        } else {
            throw new UsageProblem("a search needs --groupName");
        }
    }

    private static void listGroups(Invocation call) {
        List<DeadLetterCount> groups = call.admin().deadLetters().groups();
        call.answerMembers(
                json -> json.objects("groups", jsonOf(groups)),
                out -> {
                    TextTable table =
                            new TextTable()
                                    .column("#Consumer Group", 32)
                                    .column("#Dead Letters", 13)
                                    .column("#Oldest", 19)
                                    .column("#Newest", 19);
                    for (DeadLetterCount group : groups) {
                        table.row(
                                group.group(),
                                group.messages(),
                                TimeText.seconds(group.oldestMillis()),
                                TimeText.seconds(group.newestMillis()));
                    }
                    table.print(out);
                });
    }

    private static List<JsonBody> jsonOf(List<DeadLetterCount> groups) {
        return groups.stream()
                .<JsonBody>map(
                        group ->
                                json ->
                                        json.beginObject()
                                                .member("group", group.group())
                                                .member("messages", group.messages())
                                                .member(
                                                        "newestTime",
                                                        TimeText.iso(group.newestMillis()))
                                                .member(
                                                        "oldestTime",
                                                        TimeText.iso(group.oldestMillis()))
                                                .endObject())
                .toList();
    }

    private static void listMessages(
            Invocation call, String group, DeadLetterFilter filter, int most) {
        List<LocatedMessage> found = call.admin().deadLetters().find(group, filter, most + 1);
        List<LocatedMessage> shown = found.subList(0, Math.min(most, found.size()));
        call.answerMembers(
                json ->
                        json.objects(
                                "messages",
                                shown.stream()
                                        .map(it -> new ReadMessage(it.brokerName(), it.message()))
                                        .toList()),
                out -> {
                    TextTable table =
                            new TextTable()
                                    .column("#Message ID", 32)
                                    .column("#Dead Since", 19)
                                    .column("#Origin Topic", 20)
                                    .column("#Attempts", 9)
                                    .column("#Broker Name", 12)
                                    .column("#Keys", 5);
                    for (LocatedMessage located : shown) {
                        MessageExt message = located.message();
                        table.row(
                                message.msgId(),
                                TimeText.seconds(message.storeTimestamp()),
                                DeadLetterFilter.originTopic(message.properties()),
                                message.reconsumeTimes(),
                                located.brokerName(),
                                message.property(PropertyKeys.KEYS).orElse(""));
                    }
                    table.print(out);
                });
        if (found.size() > most) {
            call.warn("there are more: raise --maxNum, or search by time, key or topic");
        }
    }
}
