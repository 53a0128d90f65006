package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.message.ReadMessage;
import io.apogeemq.client.admin.LiteTopicList;
import io.apogeemq.client.admin.LiteTopicList.Row;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.lite.ListLiteTopicsHeader;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage.Channel;
import io.apogeemq.remoting.protocol.lite.LiteTopicPage.Reader;
import java.io.PrintStream;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** Lists the lite topics of a parent topic, and shows one of them. Threads: confined to the main thread. */
public final class ShowLiteTopics {
    private static final int USUAL_ROWS = 100;
    private static final int MAX_MESSAGES = 100;

    private ShowLiteTopics() {}

    public static Command list() {
        return Command.named("liteTopicList", Subject.TOPICS)
                .readsOnly()
                .purpose("list and search the lite topics of a parent topic, by name")
                .required("t", "topic", "name of the parent topic")
                .value("p", "prefix", "only names that begin with this")
                .value("g", "groupName", "count only the lag and the subscribers of this group")
                .value("after", "begin after this name, for the next page")
                .value(
                        "m",
                        "maxNum",
                        "rows of the page, up to "
                                + ListLiteTopicsHeader.MAX_LIMIT
                                + " (default: "
                                + USUAL_ROWS
                                + ")")
                .examples("-t chats", "-t chats -p user-42 -g agents")
                .runs(MissingSets.failing(ShowLiteTopics::runList));
    }

    public static Command status() {
        return Command.named("liteTopicStatus", Subject.TOPICS)
                .readsOnly()
                .purpose("show the offsets, groups, subscribers and last messages of a lite topic")
                .required("t", "topic", "name of the parent topic")
                .required("l", "liteTopic", "name of the lite topic")
                .value(
                        "m",
                        "messages",
                        "also print so many of its last messages, up to " + MAX_MESSAGES)
                .examples("-t chats -l session-7 -m 10")
                .runs(MissingSets.failing(ShowLiteTopics::runStatus));
    }

    private static void runList(Invocation call) {
        Arguments given = call.arguments();
        LiteTopicList page =
                call.admin()
                        .liteTopics()
                        .list(
                                new ListLiteTopicsHeader(
                                        given.require("topic"),
                                        given.text("groupName").orElse(""),
                                        given.text("prefix").orElse(""),
                                        given.text("after").orElse(""),
                                        given.intOr(
                                                "maxNum",
                                                USUAL_ROWS,
                                                1,
                                                ListLiteTopicsHeader.MAX_LIMIT)));
        call.answerMembers(
                json -> {
                    write(json, page.rows());
                    json.memberUnlessEmpty("next", page.next().orElse(""))
                            .member("total", page.total());
                },
                out -> {
                    print(out, page.rows());
                    out.println(
                            page.rows().size()
                                    + " listed, of "
                                    + page.total()
                                    + " in the topic"
                                    + page.next()
                                            .map(it -> "; for more, add --after=" + it)
                                            .orElse(""));
                });
    }

    private static void runStatus(Invocation call) {
        String parent = call.arguments().require("topic");
        String name = call.arguments().require("liteTopic");
        int most = call.arguments().intOr("messages", 0, 0, MAX_MESSAGES);
        List<Row> rows =
                call.admin()
                        .liteTopics()
                        .list(new ListLiteTopicsHeader(parent, "", name, "", 1))
                        .named(name);
        if (rows.isEmpty()) {
            throw new CommandFailed(
                    "topic '"
                            + parent
                            + "' has no lite topic '"
                            + name
                            + "': it has had no message, or has expired; 'mqadmin liteTopicList' lists them");
        }
        List<ReadMessage> messages =
                rows.stream()
                        .flatMap(
                                row ->
                                        call
                                                .admin()
                                                .liteTopics()
                                                .lastMessages(parent, row, most)
                                                .stream())
                        .map(it -> new ReadMessage(it.brokerName(), it.message()))
                        .toList();
        call.answerMembers(
                json -> {
                    write(json, rows);
                    json.objects("messages", messages);
                },
                out -> {
                    print(out, rows);
                    out.println();
                    printReaders(out, rows);
                    messages.forEach(it -> out.println(it.line()));
                });
    }

    private static void print(PrintStream out, List<Row> rows) {
        TextTable.of(rows)
                .column("#Lite Topic", 32, it -> it.channel().name())
                .column("#Broker Name", 20, Row::brokerName)
                .column("#Min Offset", 12, it -> it.channel().minOffset())
                .column("#Max Offset", 12, it -> it.channel().maxOffset())
                .column("#Last Updated", 23, it -> TimeText.millis(it.channel().lastSendMillis()))
                .column("#Subscribers", 12, it -> figures(it, of -> of.clientIds().size()).sum())
                .column("#Largest Lag", 12, it -> figures(it, Reader::lag).max().orElse(0))
                .print(out);
    }

    private static LongStream figures(Row row, ToLongFunction<Reader> figure) {
        return row.channel().readers().stream().mapToLong(figure);
    }

    private static void printReaders(PrintStream out, List<Row> rows) {
        TextTable table =
                new TextTable()
                        .column("#Group", 32)
                        .column("#Broker Name", 20)
                        .column("#Offset", 12)
                        .column("#Lag", 12)
                        .column("#Inflight", 12)
                        .column("#Subscribers", 12);
        for (Row row : rows) {
            for (Reader reader : row.channel().readers()) {
                table.row(
                        reader.group(),
                        row.brokerName(),
                        reader.offset(),
                        reader.lag(),
                        reader.inFlight(),
                        String.join(",", reader.clientIds()));
            }
        }
        table.print(out);
    }

    private static void write(JsonOut json, List<Row> rows) {
        json.name("liteTopics").beginArray();
        for (Row row : rows) {
            Channel channel = row.channel();
            json.beginObject()
                    .member("brokerName", row.brokerName())
                    .objects("groups", channel.readers())
                    .member("lastUpdateTimestamp", channel.lastSendMillis())
                    .member("maxOffset", channel.maxOffset())
                    .member("minOffset", channel.minOffset())
                    .member("name", channel.name())
                    .endObject();
        }
        json.endArray();
    }
}
