package io.apogeemq.admin.operations.topic;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.admin.operations.RouteDeletion;
import io.apogeemq.client.admin.AdminClient;
import java.util.function.Consumer;

/** Deletes a topic on the masters of a cluster and on all NameServers. */
public final class TopicDeletion {
    private TopicDeletion() {}

    /**
     * Deletes the topic, and its route only if every master has followed.
     *
     * @param afterBrokers runs between both steps
     */
    public static void delete(
            AdminClient admin,
            Change change,
            String topic,
            String clusterName,
            Runnable afterBrokers,
            Consumer<String> warnings) {
        change.each(address -> admin.topics().delete(address, topic));
        change.requireAll();
        afterBrokers.run();
        RouteDeletion.delete(admin, clusterName, topic, warnings);
    }
}
