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
import io.apogeemq.store.light.LightQueueState;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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
            UnconsumedCount.of(
                            core,
                            present,
                            UnconsumedCount.queuesOf(present),
                            it -> endOfOlder(it, beforeMillis))
                    .requireNone(
                            "the shorter retention of topic '%s' would drop"
                                    .formatted(present.topicName()),
                            UnconsumedCount.BY_COMMAND_OR_CONSOLE);
        }
        if (LiteAttributes.isLite(present)) {
            requireChannelsKept(present, wanted);
        }
    }

    /** Lite groups can't read a topic of another type. */
    private void requireChannelsKept(TopicConfig present, TopicConfig wanted) {
        Optional<Duration> before = LiteAttributes.expiration(present);
        Optional<Long> idleSince =
                LiteAttributes.isLite(wanted)
                        ? LiteAttributes.expiration(wanted)
                                .filter(
                                        after ->
                                                before.map(it -> after.compareTo(it) < 0)
                                                        .orElse(true))
                                .map(this::ago)
                        : Optional.of(Long.MAX_VALUE);
        if (idleSince.isPresent()) {
            Map<String, Long> ends =
                    store
                            .lightQueues()
                            .idle(present.topicName(), idleSince.get(), Integer.MAX_VALUE)
                            .stream()
                            .collect(
                                    Collectors.toMap(
                                            LightQueueState::name, LightQueueState::maxOffset));
            var channels =
                    ends.keySet().stream().map(it -> UnconsumedCount.beginning(it, 0)).toList();
            UnconsumedCount.of(core, present, channels, it -> ends.getOrDefault(it.topic(), 0L))
                    .requireNone(
                            "the lite topics of '%s' would lose".formatted(present.topicName()),
                            UnconsumedCount.BY_COMMAND_OR_CONSOLE);
        }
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
            List<Place> queues = UnconsumedCount.queuesOf(config);
            if (core.topics().system().contains(topic)
                    || own.filter(it -> it.compareTo(ofLog) <= 0).isPresent()
                    || queues.stream().noneMatch(it -> hasOlder(it, beforeMillis))) {
                continue;
            }
            // The archive keeps the topic's own queues, but no light queues.
            boolean isArchived = hasArchive && own.isPresent();
            UnconsumedCount.of(
                            core,
                            config,
                            queues,
                            it ->
                                    isArchived && it.topic().equals(topic)
                                            ? 0
                                            : endOfOlder(it, beforeMillis))
                    .requireNone(
                            "in topic '%s' alone, the lower fileReservedTime would drop"
                                    .formatted(topic),
                            UnconsumedCount.BY_COMMAND);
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
