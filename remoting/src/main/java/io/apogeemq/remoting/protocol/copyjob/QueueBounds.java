package io.apogeemq.remoting.protocol.copyjob;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/** Body of the answer to HOLD_FOR_COPY (30062): what the queues have, in the order of the request. */
public record QueueBounds(List<CopyRange> queues) implements JsonBody {

    public QueueBounds {
        queues = List.copyOf(queues);
    }

    public static QueueBounds fromJson(byte[] body) {
        return new QueueBounds(
                WireJson.object(body).arrayOrEmpty("queues").toObjects(CopyRange::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("queues", queues).endObject();
    }
}
