package io.apogeemq.remoting.protocol.lag;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;

/**
 * Body of the reply to LIST_GROUP_SUMMARIES (30095): a page of groups, by name. The request has the
 * {@code afterGroup} of {@link GetLagRequestHeader}. Immutable.
 *
 * @param isComplete false if more groups follow
 */
public record GroupSummaries(List<GroupSummary> groups, boolean isComplete) implements JsonBody {
    public GroupSummaries {
        groups = List.copyOf(groups);
    }

    public static GroupSummaries fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new GroupSummaries(
                in.arrayOrEmpty("groups").toObjects(GroupSummary::read),
                in.booleanOr("complete", true));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().objects("groups", groups).member("complete", isComplete).endObject();
    }
}
