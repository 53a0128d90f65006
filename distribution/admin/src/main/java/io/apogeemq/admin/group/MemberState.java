package io.apogeemq.admin.group;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.command.ReleaseName;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What one member of a group reports about itself, formatted for output. */
record MemberState(ClientConnection client, ConsumerRunningInfo info) implements JsonBody {

    /** The expression of each topic. */
    SortedMap<String, String> subscriptions() {
        SortedMap<String, String> expressions = new TreeMap<>();
        info.subscriptionSet().forEach(it -> expressions.put(it.topic(), it.subString()));
        return expressions;
    }

    /** The queues that it consumes. */
    List<MessageQueue> heldQueues() {
        return info.mqTable().entrySet().stream()
                .filter(it -> !it.getValue().dropped())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The section titles are those of RocketMQ's tool. */
    void print(PrintStream out) {
        out.println("#Consumer Properties#");
        new TreeMap<>(info.properties())
                .forEach((key, value) -> out.printf("%-40s: %s%n", key, value));
        section(out, "#Consumer Subscription#");
        subscriptions()
                .forEach(
                        (topic, expression) ->
                                out.printf("Topic: %-40s SubExpression: %s%n", topic, expression));
        section(out, "#Consumer Offset#");
        queues().print(out);
        section(out, "#Consumer RT&TPS#");
        rates().print(out);
        if (!info.jstack().isEmpty()) {
            section(out, "#Consumer jstack#");
            info.jstack().lines().forEach(out::println);
        }
    }

    private static void section(PrintStream out, String title) {
        out.println();
        out.println(title);
    }

    private TextTable queues() {
        TextTable table =
                new TextTable()
                        .column("#Topic", 32)
                        .column("#Broker Name", 32)
                        .column("#QID", 4)
                        .column("#Consumer Offset", 20)
                        .column("#Cached", 8)
                        .column("#Locked", 8)
                        .column("#Dropped", 8)
                        .column("#Last Pull", 19)
                        .column("#Last Consume", 19);
        info.mqTable()
                .forEach(
                        (queue, state) ->
                                table.row(
                                        queue.topic(),
                                        queue.brokerName(),
                                        queue.queueId(),
                                        state.commitOffset(),
                                        state.cachedMsgCount(),
                                        state.locked(),
                                        state.dropped(),
                                        time(state.lastPullTimestamp()),
                                        time(state.lastConsumeTimestamp())));
        return table;
    }

    private TextTable rates() {
        TextTable table =
                new TextTable()
                        .column("#Topic", 32)
                        .column("#Pull RT", 14)
                        .column("#Pull TPS", 14)
                        .column("#Consume RT", 14)
                        .column("#ConsumeOK TPS", 14)
                        .column("#ConsumeFailed TPS", 18)
                        .column("#ConsumeFailedMsgsInHour", 25);
        new TreeMap<>(info.statusTable())
                .forEach(
                        (topic, it) ->
                                table.row(
                                        topic,
                                        decimal(it.pullMillis()),
                                        decimal(it.pullTps()),
                                        decimal(it.consumeMillis()),
                                        decimal(it.consumeOkTps()),
                                        decimal(it.consumeFailedTps()),
                                        it.consumeFailedMsgs()));
        return table;
    }

    private static String time(long millis) {
        return millis <= 0 ? "N/A" : TimeText.seconds(millis);
    }

    private static String decimal(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    /** Queues are a list, because the objects that are keys on the wire aren't legal JSON. */
    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("clientId", client.clientId())
                .memberUnlessEmpty("jstack", info.jstack())
                .texts("properties", info.properties())
                .name("queues")
                .beginArray();
        info.mqTable()
                .forEach(
                        (queue, state) ->
                                out.beginObject()
                                        .member("queue", MessageQueueJson.body(queue))
                                        .member("state", state)
                                        .endObject());
        out.endArray()
                .objectsByName("rates", info.statusTable())
                .texts("subscriptions", subscriptions())
                .member("version", ReleaseName.of(client.version()))
                .endObject();
    }
}
