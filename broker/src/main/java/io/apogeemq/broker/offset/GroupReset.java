package io.apogeemq.broker.offset;

import io.apogeemq.broker.group.ConsumerGroup;
import io.apogeemq.broker.group.ConsumerGroups;
import io.apogeemq.broker.state.StateEntry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A move of one group to new offsets in queues of one topic, which can be part of a larger change.
 * The caller appends {@link #entries} with its own in one {@code journal.change}, and then calls
 * {@link #redirectConsumers}. If the broker dies in between, consumers follow at their next pull.
 *
 * <p>Threads: immutable; not for io threads.
 */
public final class GroupReset {
    private final ConsumerOffsets offsets;
    private final ConsumerGroups consumers;
    private final OffsetRow row;

    GroupReset(
            ConsumerOffsets offsets,
            ConsumerGroups consumers,
            String group,
            String topic,
            Map<Integer, Long> targets) {
        this.offsets = offsets;
        this.consumers = consumers;
        this.row =
                new OffsetRow(
                        topic,
                        group,
                        new TreeMap<>(targets)
                                .entrySet().stream()
                                        .map(
                                                it ->
                                                        new OffsetRow.Cell(
                                                                it.getKey(), it.getValue(), true))
                                        .toList());
    }

    /** What the journal must record; nothing if no queue moves. */
    public List<StateEntry> entries() {
        return row.cells().isEmpty() ? List.of() : List.of(row.toEntry());
    }

    /**
     * Makes connected consumers follow at once. Call after the entries are applied.
     *
     * @param wakePulls ends the waiting pulls of a group in a topic
     */
    public void redirectConsumers(BiConsumer<String, String> wakePulls) {
        ConsumerGroup group = consumers.find(row.group());
        if (group.isBroadcasting()) {
            for (OffsetRow.Cell cell : row.cells()) {
                offsets.reset(
                        row.group(), row.topic(), cell.queueId(), cell.offset(), group.members());
            }
        }
        wakePulls.accept(row.group(), row.topic());
    }
}
