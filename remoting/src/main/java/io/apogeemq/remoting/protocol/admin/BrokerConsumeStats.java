package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Body of the reply to GET_BROKER_CONSUME_STATS (317): the progress of all groups on a broker, one
 * element per topic.
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record BrokerConsumeStats(
        String brokerAddr,
        long totalDiff, // messages not consumed
        long totalInflightDiff, // messages delivered but not consumed
        Map<String, List<ConsumeStats>> consumeStatsList) // by group
        implements JsonBody {

    public BrokerConsumeStats {
        Objects.requireNonNull(brokerAddr, "brokerAddr");
        consumeStatsList = Collections.unmodifiableMap(new LinkedHashMap<>(consumeStatsList));
    }

    public static BrokerConsumeStats fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        Map<String, List<ConsumeStats>> groups = new LinkedHashMap<>();
        for (JsonObject element : in.arrayOrEmpty("consumeStatsList").toObjects(o -> o)) {
            for (JsonObject.Entry group : element.entries()) {
                groups.put(
                        group.key().asString(),
                        group.value().asArray().toObjects(ConsumeStats.class));
            }
        }
        return new BrokerConsumeStats(
                in.stringOr("brokerAddr", ""),
                in.longOr("totalDiff", 0),
                in.longOr("totalInflightDiff", 0),
                groups);
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .memberUnlessEmpty("brokerAddr", brokerAddr)
                .name("consumeStatsList")
                .beginArray();
        for (Map.Entry<String, List<ConsumeStats>> group : consumeStatsList.entrySet()) {
            out.beginObject().objects(group.getKey(), group.getValue()).endObject();
        }
        out.endArray()
                .member("totalDiff", totalDiff)
                .member("totalInflightDiff", totalInflightDiff)
                .endObject();
    }
}
