package io.apogeemq.admin.topic;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.Targets;
import io.apogeemq.client.admin.AdminClient;

/**
 * Deletes a topic on the masters of a cluster and on all NameServers.
 *
 * <p>Threads: confined to the calling thread.
 */
public final class DeleteTopic {
    private DeleteTopic() {}

    public static Command command() {
        return Command.named("deleteTopic", Subject.TOPICS)
                .purpose("delete a topic and its messages")
                .required("t", "topic", "name of the topic")
                .required("c", "clusterName", "its cluster")
                .examples("-c DefaultCluster -t orders")
                .runs(DeleteTopic::run);
    }

    /**
     * Deletes the topic, and its route only if every master has followed.
     *
     * @param afterBrokers runs between both steps
     */
    public static Targets delete(
            AdminClient admin, String topic, String clusterName, Runnable afterBrokers) {
        Targets targets = Targets.ofBrokers(admin.cluster().masters(clusterName));
        targets.each(address -> admin.topics().delete(address, topic));
        targets.requireAll();
        afterBrokers.run();
        admin.topics().deleteRoute(clusterName, topic);
        return targets;
    }

    private static void run(Invocation call) {
        String topic = call.arguments().require("topic");
        String clusterName = call.arguments().require("clusterName");
        String deleted = "delete topic [" + topic + "] from cluster [" + clusterName + "] success.";
        Targets targets = delete(call.admin(), topic, clusterName, () -> call.line(deleted));
        targets.finish(
                call,
                json -> json.member("clusterName", clusterName).member("topic", topic),
                out -> out.println("delete topic [" + topic + "] from NameServer success."));
    }
}
