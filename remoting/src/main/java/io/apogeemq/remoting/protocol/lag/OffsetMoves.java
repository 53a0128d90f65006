package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.MessageQueueJson;
import io.apogeemq.remoting.protocol.admin.ResetOffsetBody;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Body of the replies to a reset (222), a clone (314) and their previews. It extends a {@link
 * ResetOffsetBody}, which RocketMQ's tools read, by an array that they ignore. Immutable.
 *
 * <pre>
 * offsetTable   the new offset by queue
 * moves         the same with all details; absent from other brokers
 * </pre>
 */
public record OffsetMoves(List<OffsetMove> moves) implements JsonBody {

    public OffsetMoves {
        moves = List.copyOf(moves);
    }

    public static OffsetMoves fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        if (in.has("moves")) {
            return new OffsetMoves(in.arrayOrEmpty("moves").toObjects(OffsetMove.class));
        }
        return new OffsetMoves(
                ResetOffsetBody.fromJson(body).offsetTable().entrySet().stream()
                        .map(it -> OffsetMove.to(it.getKey(), it.getValue()))
                        .toList());
    }

    /** The new offsets alone. */
    public ResetOffsetBody withoutDetails() {
        SortedMap<MessageQueue, Long> offsets = new TreeMap<>();
        moves.forEach(move -> offsets.put(move.queue(), move.offset()));
        return new ResetOffsetBody(offsets);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("moves", moves).name("offsetTable");
        MessageQueueJson.writeOffsets(out, withoutDetails().offsetTable());
        out.endObject();
    }
}
