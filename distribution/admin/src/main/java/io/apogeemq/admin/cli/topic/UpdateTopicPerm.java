package io.apogeemq.admin.cli.topic;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.topic.TopicEdit;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.util.Map;

/** Changes the permission of a topic and keeps its other settings. Threads: confined to the main thread. */
public final class UpdateTopicPerm {
    private UpdateTopicPerm() {}

    public static Command command() {

        return Command.named("updateTopicPerm", Subject.TOPICS)
                .purpose("change only the permission of a topic")
                .with(OptionTexts.optionalBrokerOrCluster())
                .required("t", "topic", "name of the topic")
                .required("p", "perm", "2 write, 4 read, 6 both")
                .examples("-c DefaultCluster -t orders -p 4")
                .runs(UpdateTopicPerm::run);
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        int perm = call.arguments().intOr("perm", 0, 0, QueuePermission.PRIORITY - 1);
        Targets targets =
                call.arguments().has("brokerAddr")
                        ? Targets.of(call)
                        : Targets.ofTopic(
                                call,
                                topic,
                                call.arguments().text("clusterName"),
                                IfMissing.REFUSE);
        targets.each(address -> change(call, address, topic, perm));
        targets.finish(call, json -> json.member("perm", perm).member("topic", topic));
    }

    private static void change(Invocation call, String address, String topic, int perm) {
        TopicConfig present =
                TopicEdit.apply(
                        call.admin(), address, topic, it -> it.withPerm(perm), Map.of(), false);
        if (present.perm() == perm) {
            call.line("new perm equals to the old one!");
            return;
        }
        call.line(
                "update topic perm from "
                        + present.perm()
                        + " to "
                        + perm
                        + " in "
                        + address
                        + " success.");
    }
}
