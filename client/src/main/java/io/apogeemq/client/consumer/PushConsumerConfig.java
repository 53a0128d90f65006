package io.apogeemq.client.consumer;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.client.rebalance.AllocationStrategy;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.topic.TopicName;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The validated settings of a push consumer.
 *
 * @param sinceMillis where {@link ConsumeFrom#CONSUME_FROM_TIMESTAMP} starts, milliseconds since
 *     1970
 * @param pullsGrow whether a fast listener gets larger pulls
 * @param closeTimeout maximum wait for listeners on close
 * @param pops empty if the topics are pulled
 */
record PushConsumerConfig(
        String group,
        Map<String, FilterExpression> subscriptions,
        MessageModel model,
        boolean isOrderly,
        ConsumeFrom consumeFrom,
        long sinceMillis,
        AllocationStrategy strategy,
        int threads,
        int batchSize,
        int pullBatchSize,
        boolean pullsGrow,
        FlowLimits limits,
        RetrySettings retries,
        Duration closeTimeout,
        Optional<PopStyle> pops) {

    private static final int MAX_THREADS = 1000;
    private static final int MAX_BATCH = 1024;

    PushConsumerConfig {
        requireGroup(group);
        requireSubscriptions(group, subscriptions);
        subscriptions = Map.copyOf(subscriptions);
        require("threads", threads, 1, MAX_THREADS);
        require("batch size", batchSize, 1, MAX_BATCH);
        require("pullBatchSize", pullBatchSize, 1, MAX_BATCH);
        if (model == MessageModel.BROADCASTING && retries.maxRetries() != RetrySettings.NO_LIMIT) {
            throw new ClientConfigException(
                    "broadcasting consumer of group '"
                            + group
                            + "' has no dead-letter topic for messages that failed maxRetries times;"
                            + " leave maxRetries unset, and return DEAD_LETTER to skip a message");
        }
        if (model == MessageModel.BROADCASTING && pops.isPresent()) {
            throw new ClientConfigException(
                    "broadcasting consumer of group '"
                            + group
                            + "' can't pop, which gives each message to one member; leave out pop()");
        }
        require(
                "closeTimeout in ms",
                TimeUnit.MILLISECONDS.convert(closeTimeout),
                0,
                Integer.MAX_VALUE);
    }

    static void requireGroup(String group) {
        Optional<String> problem = GroupName.problem(group);
        if (problem.isPresent()) {
            throw new ClientConfigException(
                    "consumer group '" + group + "' cannot be used: " + problem.get());
        }
        if (group.equals(GroupName.DEFAULT_CONSUMER)) {
            throw new ClientConfigException(
                    "consumer group '" + group + "' is reserved; give the group a name of its own");
        }
    }

    static void requireSubscriptions(String group, Map<String, FilterExpression> subscriptions) {
        if (subscriptions.isEmpty()) {
            throw new ClientConfigException(
                    "consumer of group '"
                            + group
                            + "' subscribes to no topic; call subscribe(\"topic\")");
        }
        subscriptions.keySet().forEach(PushConsumerConfig::requireTopic);
    }

    static void requireTopic(String topic) {
        Optional<String> problem = TopicName.problem(topic);
        if (problem.isPresent()) {
            throw new ClientConfigException(
                    "topic '" + topic + "' cannot be subscribed to: " + problem.get());
        }
    }

    static void require(String setting, long value, long min, long max) {
        if (value < min || value > max) {
            throw new ClientConfigException(
                    setting + " '" + value + "' must be " + min + " to " + max);
        }
    }
}
