package io.apogeemq.broker.storage.unread;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Progress.Place;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.store.MessageStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides who waits for which messages, by queue offsets. Timers, open transactions and dead letters are not among them,
 * since their features carry them forward.
 *
 * <p>Threads: any that may wait for the disk.
 */
final class Waiters {

    /** In place of a group, for a topic that waits for its first. */
    static final String NOBODY = "";

    private final Core core;
    private final MessageStore store;
    private final Progress progress;
    private final ReleaseTable releases;
    private final Predicate<TopicConfig> isArchived;

    Waiters(Core core, ReleaseTable releases, Predicate<TopicConfig> isArchived) {
        this.core = core;
        this.store = core.host().store();
        this.progress = core.progress();
        this.releases = releases;
        this.isArchived = isArchived;
    }

    /** Visits, topic by topic, each place that has messages behind it. The offset is within its queue. */
    void forEach(BiConsumer<TopicConfig, Place> visitor) {
        Map<String, Set<String>> readers = readersByTopic();
        for (String name : store.queueCounts().keySet()) {
            TopicConfig topic = core.topics().configs().find(name).orElse(null);
            if (topic != null && mayHold(name)) {
                visit(
                        topic,
                        readers.getOrDefault(name, Set.of()),
                        it -> visitIfBehind(topic, it, visitor));
            }
        }
    }

    private void visitIfBehind(
            TopicConfig topic, Place place, BiConsumer<TopicConfig, Place> visitor) {
        long from = Math.max(place.offset(), store.logMinOffset(place.topic(), place.queueId()));
        if (from < store.maxOffset(place.topic(), place.queueId())) {
            visitor.accept(topic, new Place(place.group(), place.topic(), place.queueId(), from));
        }
    }

    /** One pass over the groups: asking for the readers of each topic would take one for each. */
    private Map<String, Set<String>> readersByTopic() {
        Map<String, Set<String>> readers = new HashMap<>();
        for (String group : progress.groups()) {
            addReader(readers, group, progress.topicsOf(group));
        }
        for (ConsumerGroup group : core.groups().consumers().all()) {
            addReader(readers, group.name(), group.subscriptions().keySet());
        }
        for (String group : core.groups().configs().names()) {
            addReader(readers, group, Set.of(GroupName.retryTopic(group)));
        }
        return readers;
    }

    private void addReader(Map<String, Set<String>> readers, String group, Set<String> topics) {
        if (waits(group)) {
            topics.forEach(it -> readers.computeIfAbsent(it, any -> new HashSet<>()).add(group));
        }
    }

    private void visit(TopicConfig topic, Set<String> readers, Consumer<Place> visitor) {
        String name = topic.topicName();
        boolean isRead = !readers.isEmpty();
        for (Iterator<Place> all = progress.placesBeside(name).iterator(); all.hasNext(); ) {
            Place place = all.next();
            // Messages that were set aside have a hold of their own.
            if (!place.topic().equals(name) && waits(place.group())) {
                isRead = true;
                visitor.accept(place);
            }
        }
        if (isArchived.test(topic)) {
            return; // the archive holds what it lacks
        }
        for (String group : readers) {
            List<Long> open = progress.firstOpen(group, topic);
            for (int id = 0; id < open.size(); id++) {
                visitor.accept(new Place(group, name, id, open.get(id)));
            }
        }
        ReleaseTable.Release released = releases.of(name);
        if (!isRead
                && !TopicName.isRetry(name)
                && !core.topics().system().contains(name)
                && !broadcasts(released.broadcaster())) {
            for (int id = 0; id < topic.maxQueueNums(); id++) {
                visitor.accept(new Place(NOBODY, name, id, released.end(id)));
            }
        }
    }

    private boolean mayHold(String topic) {
        return TopicName.isSendable(topic)
                && !TopicName.isDeadLetter(topic)
                && !core.topics().system().isOfTraces(topic);
    }

    /** Whether a group is one of an application, and relies on this broker for its progress. */
    boolean waits(String group) {
        return !GroupName.isSystem(group)
                && (core.groups().configs().findOrNull(group) != null
                        || GroupConfigs.isOfLightQueues(group))
                && !broadcasts(group);
    }

    /** Whether a group is one of an application, and its members keep their progress themselves. */
    boolean broadcasts(String group) {
        return !GroupName.isSystem(group) && core.groups().broadcasting().contains(group);
    }

    /** The entries after which the present messages of these topics wait for no first group. */
    List<StateEntry> releasing(Stream<String> topics) {
        return existing(topics).map(it -> releases.releasing(it.topicName(), ends(it))).toList();
    }

    /** The same for all their messages, as long as these groups broadcast. */
    List<StateEntry> broadcasting(Map<String, String> groupsByTopic) {
        return existing(groupsByTopic.keySet().stream())
                .map(TopicConfig::topicName)
                .map(it -> releases.broadcasting(it, groupsByTopic.get(it)))
                .toList();
    }

    private Stream<TopicConfig> existing(Stream<String> topics) {
        return topics.distinct().flatMap(it -> core.topics().configs().find(it).stream());
    }

    /** The next offset of each queue. */
    List<Long> ends(TopicConfig topic) {
        return IntStream.range(0, topic.maxQueueNums())
                .mapToObj(id -> store.maxOffset(topic.topicName(), id))
                .toList();
    }
}
