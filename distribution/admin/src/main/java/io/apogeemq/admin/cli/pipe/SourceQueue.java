package io.apogeemq.admin.cli.pipe;

import io.apogeemq.client.producer.QueueSelector;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.MessageQueue;
import java.util.List;

/**
 * The queue from which {@code consume} has read a line. It sends all its messages to one queue, so that they keep their order.
 * That is the same queue if the target has it, and otherwise the source's queues are spread evenly.
 */
record SourceQueue(String brokerName, int queueId) implements QueueSelector {
    @Override
    public MessageQueue select(List<MessageQueue> queues, Message message) {
        return queues.stream()
                .filter(it -> it.brokerName().equals(brokerName) && it.queueId() == queueId)
                .findAny()
                .orElseGet(
                        () ->
                                queues.get(
                                        Math.floorMod(
                                                brokerName.hashCode() * 31L + queueId,
                                                queues.size())));
    }
}
