package io.apogeemq.broker.topic;

import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.LightQueueStore;
import io.apogeemq.store.light.LightQueueState;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows light queues to consumers as topics with one queue. They have no settings and no route. Rights,
 * pauses and counters are those of the parent topic.
 *
 * <p>A consumer may wait for a light queue that has no message yet, and so no parent. Whoever reads must
 * therefore check the rights again when it has found messages.
 *
 * <p>Threads: safe for any thread.
 */
public final class LightTopics {

    private final TopicConfigs topics;
    private final LightQueueStore queues;

    LightTopics(TopicConfigs topics, LightQueueStore queues) {
        this.topics = topics;
        this.queues = queues;
    }

    /** False for an ordinary topic, even if its name has the prefix. Hot. */
    public boolean isLight(String name) {
        return LightQueueName.isLight(name) && !parentOf(name).equals(name);
    }

    /** The topic that counts for a name: itself unless it is light; empty if that has no parent yet. */
    public String parentOf(String name) {
        if (!LightQueueName.isLight(name)) {
            return name;
        }
        return queues.find(name)
                .map(LightQueueState::parent)
                .orElseGet(
                        () -> topics.find(name).isPresent() ? name : LightQueueName.parentIn(name));
    }

    /** Those of some names that are light queues of a topic. */
    public Stream<String> queuesOf(String topic, Stream<String> names) {
        return names.filter(it -> !it.equals(topic) && parentOf(it).equals(topic));
    }

    /** The settings of a topic, or those that a light queue seems to have. Hot. */
    public Optional<TopicConfig> find(String name) {
        String parent = parentOf(name);
        if (parent.equals(name)) {
            return topics.find(name);
        }
        if (LightQueueName.problem(name).isPresent()) {
            return Optional.empty();
        }
        return parent.isEmpty()
                ? Optional.of(TopicConfig.of(name, 1, 1, QueuePermission.READ_WRITE))
                : topics.find(parent).map(it -> TopicConfig.of(name, 1, 1, it.perm()));
    }

    /** Like {@link #find}, but empty for a light queue that has had no message. */
    public Optional<TopicConfig> findStored(String name) {
        return find(name).filter(it -> !isLight(name) || queues.find(name).isPresent());
    }
}
