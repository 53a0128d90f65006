package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Objects;
import java.util.Optional;

/**
 * Body of the reply to QUERY_SUBSCRIPTION_BY_CONSUMER (345).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record SubscriptionOfGroup(
        String group, String topic, Optional<SubscriptionData> subscriptionData)
        implements JsonBody {

    public SubscriptionOfGroup {
        Objects.requireNonNull(group, "group");
        Objects.requireNonNull(topic, "topic");
        Objects.requireNonNull(subscriptionData, "subscriptionData");
    }

    public static SubscriptionOfGroup fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new SubscriptionOfGroup(
                in.stringOr("group", ""),
                in.stringOr("topic", ""),
                in.optional("subscriptionData", SubscriptionData::read));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject().memberUnlessEmpty("group", group);
        subscriptionData.ifPresent(value -> out.member("subscriptionData", value));
        out.memberUnlessEmpty("topic", topic).endObject();
    }
}
