package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/** Body of the answer to HOLD_FOR_COPY (30062): what the queues have, in the order of the request. */
public record QueueBounds(List<CopyRange> queues) implements BoundBody {

    public QueueBounds {
        queues = List.copyOf(queues);
    }
}
