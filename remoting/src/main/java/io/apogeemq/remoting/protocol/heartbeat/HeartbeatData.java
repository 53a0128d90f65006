package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import java.util.List;
import java.util.Objects;

/**
 * Body of HEART_BEAT (34): the client and its producer and consumer groups.
 *
 * <p>Version 2: once the broker knows the fingerprint, the client may omit its unchanged
 * subscriptions ({@code withoutSub}).
 *
 * <p>Source: wire spec, requests-core, "HEART_BEAT".
 */
public record HeartbeatData(
        String clientId,
        List<ProducerData> producerDataSet,
        List<ConsumerData> consumerDataSet,
        int heartbeatFingerprint, // 0: version 1
        boolean withoutSub)
        implements JsonBody {

    public HeartbeatData {
        Objects.requireNonNull(clientId, "clientId");
        producerDataSet = List.copyOf(producerDataSet);
        consumerDataSet = List.copyOf(consumerDataSet);
    }

    public static HeartbeatData fromJson(byte[] body) {
        JsonObject in = WireJson.object(body);
        return new HeartbeatData(
                in.requireString("clientID"),
                in.arrayOrEmpty("producerDataSet").toObjects(ProducerData::read),
                in.arrayOrEmpty("consumerDataSet").toObjects(ConsumerData::read),
                in.intOr("heartbeatFingerprint", 0),
                in.booleanOr("withoutSub", false));
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("clientID", clientId)
                .objects("consumerDataSet", consumerDataSet)
                .member("heartbeatFingerprint", heartbeatFingerprint)
                .objects("producerDataSet", producerDataSet)
                .member("withoutSub", withoutSub)
                .endObject();
    }
}
