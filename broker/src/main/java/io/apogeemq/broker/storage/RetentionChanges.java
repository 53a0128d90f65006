package io.apogeemq.broker.storage;

import io.apogeemq.broker.config.ArchiveKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.broker.topic.TopicCheck;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a retention that would drop unconsumed messages.
 *
 * <p>Threads: admin.
 */
final class RetentionChanges implements TopicCheck {
    private static final Logger log = LoggerFactory.getLogger(RetentionChanges.class);

    private final Core core;
    private final MessageStore store;

    RetentionChanges(Core core) {
        this.core = core;
        this.store = core.host().store();
    }

    @Override
    public void requirePossible(Optional<TopicConfig> present, TopicConfig wanted) {
        String topic = wanted.topicName();
        if (isSet(TopicConfig.ATTRIBUTE_RESERVE_TIME, present, wanted)) {
            log.warn("{} topic={}", Retention.RESERVE_TIME_WARNING, topic);
        }
    }

    private static boolean isSet(
            String attribute, Optional<TopicConfig> present, TopicConfig wanted) {
        String value = wanted.attributes().get(attribute);
        return value != null
                && present.filter(it -> value.equals(it.attributes().get(attribute))).isEmpty();
    }

    @Override
    public void requireHarmless(TopicConfig present, TopicConfig wanted) {
        Optional<Duration> before = Retention.of(present);
        Optional<Duration> after = Retention.of(wanted);
        Duration kept = after.orElse(ofBroker());
        // Without the attribute, messages of any age stay until their log file is deleted.
        boolean isShortened = before.map(it -> kept.compareTo(it) < 0).orElse(after.isPresent());
        if (isShortened) {
            long beforeMillis = ago(kept);
            new UnconsumedCount(core, present)
                    .requireNone(
                            "the shorter retention of topic '%s' would drop",
                            it -> endOfOlder(it, beforeMillis));
        }
        if (LiteAttributes.isLite(present) && !LiteAttributes.isLite(wanted)) {
            requireChannelsRead(present, Long.MAX_VALUE); // lite groups can't read another type
        } else if (LiteAttributes.isLite(present)) {
            Optional<Duration> old = LiteAttributes.expiration(present);
            LiteAttributes.expiration(wanted)
                    .filter(it -> old.isEmpty() || it.compareTo(old.get()) < 0)
                    .ifPresent(it -> requireChannelsRead(present, ago(it)));
        }
    }

    private void requireChannelsRead(TopicConfig topic, long idleSinceMillis) {
        Map<String, Long> ends = new HashMap<>();
        store.lightQueues()
                .idle(topic.topicName(), idleSinceMillis, Integer.MAX_VALUE)
                .forEach(it -> ends.put(it.name(), it.maxOffset()));
        var channels = ends.keySet().stream().map(it -> UnconsumedCount.beginning(it, 0)).toList();
        new UnconsumedCount(core, topic, channels)
                .requireNone(
                        "the lite topics of '%s' would lose",
                        it -> ends.getOrDefault(it.topic(), 0L));
    }

    /** Refuses a lower {@code fileReservedTime}, for the first topic that would lose a message. */
    void requireHarmless(Duration ofLog) {
        if (ofLog.compareTo(ofBroker()) >= 0) {
            return;
        }
        long beforeMillis = ago(ofLog);
        boolean hasArchive = !core.host().live().values().text(ArchiveKeys.LOCATION).isEmpty();
        for (TopicConfig config : core.topics().configs().table().topics().values()) {
            String topic = config.topicName();
            Optional<Duration> own = Retention.of(config);
            var count = new UnconsumedCount(core, config);
            if (core.topics().system().contains(topic)
                    || own.filter(it -> it.compareTo(ofLog) <= 0).isPresent()
                    || count.queues().stream().noneMatch(it -> hasOlder(it, beforeMillis))) {
                continue;
            }
            // The archive keeps the topic's own queues, but no light queues.
            boolean isArchived = hasArchive && own.isPresent();
            count.requireNone(
                    "in topic '%s' alone, the lower fileReservedTime would drop",
                    it ->
                            isArchived && it.topic().equals(topic)
                                    ? 0
                                    : endOfOlder(it, beforeMillis));
        }
    }

    /** One read, where a search would take many. */
    private boolean hasOlder(Place queue, long beforeMillis) {
        long first = store.minOffset(queue.topic(), queue.queueId());
        return first < store.maxOffset(queue.topic(), queue.queueId())
                && store.storeTimestamp(queue.topic(), queue.queueId(), first) < beforeMillis;
    }

    private long endOfOlder(Place place, long beforeMillis) {
        return store.offsetByTime(place.topic(), place.queueId(), beforeMillis, TimeBoundary.LOWER);
    }

    private long ago(Duration age) {
        return core.host().clock().millis() - age.toMillis();
    }

    private Duration ofBroker() {
        return RetentionKeys.read(core.host().live().values()).fileReservedTime();
    }
}
