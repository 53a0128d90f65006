package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.route.BrokerData;

/**
 * A broker group with its part of a route, in both forms of JSON.
 *
 * <p>Threads: immutable, as long as the arrays are not modified.
 */
record EncodedGroup(BrokerGroup group, byte[] standardJson, byte[] bareKeyJson) {

    static EncodedGroup of(BrokerGroup group) {
        return new EncodedGroup(group, encode(group.data(), true), encode(group.data(), false));
    }

    static byte[] encode(BrokerData members, boolean isStandard) {
        return isStandard ? WireJson.bytes(members) : WireJson.bytesWithBareKeys(members);
    }

    byte[] json(boolean isStandard) {
        return isStandard ? standardJson : bareKeyJson;
    }
}
