package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import java.io.PrintStream;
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
        printQueues(out);
        section(out, "#Consumer RT&TPS#");
        printRates(out);
        if (!info.jstack().isEmpty()) {
            section(out, "#Consumer jstack#");
            info.jstack().lines().forEach(out::println);
        }
    }

    private static void section(PrintStream out, String title) {
        out.println();
        out.println(title);
    }

    private void printQueues(PrintStream out) {
        TextTable.of(info.mqTable().entrySet())
                .column("#Topic", 32, it -> it.getKey().topic())
                .column("#Broker Name", 32, it -> it.getKey().brokerName())
                .column("#QID", 4, it -> it.getKey().queueId())
                .column("#Consumer Offset", 20, it -> it.getValue().commitOffset())
                .column("#Cached", 8, it -> it.getValue().cachedMsgCount())
                .column("#Locked", 8, it -> it.getValue().locked())
                .column("#Dropped", 8, it -> it.getValue().dropped())
                .column("#Last Pull", 19, it -> LagText.date(it.getValue().lastPullTimestamp()))
                .column(
                        "#Last Consume",
                        19,
                        it -> LagText.date(it.getValue().lastConsumeTimestamp()))
                .print(out);
    }

    private void printRates(PrintStream out) {
        TextTable.of(new TreeMap<>(info.statusTable()).entrySet())
                .column("#Topic", 32, Map.Entry::getKey)
                .column("#Pull RT", 14, it -> decimal(it.getValue().pullMillis()))
                .column("#Pull TPS", 14, it -> decimal(it.getValue().pullTps()))
                .column("#Consume RT", 14, it -> decimal(it.getValue().consumeMillis()))
                .column("#ConsumeOK TPS", 14, it -> decimal(it.getValue().consumeOkTps()))
                .column("#ConsumeFailed TPS", 18, it -> decimal(it.getValue().consumeFailedTps()))
                .column("#ConsumeFailedMsgsInHour", 25, it -> it.getValue().consumeFailedMsgs())
                .print(out);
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
                .member("version", client.releaseName())
                .endObject();
    }
}
