package io.apogeemq.broker.lite;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.group.GroupConfigs;
import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.OffsetRow;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.topic.LightTopics;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The progress of groups in light queues: the cursors of lite groups, and the offsets of all others. */
final class LightProgress implements Progress.Keeper {
    private final MessageStore store;
    private final LightTopics topics;
    private final GroupConfigs settings;
    private final ConsumerOffsets offsets;
    private final Optional<LiteGroups> groups;

    /** @param groups of a master */
    LightProgress(Core core, Optional<LiteGroups> groups) {
        this.store = core.host().store();
        this.topics = core.topics().light();
        this.settings = core.groups().configs();
        this.offsets = core.offsets().committed();
        this.groups = groups;
    }

    @Override
    public Optional<Reader> readerOf(String group, String topic) {
        return cursorOf(group, topic).map(Reader.class::cast);
    }

    private Optional<CursorReader> cursorOf(String group, String topic) {
        String channel = LightQueueName.channelIn(topic);
        String parent = channel.isEmpty() ? topic : LightQueueName.parentIn(topic);
        return topics.find(parent)
                .filter(
                        it ->
                                LiteAttributes.isLite(it)
                                        && settings.liteParentOf(group).equals(parent))
                .map(it -> new CursorReader(store, groups, group, it, channel));
    }

    @Override
    public Stream<String> groups() {
        return groups.stream().flatMap(it -> it.all().stream()).map(LiteGroup::group);
    }

    @Override
    public Stream<String> topicsOf(String group) {
        return reading(group).map(LiteGroup::topic).stream();
    }

    /** Empty until the group has subscribed or popped. */
    Optional<LiteGroup> reading(String group) {
        return groups.map(it -> it.findOrNull(group, settings.liteParentOf(group)));
    }

    /** Also those that have never read here: a new broker of the topic must know them before it gets a message. */
    @Override
    public Stream<String> readersOf(String topic) {
        return isLite(topic)
                ? settings.names().stream()
                        .filter(it -> settings.liteParentOf(it).equals(topic))
                        .sorted()
                : Stream.empty();
    }

    private boolean isLite(String topic) {
        return topics.find(topic).filter(LiteAttributes::isLite).isPresent();
    }

    @Override
    public Stream<Progress.Place> placesIn(String topic) {
        return store.lightQueues().count(topic) == 0
                ? Stream.empty()
                : Stream.concat(
                        readersOf(topic).flatMap(group -> cursors(group, topic)),
                        offsets.groups().stream().flatMap(group -> offsets(group, topic)));
    }

    /** In every channel: the subscriptions of a client that is offline are not known. */
    private Stream<Progress.Place> cursors(String group, String topic) {
        return LiteGroup.channels(store, topic)
                .flatMap(it -> cursorOf(group, LightQueueName.ofChannel(topic, it)).stream())
                .map(CursorReader::place);
    }

    private Stream<Progress.Place> offsets(String group, String topic) {
        return topics.queuesOf(topic, offsets.topicsOf(group).stream())
                .filter(queue -> readerOf(group, queue).isEmpty())
                .map(
                        queue ->
                                new Progress.Place(
                                        group, queue, 0, offsets.committed(group, queue, 0)));
    }

    /** Removes the offsets in the light queues of a topic. */
    List<StateEntry> removals(String topic) {
        return topics.queuesOf(topic, offsets.topics())
                .sorted()
                .map(OffsetRow::removalOfTopic)
                .toList();
    }

    /** What groups have yet to consume behind their offsets in light queues. There may be a group for each device, so those count as one. */
    Stream<Work> unconsumed() {
        SortedMap<String, SortedMap<String, Long>> byGroup = new TreeMap<>();
        for (String group : offsets.groups()) {
            String name = LightQueueName.isLight(group) ? LightQueueName.PREFIX : group;
            for (String queue : offsets.topicsOf(group)) {
                if (topics.isLight(queue) && readerOf(group, queue).isEmpty()) {
                    long from =
                            Math.max(store.minOffset(queue, 0), offsets.committed(group, queue, 0));
                    byGroup.computeIfAbsent(name, any -> new TreeMap<>())
                            .merge(
                                    topics.parentOf(queue),
                                    Math.max(0, store.maxOffset(queue, 0) - from),
                                    Long::sum);
                }
            }
        }
        List<Work> work = new ArrayList<>();
        byGroup.forEach(
                (group, counts) ->
                        counts.forEach(
                                (topic, count) ->
                                        work.add(
                                                Work.unconsumed(
                                                        group,
                                                        topic,
                                                        count,
                                                        "has "
                                                                + count
                                                                + " messages to consume in light queues"))));
        return work.stream();
    }
}
