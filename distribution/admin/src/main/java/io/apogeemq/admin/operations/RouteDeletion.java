package io.apogeemq.admin.operations;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.ServerUnreachableException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Deletes the route of a topic that its brokers have deleted. */
public final class RouteDeletion {
    private RouteDeletion() {}

    /** One NameServer that answers is enough, because one that starts gets its routes from the brokers. */
    public static void delete(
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
