package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.topic.TopicOffset;
import io.apogeemq.remoting.protocol.topic.TopicStatsTable;
import java.io.PrintStream;
import java.util.Map;

/**
 * Shows offsets and last write time of all queues of a topic.
 *
 * <p>Threads: confined to the main thread.
 */
public final class TopicStatus {
    private TopicStatus() {}

    public static Command command() {
        return Command.named("topicStatus", Subject.TOPICS)
                .readsOnly()
                .purpose("show the offsets of all queues of a topic")
                .required("t", "topic", "name of the topic")
                .value("c", "cluster", "only the brokers of this cluster")
                .examples("-t orders")
                .runs(MissingSets.warning(TopicStatus::run));
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        TopicStatsTable stats =
                call.arguments()
                        .text("cluster")
                        .map(cluster -> call.admin().topics().statsInCluster(topic, cluster))
                        .orElseGet(() -> call.admin().topics().stats(topic));
        call.answer(json -> write(json, topic, stats), out -> print(out, stats));
    }

    private static void print(PrintStream out, TopicStatsTable stats) {
        TextTable.of(stats.offsetTable().entrySet())
                .column("#Broker Name", 32, it -> it.getKey().brokerName())
                .column("#QID", 4, it -> it.getKey().queueId())
                .column("#Min Offset", 20, it -> it.getValue().minOffset())
                .column("#Max Offset", 20, it -> it.getValue().maxOffset())
                .column(
                        "#Last Updated",
                        23,
                        it ->
                                it.getValue().lastUpdateTimestamp() > 0
                                        ? TimeText.millis(it.getValue().lastUpdateTimestamp())
                                        : "")
                .print(out);
        out.println();
        out.println("Topic Put TPS: " + stats.topicPutTps());
    }

    private static void write(JsonOut json, String topic, TopicStatsTable stats) {
        json.beginObject().member("putTps", stats.topicPutTps()).name("queues").beginArray();
        for (Map.Entry<MessageQueue, TopicOffset> row : stats.offsetTable().entrySet()) {
            TopicOffset offsets = row.getValue();
            json.beginObject()
                    .member("brokerName", row.getKey().brokerName())
                    .member("lastUpdateTimestamp", offsets.lastUpdateTimestamp());
            if (offsets.lastUpdateTimestamp() > 0) {
                json.member("lastUpdated", TimeText.iso(offsets.lastUpdateTimestamp()));
            }
            json.member("maxOffset", offsets.maxOffset())
                    .member("minOffset", offsets.minOffset())
                    .member("queueId", row.getKey().queueId())
                    .endObject();
        }
        json.endArray().member("topic", topic).endObject();
    }
}
