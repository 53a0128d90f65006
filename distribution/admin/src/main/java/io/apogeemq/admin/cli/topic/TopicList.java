package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cluster.contents.TopicReaders;
import io.apogeemq.admin.cluster.contents.VisibleNames;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.Topics;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Lists topics, optionally with clusters and groups. Threads: confined to the main thread. */
public final class TopicList {
    private static final int CLUSTER_WIDTH = 20;
    private static final int NAME_WIDTH = 48;

    private TopicList() {}

    public static Command command() {
        return Command.named("topicList", Subject.TOPICS)
                .readsOnly()
                .purpose("list the names of all topics")
                .atMostOneOf(
                        OptionTexts.flag(
                                "c",
                                "clusterModel",
                                "show the cluster and consumer groups of each topic"),
                        OptionTexts.flag(
                                "l",
                                "long",
                                "a table of your topics, with queues, messages, rate, retention and groups"))
                .examples("", "--long", "-c")
                .runs(MissingSets.warning(TopicList::run));
    }

    private static void run(Invocation call) {
        if (call.arguments().has("long")) {
            TopicTable.print(call);
            return;
        }
        if (call.arguments().has("clusterModel")) {
            printWithGroups(
                    call,
                    VisibleNames.topics(
                            call.admin(), call.fanout(), VisibleNames.areLimited(call.admin())));
            return;
        }
        SortedSet<String> names = call.admin().topics().names();
        call.answerMembers(
                json -> json.strings("topics", names), out -> names.forEach(out::println));
    }

    private static void printWithGroups(Invocation call, SortedSet<String> names) {
        var readers = new TopicReaders(call.admin(), call.fanout(), names.size());
        List<Row> rows = new ArrayList<>();
        for (String topic : names) {
            if (!TopicName.isRetry(topic) && !TopicName.isDeadLetter(topic)) {
                rows.addAll(rows(call.admin().topics(), readers, topic));
            }
        }
        call.answerMembers(
                json -> json.objects("topics", rows),
                out -> {
                    TextTable table =
                            new TextTable()
                                    .column("#Cluster Name", CLUSTER_WIDTH)
                                    .column("#Topic", NAME_WIDTH)
                                    .column("#Consumer Group", NAME_WIDTH);
                    for (Row row : rows) {
                        if (row.groups.isEmpty()) {
                            table.row(row.cluster, row.topic, "");
                        }
                        row.groups.forEach(group -> table.row(row.cluster, row.topic, group));
                    }
                    table.print(out);
                });
    }

    /** No rows if the topic was deleted after listing. */
    private static List<Row> rows(Topics topics, TopicReaders readers, String topic) {
        SortedSet<String> clusters = new TreeSet<>();
        topics.findRoute(topic)
                .map(TopicRouteData::brokerDatas)
                .orElse(List.of())
                .forEach((BrokerData broker) -> clusters.add(broker.cluster()));
        if (clusters.isEmpty()) {
            return List.of();
        }
        SortedSet<String> groups = readers.groups(topic);
        return clusters.stream().map(cluster -> new Row(cluster, topic, groups)).toList();
    }

    private record Row(String cluster, String topic, SortedSet<String> groups)
            implements BoundBody {}
}
