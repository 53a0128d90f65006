package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.io.PrintStream;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Shows the route of a topic. Threads: confined to the main thread. */
public final class TopicRoute {
    private TopicRoute() {}

    public static Command command() {
        return Command.named("topicRoute", Subject.TOPICS)
                .readsOnly()
                .purpose("show the brokers of a topic")
                .required("t", "topic", "name of the topic")
                .flag("l", "list", "as a table")
                .examples("-t orders", "-t orders -l")
                .runs(MissingSets.warning(TopicRoute::run));
    }

    private static void run(Invocation call) {
        TopicRouteData route = call.admin().topics().route(call.arguments().require("topic"));
        call.answer(
                route,
                out -> {
                    if (call.arguments().has("list")) {
                        printTable(route, out);
                    } else {
                        WireJson.indented(route).lines().forEach(out::println);
                    }
                });
    }

    private static void printTable(TopicRouteData route, PrintStream out) {
        Map<String, QueueData> queues =
                route.queueDatas().stream()
                        .collect(Collectors.toMap(QueueData::brokerName, Function.identity()));
        TextTable table =
                new TextTable()
                        .column("#ClusterName", 20)
                        .column("#BrokerName", 24)
                        .column("#BrokerAddrs", 30)
                        .column("#ReadQueue", 10)
                        .column("#WriteQueue", 11)
                        .column("#Perm", 5);
        int read = 0;
        int write = 0;
        for (BrokerData broker : route.brokerDatas()) {
            QueueData data = queues.get(broker.brokerName());
            if (data != null) {
                read += data.readQueueNums();
                write += data.writeQueueNums();
                table.row(
                        broker.cluster(),
                        broker.brokerName(),
                        broker.brokerAddrs(),
                        data.readQueueNums(),
                        data.writeQueueNums(),
                        data.perm());
            }
        }
        table.row(
                "-".repeat(20),
                "-".repeat(24),
                "-".repeat(30),
                "-".repeat(10),
                "-".repeat(11),
                "-----");
        table.row("Total:", route.brokerDatas().size(), "", read, write, "");
        table.print(out);
    }
}
