package io.apogeemq.broker.offset;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.topic.TopicChangeListener;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.store.MessageStore;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Gives the groups of a topic an offset in its new queues while those are empty. Without one a stopped
 * group would count as new there, and could start at the end.
 *
 * <p>Threads: the one that changed the topic; must be told before the name servers are.
 */
public final class AddedQueues implements TopicChangeListener {
    private final ConsumerOffsets offsets;
    private final OffsetFile file;
    private final MessageStore store;
    private final BooleanSupplier isSlave;

    /** @param isSlave a slave copies these offsets, and its queues may be empty because it lags */
    public AddedQueues(
            ConsumerOffsets offsets, OffsetFile file, MessageStore store, BooleanSupplier isSlave) {
        this.offsets = requireNonNull(offsets, "offsets");
        this.file = requireNonNull(file, "file");
        this.store = requireNonNull(store, "store");
        this.isSlave = requireNonNull(isSlave, "isSlave");
    }

    @Override
    public void onChanged(List<TopicConfig> topics) {
        boolean isChanged = false;
        for (TopicConfig topic : topics) {
            for (String group : offsets.groupsOf(topic.topicName())) {
                isChanged |= !isSlave.getAsBoolean() && startInEmptyQueues(group, topic);
            }
        }
        if (isChanged) {
            file.writeIfChanged();
        }
    }

    @Override
    public void onDeleted(String topic) {}

    private boolean startInEmptyQueues(String group, TopicConfig topic) {
        String name = topic.topicName();
        int queues = Math.max(topic.readQueueNums(), topic.writeQueueNums());
        boolean isChanged = false;
        for (int queueId = 0; queueId < queues; queueId++) {
            long begin = store.minOffset(name, queueId);
            if (begin == store.maxOffset(name, queueId)
                    && offsets.committed(group, name, queueId) == ConsumerOffsets.NO_OFFSET) {
                isChanged |= offsets.commit(group, name, queueId, begin) == CommitResult.STORED;
            }
        }
        return isChanged;
    }
}
