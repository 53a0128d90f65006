package io.apogeemq.broker.topic;

import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicType;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The topics that have just lost their write permission or some queues, and still take sends of producers with the old
 * route. A slave notes them too, so a grace outlasts a failover. A topic has at most two entries, until it is deleted.
 *
 * <p>Threads: changed under the lock of the journal. Any thread asks, but only about a send that it would refuse.
 */
public final class SendGraces {
    private record FormerQueues(int count, Deadline end) {}

    private final Clock clock;
    private final Predicate<String> isFenced;
    private final Map<String, Deadline> closed = new ConcurrentHashMap<>();
    private final Map<String, FormerQueues> shrunk = new ConcurrentHashMap<>();

    /** @param isFenced whether a plan relies on the settings of a topic */
    SendGraces(Clock clock, Predicate<String> isFenced) {
        this.clock = clock;
        this.isFenced = isFenced;
    }

    /** Call before sends can see the change. */
    void onChange(TopicConfig before, TopicConfig after) {
        String name = after.topicName();
        Deadline end = Deadline.after(LiveConfig.SEND_GRACE, clock);
        if (before.isWritable() && !after.isWritable()) {
            closed.put(name, end);
        }
        if (after.maxQueueNums() < before.maxQueueNums()) {
            shrunk.put(
                    name,
                    new FormerQueues(Math.max(before.maxQueueNums(), formerQueues(name)), end));
        }
    }

    /** Whether a topic without write permission still takes sends. */
    public boolean isStillOpen(TopicConfig topic) {
        Deadline end = closed.get(topic.topicName());
        return end != null && !end.hasPassed() && !isStrict(topic);
    }

    /** Whether another queue takes the sends to one that the topic lacks. That would break the order of a FIFO topic. */
    public boolean replacesQueue(TopicConfig topic, int queueId) {
        return queueId < formerQueues(topic.topicName())
                && topic.type() != TopicType.FIFO
                && !isStrict(topic);
    }

    /** From now on, the topic's settings hold for every send. */
    public void end(String topic) {
        closed.remove(topic);
        shrunk.remove(topic);
    }

    /** Call after changes of unknown age were replayed. */
    void endAll() {
        closed.clear();
        shrunk.clear();
    }

    private boolean isStrict(TopicConfig topic) {
        return topic.order() || isFenced.test(topic.topicName());
    }

    private int formerQueues(String topic) {
        FormerQueues former = shrunk.get(topic);
        return former == null || former.end().hasPassed() ? 0 : former.count();
    }
}
