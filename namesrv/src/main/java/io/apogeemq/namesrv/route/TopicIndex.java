package io.apogeemq.namesrv.route;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * All topics by name, in shards. A modified index shares all unchanged shards, so adding a topic to
 * a hundred thousand takes microseconds.
 *
 * <p>Threads: immutable; an {@link Edit} is confined to the thread that makes it.
 */
final class TopicIndex {
    private static final int PER_ROW = 64;
    private static final int SHARDS = PER_ROW * PER_ROW; // a power of two

    static final TopicIndex EMPTY =
            new TopicIndex(
                    Collections.nCopies(PER_ROW, Collections.nCopies(PER_ROW, Map.of())), 0, 0);

    private final List<List<Map<String, TopicPlacement>>>
            shards; // in rows, of which an edit copies few
    private final int count;
    private final int placements; // topics, counted once per broker

    private TopicIndex(List<List<Map<String, TopicPlacement>>> shards, int count, int placements) {
        this.shards = shards;
        this.count = count;
        this.placements = placements;
    }

    int count() {
        return count;
    }

    int placements() {
        return placements;
    }

    Optional<TopicPlacement> find(String topic) {
        return findIn(shards, topic);
    }

    private static Optional<TopicPlacement> findIn(
            List<List<Map<String, TopicPlacement>>> shards, String topic) {
        int shard = shardOf(topic);
        return Optional.ofNullable(shards.get(shard / PER_ROW).get(shard % PER_ROW).get(topic));
    }

    void forEach(Consumer<TopicPlacement> action) {
        for (List<Map<String, TopicPlacement>> row : shards) {
            row.forEach(shard -> shard.values().forEach(action));
        }
    }

    Edit edit() {
        return new Edit();
    }

    private static int shardOf(String topic) {
        int hash = topic.hashCode();
        return (hash ^ hash >>> 16) & SHARDS - 1;
    }

    /** Collects changes; the original index is not modified. */
    final class Edit {
        private final List<List<Map<String, TopicPlacement>>> edited = new ArrayList<>(shards);
        private final BitSet ownRows = new BitSet();
        private final BitSet ownShards = new BitSet();
        private int editedCount = count;
        private int editedPlacements = placements;
        private boolean isChanged;

        /** Whether a topic can be added to this many more brokers. */
        boolean hasRoom(String topic, int brokers, RegistryLimits limits) {
            return brokers <= limits.placements() - editedPlacements
                    && (editedCount < limits.topics() || find(topic).isPresent());
        }

        Optional<TopicPlacement> find(String topic) {
            return findIn(edited, topic);
        }

        void put(TopicPlacement topic) {
            editedCount++;
            editedPlacements += topic.brokerCount();
            forget(ownShard(topic.topic()).put(topic.topic(), topic));
        }

        void remove(String topic) {
            forget(ownShard(topic).remove(topic));
        }

        private void forget(TopicPlacement former) {
            if (former != null) {
                editedCount--;
                editedPlacements -= former.brokerCount();
            }
        }

        /** The modified index, or the original one if nothing changed. It ends the edit. */
        TopicIndex done() {
            return isChanged
                    ? new TopicIndex(List.copyOf(edited), editedCount, editedPlacements)
                    : TopicIndex.this;
        }

        private Map<String, TopicPlacement> ownShard(String topic) {
            int shard = shardOf(topic);
            int row = shard / PER_ROW;
            int column = shard % PER_ROW;
            if (!ownRows.get(row)) {
                edited.set(row, new ArrayList<>(edited.get(row)));
                ownRows.set(row);
            }
            if (!ownShards.get(shard)) {
                edited.get(row).set(column, new HashMap<>(edited.get(row).get(column)));
                ownShards.set(shard);
            }
            isChanged = true;
            return edited.get(row).get(column);
        }
    }
}
