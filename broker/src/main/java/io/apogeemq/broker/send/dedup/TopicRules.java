package io.apogeemq.broker.send.dedup;

import io.apogeemq.common.topic.Deduplication;
import io.apogeemq.common.topic.TopicConfig;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rules of the topics that de-duplicate, each parsed once for a version of its topic.
 *
 * <p>Threads: safe for any thread.
 */
final class TopicRules {
    private final long seed;
    private final Map<String, TopicRule> byTopic = new ConcurrentHashMap<>();
    private final AtomicLong longestWindowMillis = new AtomicLong();

    TopicRules(long seed) {
        this.seed = seed;
    }

    /** Null if the topic stores every send. Hot: no allocation. */
    @SuppressWarnings("ReferenceEquality") // a change replaces the object
    TopicRule of(TopicConfig topic) {
        if (topic.attributes().isEmpty() || !topic.attributes().containsKey(Deduplication.WINDOW)) {
            return null;
        }
        TopicRule known = byTopic.get(topic.topicName());
        return known != null && known.config() == topic ? known : parse(topic);
    }

    private TopicRule parse(TopicConfig topic) {
        Optional<Deduplication> wanted = Deduplication.of(topic);
        if (wanted.isEmpty()) {
            return null;
        }
        TopicRule rule =
                new TopicRule(
                        topic,
                        wanted.get().window().toMillis(),
                        wanted.get().by() == Deduplication.By.KEY,
                        Fingerprint.of(seed, topic.topicName()),
                        "");
        longestWindowMillis.accumulateAndGet(rule.windowMillis(), Math::max);
        byTopic.put(topic.topicName(), rule);
        return rule;
    }

    /** The longest window that any rule has had. */
    long longestWindowMillis() {
        return longestWindowMillis.get();
    }

    void forget(String topic) {
        byTopic.remove(topic);
    }
}
