package io.apogeemq.admin.operations.topic;

import io.apogeemq.admin.operations.Change;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.ServerUnreachableException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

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
        deleteRoute(admin, clusterName, topic, warnings);
    }

    /** One NameServer that answers is enough, because one that starts gets its routes from the brokers. */
    public static void deleteRoute(
            AdminClient admin, String clusterName, String topic, Consumer<String> warnings) {
        try {
            admin.topics().deleteRoute(clusterName, topic);
        } catch (ServerUnreachableException first) {
            List<Throwable> failures =
                    Stream.concat(Stream.of(first), Stream.of(first.getSuppressed())).toList();
            if (failures.size() >= admin.nameServers().addresses().size()
                    || !failures.stream().allMatch(ServerUnreachableException.class::isInstance)) {
                throw first;
            }
            for (Throwable failure : failures) {
                warnings.accept(
                        "NameServer %s does not answer; if it lists topic '%s' when it is back, delete that again"
                                .formatted(
                                        ((ServerUnreachableException) failure).address(), topic));
            }
        }
    }
}
