package io.apogeemq.broker.storage;

import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.broker.topic.TopicCheck;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.read.TimeBoundary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses a retention that this broker can't keep, and one that would drop unconsumed messages.
 *
 * <p>Threads: admin.
 */
final class RetentionChanges implements TopicCheck {
    private static final Logger log = LoggerFactory.getLogger(RetentionChanges.class);
    private static final int NAMES_SHOWN = 5;

    private final Core core;
    private final MessageReads store;
    private final BooleanSupplier hasArchive;

    RetentionChanges(Core core, BooleanSupplier hasArchive) {
        this.core = core;
        this.store = core.host().store();
        this.hasArchive = hasArchive;
    }

    @Override
    public void requirePossible(Optional<TopicConfig> present, TopicConfig wanted) {
        String topic = wanted.topicName();
        if (isSet(TopicConfig.ATTRIBUTE_RESERVE_TIME, present, wanted)) {
            log.warn("{} topic={}", Retention.RESERVE_TIME_WARNING, topic);
        }
        if (!isSet(Retention.ATTRIBUTE, present, wanted)) {
            return;
        }

        if (Retention.isLongerThan(wanted, ofBroker()) && !hasArchive.getAsBoolean()) {
            throw RequestRefused.invalid(
                    "topic attribute 'retention' is '%s', but this broker keeps its log for %d hours and has no archive: set archiveLocation, or raise fileReservedTime"
                            .formatted(
                                    wanted.attributes().get(Retention.ATTRIBUTE),
                                    ofBroker().toHours()));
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
        SortedSet<String> groups = core.readersOf(topic);
        SortedMap<String, Long> byGroup = new TreeMap<>();
        long unconsumed = 0;
        for (int id = Math.max(config.readQueueNums(), config.writeQueueNums()) - 1;
                id >= 0;
                id--) {
            long begin = store.minOffset(topic, id);
            long end = store.offsetByTime(topic, id, beforeMillis, TimeBoundary.LOWER);
            long most = groups.isEmpty() ? Math.max(0, end - begin) : 0;
            for (String group : groups) {
                long committed = core.offsets().committed().committed(group, topic, id);
                long lost = end - Math.max(begin, committed);
                if (lost > 0) {
                    byGroup.merge(group, lost, Long::sum);
                    most = Math.max(most, lost);
                }
            }
            unconsumed += most;
        }
        // A message is in its topic and in light queues, so the two numbers must not be added.
        unconsumed = Math.max(unconsumed, inLightQueues(topic, beforeMillis, byGroup));
        if (unconsumed > 0) {
            throw RequestRefused.invalid(
                    "the shorter retention of topic '%s' would drop %d unconsumed messages (%s); nothing was changed. To go on, use mqadmin updateTopic --dropUnconsumed, or dropUnconsumed=true in the console"
                            .formatted(topic, unconsumed, whose(byGroup)));
        }
    }

    /** Adds what groups would lose in the light queues of a topic, and returns the most that one loses. */
    private long inLightQueues(String topic, long beforeMillis, SortedMap<String, Long> byGroup) {
        if (core.host().store().lightQueues().count(topic) == 0) {
            return 0;
        }
        ConsumerOffsets offsets = core.offsets().committed();
        LightTopics light = core.topics().light();
        long most = 0;
        for (String group : offsets.groups()) {
            long lost = 0;
            for (String queue : offsets.topicsOf(group)) {
                if (!queue.equals(topic) && light.parentOf(queue).equals(topic)) {
                    long begin =
                            Math.max(store.minOffset(queue, 0), offsets.committed(group, queue, 0));
                    long end = store.offsetByTime(queue, 0, beforeMillis, TimeBoundary.LOWER);
                    lost += Math.max(0, end - begin);
                }
            }
            if (lost > 0) {
                byGroup.merge(group, lost, Math::max);
                most = Math.max(most, lost);
            }
        }
        return most;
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

    /** Names the topics that lose messages early, since fileReservedTime was lowered or the archive taken away. */
    String unkept(Map<String, Duration> retentions) {
        List<String> topics =
                hasArchive.getAsBoolean()
                        ? List.of()
                        : retentions.entrySet().stream()
                                .filter(it -> it.getValue().compareTo(ofBroker()) > 0)
                                .map(Map.Entry::getKey)
                                .sorted()
                                .limit(NAMES_SHOWN)
                                .toList();
        return topics.isEmpty()
                ? ""
                : "the retention of the topics "
                        + topics
                        + " is longer than fileReservedTime, and there is no archive: set"
                        + " archiveLocation, raise fileReservedTime, or shorten their retention";
    }

    private Duration ofBroker() {
        return RetentionKeys.read(core.host().live().values()).fileReservedTime();
    }
}
