package io.apogeemq.broker.copier;

import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.copyjob.CopyOrder;
import java.util.function.IntSupplier;

/** Copies all messages unchanged: to the queue with the id of their own, or round all queues of a target without priorities. */
final class EveryMessage implements Selection {
    private final CopyOrder order;
    private final TopicConfigs topics;
    private final IntSupplier maxBodyBytes;

    EveryMessage(CopyOrder order, TopicConfigs topics, IntSupplier maxBodyBytes) {
        this.order = order;
        this.topics = topics;
        this.maxBodyBytes = maxBodyBytes;
    }

    /** Why a topic can't take the copies of a source queue; empty if it can. */
    static String problem(CopyOrder order, int queueId, TopicConfigs topics) {
        TopicConfig target = topics.find(order.targetTopic()).orElse(null);
        if (target == null) {
            return "topic '"
                    + order.targetTopic()
                    + "' does not exist on this broker: create it (mqadmin updateTopic)";
        }
        if (!order.spread() && queueId >= target.maxQueueNums()) {
            return "topic '"
                    + order.targetTopic()
                    + "' has no queue "
                    + queueId
                    + ": give it as many as the source has";
        }
        return "";
    }

    @Override
    public Choice choose(SourceRecord message, long queueOffset) {
        int queueId = message.queueId();
        String problem = problem(order, queueId, topics);
        if (!problem.isEmpty()) {
            return new Impossible(problem);
        }
        if (SysFlag.isInnerBatch(message.sysFlag())) {
            return new Impossible("it is a batch that can't be unpacked");
        }
        if (message.bodyBytes() > maxBodyBytes.getAsInt()) {
            return new Impossible(
                    "its body has "
                            + message.bodyBytes()
                            + " bytes: raise maxMessageSize at the target");
        }
        if (LetterChanges.carriesLetters(order)) {
            queueId = 0; // the only one that has states, and that a redrive reads
        } else if (order.spread()) {
            queueId = topics.queueOfCopy(order.targetTopic(), queueId, queueOffset + queueId);
        }
        return new Copied(Copy.of(message, order.targetTopic(), queueId));
    }
}
