package io.apogeemq.namesrv.route;

import java.util.ArrayList;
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
    private static final int SHARDS = 4096; // a power of two

    static final TopicIndex EMPTY = new TopicIndex(Collections.nCopies(SHARDS, Map.of()), 0, 0);

    private final List<Map<String, TopicPlacement>> shards;
    private final int count;
    private final int placements; // topics, counted once per broker

    private TopicIndex(List<Map<String, TopicPlacement>> shards, int count, int placements) {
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
        return Optional.ofNullable(shards.get(shardOf(topic)).get(topic));
    }

    void forEach(Consumer<TopicPlacement> action) {
        for (Map<String, TopicPlacement> shard : shards) {
            shard.values().forEach(action);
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
        private final List<Map<String, TopicPlacement>> edited = new ArrayList<>(shards);
        private final boolean[] isOwn = new boolean[SHARDS];
        private int editedCount = count;
        private int editedPlacements = placements;
        private boolean isChanged;

        /** Whether a topic can be added to this many more brokers. */
        boolean hasRoom(String topic, int brokers, RegistryLimits limits) {
            return brokers <= limits.placements() - editedPlacements
                    && (editedCount < limits.topics() || find(topic).isPresent());
        }

        Optional<TopicPlacement> find(String topic) {
            return Optional.ofNullable(edited.get(shardOf(topic)).get(topic));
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

        /** The modified index, or the original one if nothing changed. */
        TopicIndex done() {
            return isChanged
                    ? new TopicIndex(List.copyOf(edited), editedCount, editedPlacements)
                    : TopicIndex.this;
        }

        private Map<String, TopicPlacement> ownShard(String topic) {
            int shard = shardOf(topic);
            if (!isOwn[shard]) {
                edited.set(shard, new HashMap<>(edited.get(shard)));
                isOwn[shard] = true;
            }
            isChanged = true;
            return edited.get(shard);
        }
    }
}
