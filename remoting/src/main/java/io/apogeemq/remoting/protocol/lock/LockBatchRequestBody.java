package io.apogeemq.remoting.protocol.lock;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of LOCK_BATCH_MQ (41) and UNLOCK_BATCH_MQ (42): the queues to lock or unlock.
 *
 * <p>Source: wire spec, requests-core, "LOCK_BATCH_MQ".
 */
public record LockBatchRequestBody(
        String consumerGroup,
        String clientId,
        List<MessageQueue> mqSet,
        boolean onlyThisBroker) // do not ask the other members of the broker group
        implements BoundBody {

    public LockBatchRequestBody {
        mqSet = List.copyOf(mqSet);
    }

    /** The same about other queues. */
    public LockBatchRequestBody with(List<MessageQueue> queues) {
        return new LockBatchRequestBody(consumerGroup, clientId, queues, onlyThisBroker);
    }
}
