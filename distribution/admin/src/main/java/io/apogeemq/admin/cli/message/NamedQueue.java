package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.topic.MessageQueue;

/** The queue that {@code --brokerName} and {@code --queueId} name. Threads: pure functions. */
final class NamedQueue {
    private NamedQueue() {}

    /** @throws CommandFailed if the topic has no such readable queue */
    static MessageQueue of(Arguments arguments, TopicReader reader) {
        var queue =
                new MessageQueue(
                        arguments.require("topic"),
                        arguments.require("brokerName"),
                        arguments.intOr("queueId", 0, 0, Integer.MAX_VALUE));
        if (!reader.queues().contains(queue)) {
            throw new CommandFailed(
                    "topic '"
                            + queue.topic()
                            + "' has no queue "
                            + queue.queueId()
                            + " to read on broker '"
                            + queue.brokerName()
                            + "'; 'mqadmin topicRoute' lists its queues");
        }
        return queue;
    }
}
