package io.apogeemq.broker.offset;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.topic.TopicDependent;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.MessageReads;
import java.util.ArrayList;
import java.util.List;

/**
 * What a change of a topic means for offsets.  New queues get one for each group of the topic while
 * they are empty: without it a stopped group would count as new there, and could start at the end.
 */
public final class TopicOffsets implements TopicDependent {
    private final ConsumerOffsets offsets;
    private final MessageReads store;

    public TopicOffsets(ConsumerOffsets offsets, MessageReads store) {
        this.offsets = offsets;
        this.store = store;
    }

    @Override
    public List<StateEntry> entriesFor(TopicConfig topic) {
        return offsets.groupsOf(topic.topicName()).stream()
                .map(group -> startsInEmptyQueues(group, topic))
                .filter(row -> !row.cells().isEmpty())
                .map(OffsetRow::toEntry)
                .toList();
    }

    private OffsetRow startsInEmptyQueues(String group, TopicConfig topic) {
        String name = topic.topicName();
        int queues = topic.maxQueueNums();
        List<OffsetRow.Cell> cells = new ArrayList<>();
        for (int queueId = 0; queueId < queues; queueId++) {
            long begin = store.minOffset(name, queueId);
            if (begin == store.maxOffset(name, queueId)
                    && offsets.committed(group, name, queueId) == ConsumerOffsets.NO_OFFSET) {
                cells.add(new OffsetRow.Cell(queueId, begin, false));
            }
        }
        return new OffsetRow(name, group, cells);
    }
}
