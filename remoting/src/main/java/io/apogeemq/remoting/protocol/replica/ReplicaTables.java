package io.apogeemq.remoting.protocol.replica;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.offset.ConsumerOffsetTable;
import io.apogeemq.remoting.protocol.offset.DelayOffsetTable;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Body of the reply to COPY_TABLES (30006): the tables that have changed.
 *
 * @param logEnd the tables describe the log up to this physical offset: a replica applies them when
 *     it has the log up to there
 * @param logStart start of the master's log: a replica deletes what lies below
 * @param deletedTopics by name, the offset below which the records of the topic belong to no queue
 * @param nextOffsets next offsets of queues without messages, by topic and queue id; only in the
 *     first reply to a replica
 */
@Wire.InOrder
public record ReplicaTables(
        long logEnd,
        long logStart,
        Map<String, Long> deletedTopics,
        Map<String, SortedMap<Integer, Long>> nextOffsets,
        Optional<TopicConfigTable> topics,
        Optional<SubscriptionGroupTable> groups,
        Optional<ConsumerOffsetTable> consumerOffsets,
        Optional<DelayOffsetTable> delayOffsets,
        @Wire.Default Timers timers)
        implements BoundBody {

    /**
     * Timers below a physical offset that were due before a second are delivered. The copies of all others
     * lie from another physical offset on.
     */
    @Wire.Default
    @Wire.InOrder
    public record Timers(long recordsBelow, long second, long copiesFrom) implements BoundBody {
        public static final Timers NONE = new Timers(0, 0, 0);
    }

    public ReplicaTables {

        deletedTopics = Map.copyOf(deletedTopics);
        nextOffsets = Map.copyOf(nextOffsets);
    }
}
