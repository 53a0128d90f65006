package io.apogeemq.broker.offset;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.store.MessageStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A group whose progress is its committed offsets. */
public class OffsetReader implements Reader {
    protected final String group;
    protected final String topic;
    private final ConsumerOffsets offsets;
    private final MessageStore store;

    protected OffsetReader(
            ConsumerOffsets offsets, MessageStore store, String group, String topic) {
        this.offsets = offsets;
        this.store = store;
        this.group = group;
        this.topic = topic;
    }

    @Override
    public QueueStanding standing(int queueId) {
        return QueueStanding.of(offsets.committed(group, topic, queueId), store, topic, queueId);
    }

    @Override
    public long ageMillis(int queueId, long offset) {
        return store.ageMillis(topic, queueId, offset);
    }

    @Override
    public long resets(int queueId) {
        return offsets.resets(group, topic, queueId);
    }

    @Override
    public boolean isPopping() {
        return false;
    }

    @Override
    public List<StateEntry> moveTo(Map<Integer, Long> targets) {
        List<OffsetRow.Cell> cells = new ArrayList<>();
        new TreeMap<>(targets).forEach((id, to) -> cells.add(new OffsetRow.Cell(id, to, true)));
        return cells.isEmpty() ? List.of() : List.of(new OffsetRow(topic, group, cells).toEntry());
    }
}
