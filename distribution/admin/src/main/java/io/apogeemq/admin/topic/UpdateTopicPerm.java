package io.apogeemq.admin.topic;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import org.apache.commons.cli.OptionGroup;

/** Changes the permission of a topic and keeps its other settings. Threads: confined to the main thread. */
public final class UpdateTopicPerm {
    private UpdateTopicPerm() {}

    public static Command command() {
        OptionGroup where = OptionTexts.brokerOrCluster();
        where.setRequired(false);
        return Command.named("updateTopicPerm", Subject.TOPICS)
                .purpose("change only the permission of a topic")
                .with(where)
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
                        : Targets.ofTopic(call, topic, call.arguments().text("clusterName"));
        targets.each(address -> change(call, address, topic, perm));
        targets.finish(call, json -> json.member("perm", perm).member("topic", topic));
    }

    /** Asks the broker, not the route: wipeWritePerm changes what the route says. */
    private static void change(Invocation call, String address, String topic, int perm) {
        TopicConfig present =
                call.admin()
                        .cluster()
                        .contents(address)
                        .topic(topic)
                        .orElseThrow(
                                () ->
                                        new MqException(
                                                ErrorCategory.CALLER,
                                                "broker '"
                                                        + address
                                                        + "' does not have topic '"
                                                        + topic
                                                        + "'; 'mqadmin topicRoute' lists its brokers"));
        if (present.perm() == perm) {
            call.line("new perm equals to the old one!");
            return;
        }
        call.admin().topics().update(address, present.withPerm(perm), "");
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
