package io.apogeemq.remoting.protocol.lock;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of the reply to LOCK_BATCH_MQ (41): the requested queues that the client holds now.
 *
 * <p>Source: wire spec, requests-core, "LOCK_BATCH_MQ".
 */
public record LockBatchResponseBody(@Wire.Name("lockOKMQSet") List<MessageQueue> lockOkMqSet)
        implements BoundBody {

    public LockBatchResponseBody {
        lockOkMqSet = List.copyOf(lockOkMqSet);
    }
}
