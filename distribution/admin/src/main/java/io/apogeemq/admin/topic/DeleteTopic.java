package io.apogeemq.admin.topic;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Existence;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.admin.operation.LossChecks;
import io.apogeemq.admin.operation.TopicDeletion;

/**
 * Deletes a topic on the masters of a cluster and on all NameServers.
 *
 * <p>Threads: confined to the calling thread.
 */
public final class DeleteTopic {
    private DeleteTopic() {}

    public static Command command() {
        return Command.named("deleteTopic", Subject.TOPICS)
                .destructive()
                .purpose("delete a topic and its messages")
                .required("t", "topic", "name of the topic")
                .required("c", "clusterName", "its cluster")
                .flag(null, "dryRun", "only show what it stores, and what each group has not read")
                .flag(
                        null,
                        "dropUnconsumed",
                        "go on although it has unconsumed, delayed or undecided messages")
                .examples("-c DefaultCluster -t orders --dryRun", "-c DefaultCluster -t orders")
                .runs(DeleteTopic::run);
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        String clusterName = call.arguments().require("clusterName");
        String deleted = "delete topic [" + topic + "] from cluster [" + clusterName + "] success.";
        Targets change = Targets.ofCluster(call, clusterName);
        String missing =
                "topic '%s' in cluster '%s'; 'mqadmin topicList' lists the names"
                        .formatted(topic, clusterName);
        if (call.arguments().has("dryRun")) {
            var preview = new DeletionPreview(call.admin(), change.addresses(), topic);
            call.answerMembers(
                    json -> preview.write(json.member("clusterName", clusterName)), preview::print);
            preview.existence().warnIfAbsent(call, missing);
            return;
        }
        if (!call.arguments().has("dropUnconsumed")) {
            change.addresses().forEach(it -> LossChecks.ofDeletion(call.admin(), it, topic));
        }
        Existence before =
                Existence.on(
                        change, it -> call.admin().cluster().contents(it).topic(topic).isPresent());
        TopicDeletion.delete(
                call.admin(), change, topic, clusterName, () -> call.line(deleted), call::warn);
        call.answerMembers(
                json ->
                        before.write(
                                change.writeDone(json)
                                        .member("clusterName", clusterName)
                                        .member("topic", topic)),
                out -> out.println("delete topic [" + topic + "] from NameServer success."));
        before.warnIfAbsent(call, missing);
    }
}
