package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.connection.TopicRoute;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import java.util.Map;
import java.util.Optional;

/** Warns once of a send that a broker takes, though it is probably a slip. */
final class TopicAdvice {
    private record Need(String property, String lack) {}

    private static final Map<String, Need> BY_TYPE =
            Map.of(
                    "FIFO",
                            new Need(
                                    PropertyKeys.SHARDING_KEY,
                                    "without --messageGroup have no order"),
                    "DELAY",
                            new Need(PropertyKeys.TIMER_DELAY_MS, "without --delay arrive at once"),
                    "PRIORITY",
                            new Need(PropertyKeys.PRIORITY, "without --priority get any priority"),
                    "LITE",
                            new Need(
                                    PropertyKeys.LITE_TOPIC,
                                    "without --liteTopic reach no lite topic"),
                    "TRANSACTION",
                            new Need(
                                    PropertyKeys.TRANSACTION_PREPARED,
                                    "from here have no transaction, and arrive at once"));

    private final Invocation call;
    private final String type;
    private Need need; // null: none, or it was told

    /** Fails if nothing can be sent to the topic, so that nobody types in vain. */
    TopicAdvice(Invocation call, String topic) {
        this.call = call;
        Optional<TopicRouteData> route = call.admin().topics().findRoute(topic);
        if (route.isEmpty()) {
            if (call.admin().topics().findRoute(TopicName.AUTO_CREATE_TEMPLATE).isEmpty()) {
                throw new CommandFailed(
                        "no running broker has topic '%s'; create it with 'mqadmin updateTopic'"
                                .formatted(topic));
            }
            call.warn("Topic '" + topic + "' is new. Its first message creates it.");
        } else if (route.get().queueDatas().stream()
                .noneMatch(it -> QueuePermission.isWritable(it.perm()))) {
            throw new CommandFailed(
                    "topic '%s' takes no messages: %s"
                            .formatted(topic, TopicRoute.of(topic, route.get()).whyNotWritable()));
        }
        this.type =
                route.stream()
                        .flatMap(it -> it.brokerDatas().stream())
                        .flatMap(it -> it.masterAddress().stream())
                        .findFirst()
                        .flatMap(it -> Asked.of(it, () -> typeAt(call.admin(), it, topic)).answer())
                        .orElse("");
        this.need = BY_TYPE.get(type);
    }

    private static String typeAt(AdminClient admin, String address, String topic) {
        return admin.cluster()
                .contents(address)
                .topic(topic)
                .map(it -> it.type().name())
                .orElse("");
    }

    void check(Message message) {
        if (need != null && !message.properties().has(need.property)) {
            call.warn(
                    "warning: the topic has message.type=" + type + ", but messages " + need.lack);
            need = null;
        }
    }
}
