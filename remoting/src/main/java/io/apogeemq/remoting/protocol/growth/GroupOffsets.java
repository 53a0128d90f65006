package io.apogeemq.remoting.protocol.growth;

import static java.util.Objects.requireNonNull;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import java.util.List;

/**
 * The offsets of a group in the queues of one topic on one broker.
 *
 * @param offsets by queue id; {@link #NONE} where it has none
 */
public record GroupOffsets(String group, List<Long> offsets) implements JsonBody {
    public static final long NONE = -1;

    /** In a {@link TopicChange}: the beginning of the queue, unless the group has an offset there. */
    public static final long BEGIN_IF_NONE = -2;

    public GroupOffsets {
        requireNonNull(group, "group");
        offsets = List.copyOf(offsets);
    }

    public long offset(int queueId) {
        return queueId < offsets.size() ? offsets.get(queueId) : NONE;
    }

    public boolean hasAny() {
        return offsets.stream().anyMatch(offset -> offset != NONE);
    }

    public static GroupOffsets read(JsonObject in) {
        return new GroupOffsets(
                in.requireString("group"), in.arrayOrEmpty("offsets").toList(JsonValue::asLong));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().member("group", group).integers("offsets", offsets).endObject();
    }
}
