package io.apogeemq.broker.lite;

import io.apogeemq.broker.offset.ConsumerOffsets;
import io.apogeemq.broker.offset.Progress;
import io.apogeemq.broker.offset.QueueStanding;
import io.apogeemq.broker.offset.Reader;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * A lite group in one channel, or in the sum of all.
 *
 * @param groups of a master
 * @param channel empty for the sum
 */
record CursorReader(
        MessageStore store,
        Optional<LiteGroups> groups,
        String group,
        TopicConfig parent,
        String channel)
        implements Reader {

    @Override
    public boolean isSummed() {
        return channel.isEmpty();
    }

    @Override
    public boolean isPopping() {
        return true;
    }

    @Override
    public QueueStanding standing(int queueId) {
        if (!isSummed()) {
            return QueueStanding.of(place().offset(), store, queue(), queueId);
        }
        return queueId > 0
                ? unread(0)
                : sums().map(LiteGroup.Sums::standing).orElseGet(() -> unread(storedInParent()));
    }

    private static QueueStanding unread(long messages) {
        return new QueueStanding(ConsumerOffsets.NO_OFFSET, 0, messages, Optional.empty());
    }

    private long storedInParent() {
        String topic = parent.topicName();
        return IntStream.range(0, parent.readQueueNums())
                .mapToLong(id -> store.maxOffset(topic, id) - store.minOffset(topic, id))
                .sum();
    }

    Progress.Place place() {
        long offset =
                reading().map(it -> it.cursorOrNull(channel)).map(Cursor::committed).orElse(0L);
        return new Progress.Place(group, queue(), 0, offset);
    }

    @Override
    public long ageMillis(int queueId, long offset) {
        if (!isSummed()) {
            return store.ageMillis(queue(), queueId, offset);
        }
        return sums().stream()
                .flatMap(it -> it.oldest().entrySet().stream())
                .mapToLong(it -> store.ageMillis(it.getKey(), 0, it.getValue()))
                .reduce(0, Math::max);
    }

    @Override
    public long resets(int queueId) {
        return queueId > 0 ? 0 : sums().map(LiteGroup.Sums::epoch).orElse(0L);
    }

    @Override
    public void requireMovable() {
        if (isSummed()) {
            throw RequestRefused.invalid(
                    "group '%s' reads the lite topics of '%s', and has no offsets in its queues: to move it in a lite topic, use skipMessage --liteTopic, or subscribe with an offset option"
                            .formatted(group, parent.topicName()));
        }
    }

    /** The sum has no offsets, so a plan that gives one to each group of the topic changes nothing. */
    @Override
    public List<StateEntry> moveTo(Map<Integer, Long> targets) {
        if (!isSummed()) {
            groups.orElseThrow().move(group, parent.topicName(), channel, targets.get(0));
        }
        return List.of();
    }

    private String queue() {
        return LightQueueName.ofChannel(parent.topicName(), channel);
    }

    private Optional<LiteGroup> reading() {
        return groups.map(it -> it.findOrNull(group, parent.topicName()));
    }

    private Optional<LiteGroup.Sums> sums() {
        return reading().map(LiteGroup::sums);
    }
}
