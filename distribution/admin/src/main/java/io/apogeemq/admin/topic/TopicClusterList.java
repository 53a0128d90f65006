package io.apogeemq.admin.topic;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.List;
import org.apache.commons.cli.Options;

/** Lists the clusters that have a topic. Threads: confined to the main thread. */
public final class TopicClusterList {
    private TopicClusterList() {}

    public static Command command() {
        return new Command(
                Subject.TOPICS,
                "topicClusterList",
                "list the clusters that have a topic",
                new Options().addOption(OptionTexts.required("t", "topic", "name of the topic")),
                List.of("-t orders"),
                TopicClusterList::run);
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        List<String> clusters =
                call.admin().topics().route(topic).brokerDatas().stream()
                        .map(BrokerData::cluster)
                        .distinct()
                        .sorted()
                        .toList();
        call.answer(
                json ->
                        json.beginObject()
                                .strings("clusters", clusters)
                                .member("topic", topic)
                                .endObject(),
                out -> clusters.forEach(out::println));
    }
}
