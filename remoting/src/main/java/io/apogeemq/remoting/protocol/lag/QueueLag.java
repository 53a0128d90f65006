package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.admin.QueueProgress;

/**
 * The offsets and the lag of a group in one queue. Of the figures that may be unknown, a queue has
 * only the age of its oldest message. Immutable.
 */
public record QueueLag(int queueId, QueueProgress progress, Lag lag) implements JsonBody {

    public static QueueLag read(JsonObject in) {
        return new QueueLag(
                in.requireInt("id"),
                QueueProgress.read(in.requireObject("progress")),
                Lag.read(in.requireObject("lag")));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("id", queueId)
                .member("progress", progress)
                .member("lag", lag)
                .endObject();
    }
}
