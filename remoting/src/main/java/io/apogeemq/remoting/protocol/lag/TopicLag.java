package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;
import java.util.Optional;

/**
 * The lag of a group in one topic on one broker. Waiting retries count in the group's retry topic; those of a group that pops count where they were popped.
 * Immutable.
 *
 * @param queues the readable ones
 * @param isPaused whether an administrator has stopped the group's reads of this topic
 * @param isBroadcasting whether the members keep their own offsets: then the counts refer to the
 *     last reset or the start of the queue, and the times are unknown
 * @param isFiltered whether the members have a filter: then the counts leave out what it does not
 *     want, as far as the broker knows
 * @param isPopping whether the group pops the topic: then {@code inFlight} counts the messages that consumers have
 *     leased, and {@code waitingRetries} those whose invisible time they have changed
 * @param throughput empty if the broker does not measure it
 * @param hasPriorities whether its queues are levels of priority: see {@link LevelLag}
 */
@Wire.InOrder
public record TopicLag(
        String group,
        String topic,
        String brokerName,
        Lag lag,
        List<QueueLag> queues,
        @Wire.Name("paused") boolean isPaused,
        @Wire.Name("broadcasting") boolean isBroadcasting,
        @Wire.Name("filtered") boolean isFiltered,
        @Wire.Name("popping") @Wire.Sparse boolean isPopping,
        Optional<Throughput> throughput,
        @Wire.Name("priorities") @Wire.Sparse boolean hasPriorities)
        implements BoundBody {

    public TopicLag {
        queues = List.copyOf(queues);
    }

    /** Of a topic without priorities. */
    public TopicLag(
            String group,
            String topic,
            String brokerName,
            Lag lag,
            List<QueueLag> queues,
            boolean isPaused,
            boolean isBroadcasting,
            boolean isFiltered,
            boolean isPopping,
            Optional<Throughput> throughput) {
        this(
                group,
                topic,
                brokerName,
                lag,
                queues,
                isPaused,
                isBroadcasting,
                isFiltered,
                isPopping,
                throughput,
                false);
    }

    /** Of a group that pulls. */
    public TopicLag(
            String group,
            String topic,
            String brokerName,
            Lag lag,
            List<QueueLag> queues,
            boolean isPaused,
            boolean isBroadcasting,
            boolean isFiltered) {
        this(
                group,
                topic,
                brokerName,
                lag,
                queues,
                isPaused,
                isBroadcasting,
                isFiltered,
                false,
                Optional.empty());
    }

    /** The lag in one of the queues as RocketMQ's tools count it: with the messages that a filter skips. */
    public Lag byOffsets(QueueLag queue) {
        return isFiltered ? Lag.of(queue.progress()) : queue.lag();
    }

    /** The same sums. */
    public TopicLag withoutQueues() {
        return new TopicLag(
                group,
                topic,
                brokerName,
                lag,
                List.of(),
                isPaused,
                isBroadcasting,
                isFiltered,
                isPopping,
                throughput,
                hasPriorities);
    }

    /** Whether messages wait for their first attempt, or for another. */
    public boolean hasUnfinished() {
        return lag.behind() + lag.waitingRetries().orElse(0) > 0;
    }
}
