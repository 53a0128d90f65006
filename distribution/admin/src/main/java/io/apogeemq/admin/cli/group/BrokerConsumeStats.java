package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.admin.ConsumeStats;
import io.apogeemq.remoting.protocol.admin.QueueProgress;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Shows the lag of all groups on one broker. Threads: confined to the main thread. */
public final class BrokerConsumeStats {
    private static final int DEFAULT_TIMEOUT_MILLIS = 50_000;

    private BrokerConsumeStats() {}

    public static Command command() {
        return Command.named("brokerConsumeStats", Subject.GROUPS)
                .readsOnly()
                .purpose("show the lag of all groups on one broker")
                .required("b", "brokerAddr", "address of the broker, host:port")
                .value("t", "timeoutMillis", "timeout (default 50000)")
                .value("l", "level", "only queues with at least this lag")
                .value("o", "order", "true: only ordered topics")
                .examples("-b 192.0.2.1:10911", "-b 192.0.2.1:10911 -l 1000")
                .runs(BrokerConsumeStats::run);
    }

    private static void run(Invocation call) {
        long level = call.arguments().longOr("level", 0, 0, Long.MAX_VALUE);
        int timeout =
                call.arguments()
                        .intOr("timeoutMillis", DEFAULT_TIMEOUT_MILLIS, 1, Integer.MAX_VALUE);
        AdminClient patient =
                AdminClient.over(call.admin().connections(), Duration.ofMillis(timeout));
        var stats =
                patient.groups()
                        .progressOnBroker(
                                call.arguments().require("brokerAddr"),
                                call.arguments().booleanOr("order", false));
        List<Row> rows = new ArrayList<>();
        stats.consumeStatsList()
                .forEach((group, topics) -> topics.forEach(topic -> add(rows, group, topic)));
        rows.removeIf(row -> row.progress.behind() < level);
        call.answerMembers(
                json -> json.member("diffTotal", stats.totalDiff()).objects("queues", rows),
                out -> print(out, rows, stats.totalDiff()));
    }

    private static void print(PrintStream out, List<Row> rows, long totalDiff) {
        TextTable.of(rows)
                .column("#Topic", 64, it -> it.queue.topic())
                .column("#Group", 64, Row::group)
                .column("#Broker Name", 32, it -> it.queue.brokerName())
                .column("#QID", 4, it -> it.queue.queueId())
                .column("#Broker Offset", 20, it -> it.progress.brokerOffset())
                .column("#Consumer Offset", 20, it -> it.progress.consumerOffset())
                .column("#Diff", 20, it -> it.progress.behind())
                .column("#LastTime", 20, it -> LagText.date(it.progress.lastTimestamp()))
                .print(out);
        out.println();
        out.println("Diff Total: " + totalDiff);
    }

    private static void add(List<Row> rows, String group, ConsumeStats topic) {
        topic.offsetTable().forEach((queue, progress) -> rows.add(new Row(group, queue, progress)));
    }

    private record Row(String group, MessageQueue queue, QueueProgress progress)
            implements JsonBody {

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("brokerName", queue.brokerName())
                    .member("brokerOffset", progress.brokerOffset())
                    .member("consumerOffset", progress.consumerOffset())
                    .member("diff", progress.behind())
                    .member("group", group)
                    .member("lastTimestamp", progress.lastTimestamp())
                    .member("queueId", queue.queueId())
                    .member("topic", queue.topic())
                    .endObject();
        }
    }
}
