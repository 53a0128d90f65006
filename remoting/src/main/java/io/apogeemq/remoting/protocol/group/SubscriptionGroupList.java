package io.apogeemq.remoting.protocol.group;

import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.function.Function;

/**
 * Body of UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST (225).
 *
 * <p>Source: wire spec, requests-admin, "UPDATE_AND_CREATE_SUBSCRIPTIONGROUP".
 */
public record SubscriptionGroupList(List<SubscriptionGroupConfig> groupConfigList)
        implements JsonBody {

    public SubscriptionGroupList {
        groupConfigList = List.copyOf(groupConfigList);
    }

    public static SubscriptionGroupList fromJson(byte[] body) {
        return readWith(body, SubscriptionGroupConfigJson::read);
    }

    public static SubscriptionGroupList readWith(
            byte[] body, Function<JsonObject, SubscriptionGroupConfig> reader) {
        return new SubscriptionGroupList(
                WireJson.object(body).arrayOrEmpty("groupConfigList").toObjects(reader));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .objects(
                        "groupConfigList",
                        groupConfigList.stream().map(SubscriptionGroupConfigJson::body).toList())
                .endObject();
    }
}
