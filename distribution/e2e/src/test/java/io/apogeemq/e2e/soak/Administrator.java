package io.apogeemq.e2e.soak;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;

/**
 * Creates and deletes topics and groups on the masters of these broker names, and tries again while servers are away.
 *
 * <p>Threads: safe for any thread; each call has a client of its own.
 */
record Administrator(String nameServers, List<String> brokers) {

    /** Creates a topic and waits until it is known on every broker. */
    void createTopic(String topic, int queuesPerBroker) {
        TopicConfig config =
                TopicConfig.of(topic, queuesPerBroker, queuesPerBroker, QueuePermission.READ_WRITE);
        onEachBroker((admin, broker) -> admin.topics().update(broker, config));
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            Deadline.await(
                    () -> isOnEachBroker(admin, topic),
                    () -> "topic " + topic + " has no route to every broker");
        }
    }

    private boolean isOnEachBroker(AdminClient admin, String topic) {
        try {
            return admin.topics().route(topic).brokerDatas().size() == brokers.size();
        } catch (ClientException e) {
            return false;
        }
    }

    void deleteTopic(String topic) {
        onEachBroker((admin, broker) -> admin.topics().delete(broker, topic));
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            succeed(() -> admin.topics().deleteRoute("", topic));
        }
    }

    void deleteGroup(String group) {
        onEachBroker((admin, broker) -> admin.groups().delete(broker, group, true));
        deleteTopic(GroupName.retryTopic(group));
    }

    private void onEachBroker(BiConsumer<AdminClient, String> call) {
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            for (String broker : brokers) {
                succeed(() -> call.accept(admin, admin.cluster().master(broker).address()));
            }
        }
    }

    /** Repeats a call until it succeeds. */
    static void succeed(Runnable call) {
        AtomicReference<ClientException> failure = new AtomicReference<>();
        Deadline.await(
                () -> {
                    try {
                        call.run();
                        return true;
                    } catch (ClientException e) {
                        failure.set(e);
                        return false;
                    }
                },
                () -> failure.get().toString());
    }
}
