package io.apogeemq.admin.operations.growth;

import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import java.util.List;

/**
 * How an {@link Expansion} changes the queues of its topic on one broker.
 *
 * @param before a broker without the topic counts as having its new queues, but no permission
 */
record QueueChange(Queues before, Queues after) {

    /** The part of a topic's settings that is in its route. */
    record Queues(int read, int write, int perm) {
        static Queues of(TopicConfig config) {
            return new Queues(config.readQueueNums(), config.writeQueueNums(), config.perm());
        }

        TopicConfig applyTo(TopicConfig config) {
            return config.withQueueNums(read, write).withPerm(perm);
        }

        int writable() {
            return QueuePermission.isWritable(perm) ? write : 0;
        }
    }

    static QueueChange of(List<Long> numbers) {
        int[] n = numbers.stream().mapToInt(Math::toIntExact).toArray();
        return new QueueChange(new Queues(n[0], n[1], n[2]), new Queues(n[3], n[4], n[5]));
    }

    List<Integer> numbers() {
        return List.of(before.read, before.write, before.perm, after.read, after.write, after.perm);
    }

    /** Consumers can read the new queues; producers don't know them. */
    Queues readable() {
        return new Queues(
                after.read, before.write, before.perm | (after.perm & ~QueuePermission.WRITE));
    }

    /** Producers write to the new queues; consumers don't know them. */
    Queues writable() {
        return new Queues(
                before.read, after.write, before.perm | (after.perm & ~QueuePermission.READ));
    }

    /** Queues with lower ids were in use before. */
    int firstNewQueue() {
        return QueuePermission.isReadable(before.perm) ? Math.min(before.read, before.write) : 0;
    }
}
