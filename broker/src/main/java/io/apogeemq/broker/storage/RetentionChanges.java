package io.apogeemq.broker.storage;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.topic.TopicCheck;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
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
    private static final int NAMES_SHOWN = 5;

    private final Core core;
    private final MessageReads store;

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
            requireConsumed(present, core.host().clock().millis() - kept.toMillis());
        }
    }

    private void requireConsumed(TopicConfig config, long beforeMillis) {
        String topic = config.topicName();
        SortedMap<String, Long> byGroup = new TreeMap<>();
        Map<Integer, Long> byQueue = new HashMap<>();
        core.progress()
                .placesIn(config)
                .forEach(
                        place -> {
                            long lost = expiring(place, beforeMillis);
                            if (lost > 0) {
                                byGroup.merge(place.group(), lost, Long::sum);
                            }
                            if (place.topic().equals(topic)) {
                                byQueue.merge(place.queueId(), lost, Math::max);
                            }
                        });
        long inQueues = 0;
        for (int id = 0; id < Math.max(config.readQueueNums(), config.writeQueueNums()); id++) {
            var ofNobody = new Progress.Place("", topic, id, 0);
            inQueues += byQueue.computeIfAbsent(id, any -> expiring(ofNobody, beforeMillis));
        }
        // Other queues lead to the same messages, so the numbers must not be added.
        long unconsumed = byGroup.values().stream().reduce(inQueues, Math::max);
        if (unconsumed > 0) {
            throw RequestRefused.invalid(
                    "the shorter retention of topic '%s' would drop %d unconsumed messages (%s); nothing was changed. To go on, use mqadmin updateTopic --dropUnconsumed, or dropUnconsumed=true in the console"
                            .formatted(topic, unconsumed, whose(byGroup)));
        }
    }

    private long expiring(Progress.Place place, long beforeMillis) {
        long begin = Math.max(place.offset(), store.minOffset(place.topic(), place.queueId()));
        long end =
                store.offsetByTime(
                        place.topic(), place.queueId(), beforeMillis, TimeBoundary.LOWER);
        return Math.max(0, end - begin);
    }

    private static String whose(SortedMap<String, Long> byGroup) {
        if (byGroup.isEmpty()) {
            return "no group reads it";
        }
        String shown =
                byGroup.entrySet().stream()
                        .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                        .limit(NAMES_SHOWN)
                        .map(it -> it.getValue() + " of group '" + it.getKey() + "'")
                        .collect(Collectors.joining(", "));
        return byGroup.size() > NAMES_SHOWN ? shown + ", and more groups" : shown;
    }

    private Duration ofBroker() {
        return RetentionKeys.read(core.host().live().values()).fileReservedTime();
    }
}
