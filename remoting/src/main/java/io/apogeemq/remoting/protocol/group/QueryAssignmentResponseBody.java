package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;
import java.util.List;
import java.util.Optional;

/**
 * Body of the reply to QUERY_ASSIGNMENT (400): the queues assigned to the client.
 *
 * <p>Source: wire spec, requests-core, "QUERY_ASSIGNMENT".
 */
public record QueryAssignmentResponseBody(
        Optional<List<Assignment>> messageQueueAssignments) // absent: keep the current assignment
        implements BoundBody {

    /** The queue is this client's alone. */
    public static final String PULL = "PULL";

    /** The client pops the queue; any queue of the broker if its id is -1. */
    public static final String POP = "POP";

    /** One assigned queue. */
    public record Assignment(
            MessageQueue messageQueue,
            @Wire.Default(text = PULL) @WireEnum.Of(WireEnum.REQUEST_MODE) String mode)
            implements BoundBody {}

    public QueryAssignmentResponseBody {
        messageQueueAssignments = messageQueueAssignments.map(List::copyOf);
    }
}
