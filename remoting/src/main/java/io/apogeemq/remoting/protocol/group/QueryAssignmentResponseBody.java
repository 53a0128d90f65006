package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireEnum;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Body of the reply to QUERY_ASSIGNMENT (400): the queues assigned to the client.
 *
 * <p>Source: wire spec, requests-core, "QUERY_ASSIGNMENT".
 */
public record QueryAssignmentResponseBody(
        Optional<List<Assignment>> messageQueueAssignments) // absent: keep the current assignment
        implements JsonBody {

    /** The queue is this client's alone. */
    public static final String PULL = "PULL";

    /** The client pops the queue; any queue of the broker if its id is -1. */
    public static final String POP = "POP";

    /** One assigned queue. */
    public record Assignment(MessageQueue messageQueue, String mode) implements JsonBody {

        public Assignment {
            Objects.requireNonNull(messageQueue, "messageQueue");
            Objects.requireNonNull(mode, "mode");
        }

        public static Assignment read(JsonObject in) {
            return new Assignment(
                    MessageQueueJson.read(in.requireObject("messageQueue")),
                    WireEnum.REQUEST_MODE.nameOr(in, "mode", PULL));
        }

        @Override
        public void write(JsonOut out) {
            out.beginObject()
                    .member("messageQueue", MessageQueueJson.body(messageQueue))
                    .member("mode", mode)
                    .endObject();
        }
    }

    public QueryAssignmentResponseBody {
        messageQueueAssignments = messageQueueAssignments.map(List::copyOf);
    }

    public static QueryAssignmentResponseBody fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new QueryAssignmentResponseBody(
                in.has("messageQueueAssignments")
                        ? Optional.of(
                                in.arrayOrEmpty("messageQueueAssignments")
                                        .toObjects(Assignment::read))
                        : Optional.empty());
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject();
        messageQueueAssignments.ifPresent(list -> out.objects("messageQueueAssignments", list));
        out.endObject();
    }
}
