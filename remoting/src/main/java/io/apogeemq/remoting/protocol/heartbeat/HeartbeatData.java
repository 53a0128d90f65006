package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.List;

/**
 * Body of HEART_BEAT (34): the client and its producer and consumer groups.
 *
 * <p>Version 2: once the broker knows the fingerprint, the client may omit its unchanged
 * subscriptions ({@code withoutSub}).
 *
 * <p>Source: wire spec, requests-core, "HEART_BEAT".
 */
public record HeartbeatData(
        @Wire.Name("clientID") String clientId,
        List<ProducerData> producerDataSet,
        List<ConsumerData> consumerDataSet,
        @Wire.Default int heartbeatFingerprint, // 0: version 1
        boolean withoutSub)
        implements BoundBody {

    public HeartbeatData {
        producerDataSet = List.copyOf(producerDataSet);
        consumerDataSet = List.copyOf(consumerDataSet);
    }
}
