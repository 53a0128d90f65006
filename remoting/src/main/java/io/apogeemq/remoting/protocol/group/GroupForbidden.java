package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.Objects;

/**
 * Whether a group may read a topic: body of the reply to UPDATE_AND_GET_GROUP_FORBIDDEN (353).
 *
 * <p>Source: wire spec, requests-admin, "Consumer groups and progress".
 */
public record GroupForbidden(String group, String topic, boolean readable) implements JsonBody {
    /** Bit of {@link SubscriptionGroupTable#forbiddenTable}: the group may not read the topic. */
    public static final int READ = 1 << 2;

    public GroupForbidden {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(topic, "topic");
    }

    public static GroupForbidden fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new GroupForbidden(
                in.requireString("group"),
                in.requireString("topic"),
                in.booleanOr("readable", true));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("group", group)
                .member("readable", readable)
                .member("topic", topic)
                .endObject();
    }
}
