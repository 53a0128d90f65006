package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.List;

/** Lists the clusters that have a topic. Threads: confined to the main thread. */
public final class TopicClusterList {
    private TopicClusterList() {}

    public static Command command() {
        return Command.named("topicClusterList", Subject.TOPICS)
                .readsOnly()
                .purpose("list the clusters that have a topic")
                .required("t", "topic", "name of the topic")
                .examples("-t orders")
                .runs(MissingSets.warning(TopicClusterList::run));
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        List<String> clusters =
                call.admin().topics().route(topic).brokerDatas().stream()
                        .map(BrokerData::cluster)
                        .distinct()
                        .sorted()
                        .toList();
        call.answerMembers(
                json -> json.strings("clusters", clusters).member("topic", topic),
                out -> clusters.forEach(out::println));
    }
}
