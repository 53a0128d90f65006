package io.apogeemq.common.topic;

import static java.util.Objects.requireNonNull;

import java.util.Map;

/**
 * The settings of one topic on one broker.
 *
 * <p>Read and write counts may differ: a topic shrinks by lowering the write count first. Source:
 * broker spec, "Topics", section 1; store spec, "TopicConfig members".
 */
public record TopicConfig(
        String topicName,
        int readQueueNums, // queues 0 .. n-1 may be pulled
        int writeQueueNums, // queues 0 .. n-1 may be sent to
        int perm, // bits of QueuePermission
        TopicFilterType topicFilterType,
        int topicSysFlag, // 1 unit topic, 2 has unit subscriptions
        boolean order,
        Map<String, String> attributes) {

    public static final int DEFAULT_QUEUE_NUMS = 16;
    public static final int UNIT = 1;
    public static final int UNIT_SUBSCRIPTION = 1 << 1;

    /** Attribute: type of messages that the topic accepts: NORMAL, FIFO, DELAY and so on. */
    public static final String ATTRIBUTE_MESSAGE_TYPE = "message.type";

    /** The message type of a topic whose queues are levels of priority. */
    public static final String MESSAGE_TYPE_PRIORITY = "PRIORITY";

    /** Attribute: queue layout, SimpleCQ or BatchCQ; immutable. */
    public static final String ATTRIBUTE_QUEUE_TYPE = "queue.type";

    /** The queue type of a packed topic, which stores each batch as one record. */
    public static final String QUEUE_TYPE_PACKED = "BatchCQ";

    /** Attribute: DELETE or COMPACTION; immutable. */
    public static final String ATTRIBUTE_CLEANUP_POLICY = "cleanup.policy";

    /** Attribute: retention of a compaction topic in milliseconds; -1 for the broker's default. */
    public static final String ATTRIBUTE_RESERVE_TIME = "reserve.time";

    public TopicConfig {
        requireNonNull(topicName, "topicName");
        requireNonNull(topicFilterType, "topicFilterType");
        attributes = Map.copyOf(attributes);
    }

    /** A topic with 16 queues and default settings. */
    public static TopicConfig named(String topicName) {
        return of(topicName, DEFAULT_QUEUE_NUMS, DEFAULT_QUEUE_NUMS, QueuePermission.READ_WRITE);
    }

    public static TopicConfig of(
            String topicName, int readQueueNums, int writeQueueNums, int perm) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                perm,
                TopicFilterType.SINGLE_TAG,
                0,
                false,
                Map.of());
    }

    public boolean isReadable() {
        return QueuePermission.isReadable(perm);
    }

    public boolean isWritable() {
        return QueuePermission.isWritable(perm);
    }

    /** The number of queues that are read or written. */
    public int maxQueueNums() {
        return Math.max(readQueueNums, writeQueueNums);
    }

    /** Whether the queue is read or written. */
    public boolean hasQueue(int queueId) {
        return queueId >= 0 && queueId < maxQueueNums();
    }

    public TopicType type() {
        return TopicType.in(attributes);
    }

    public QueueLayout layout() {
        return isPacked() ? QueueLayout.PACKED : QueueLayout.PLAIN;
    }

    public boolean isPacked() {
        return !attributes.isEmpty()
                && QUEUE_TYPE_PACKED.equals(attributes.get(ATTRIBUTE_QUEUE_TYPE));
    }

    public boolean hasPriorities() {
        return type() == TopicType.PRIORITY;
    }

    public TopicConfig withTopicName(String name) {
        return new TopicConfig(
                name,
                readQueueNums,
                writeQueueNums,
                perm,
                topicFilterType,
                topicSysFlag,
                order,
                attributes);
    }

    public TopicConfig withQueueNums(int readNums, int writeNums) {
        return new TopicConfig(
                topicName,
                readNums,
                writeNums,
                perm,
                topicFilterType,
                topicSysFlag,
                order,
                attributes);
    }

    public TopicConfig withPerm(int newPerm) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                newPerm,
                topicFilterType,
                topicSysFlag,
                order,
                attributes);
    }

    public TopicConfig withTopicFilterType(TopicFilterType type) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                perm,
                type,
                topicSysFlag,
                order,
                attributes);
    }

    public TopicConfig withTopicSysFlag(int sysFlag) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                perm,
                topicFilterType,
                sysFlag,
                order,
                attributes);
    }

    public TopicConfig withOrder(boolean isOrder) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                perm,
                topicFilterType,
                topicSysFlag,
                isOrder,
                attributes);
    }

    public TopicConfig withAttributes(Map<String, String> newAttributes) {
        return new TopicConfig(
                topicName,
                readQueueNums,
                writeQueueNums,
                perm,
                topicFilterType,
                topicSysFlag,
                order,
                newAttributes);
    }
}
