package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.topic.AutoCreate;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the retry topic of a group on its first heartbeat: clients subscribe to it, and tools
 * find a group by its route.
 *
 * <p>Threads: called on io threads for every heartbeat, without blocking; the executor creates the
 * topics, on a master only. Existing topics are not changed.
 */
final class RetryTopics {
    private static final Logger log = LoggerFactory.getLogger(RetryTopics.class);

    private final TopicConfigs topics;
    private final Executor executor;
    private final Set<String> inProgress = ConcurrentHashMap.newKeySet();

    RetryTopics(TopicConfigs topics, Executor executor) {
        this.topics = requireNonNull(topics, "topics");
        this.executor = requireNonNull(executor, "executor");
    }

    /** Creates the topic soon if it is missing; if that fails the next heartbeat retries. */
    void ensure(SubscriptionGroupConfig group) {
        String topic = GroupName.retryTopic(group.groupName());
        if (topics.find(topic).isPresent()
                || !topics.isChangeable()
                || topics.size() >= AutoCreate.MAX_TOPICS
                || !inProgress.add(topic)) {
            return;
        }
        int queues = Math.max(1, group.retryQueueNums());
        try {
            executor.execute(
                    () -> {
                        try {
                            topics.createIfAbsent(
                                    TopicConfig.of(
                                            topic, queues, queues, QueuePermission.READ_WRITE));
                        } catch (RequestRefused e) {
                            log.debug(
                                    "retry topic not created topic={} why={}",
                                    topic,
                                    e.getMessage());
                        } finally {
                            inProgress.remove(topic);
                        }
                    });
        } catch (RejectedExecutionException busy) {
            inProgress.remove(topic);
            log.debug("a later heartbeat creates the retry topic topic={}", topic);
        }
    }
}
