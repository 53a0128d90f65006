package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.ReleaseName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;

/**
 * One connected client in the lists of connections.
 *
 * <p>Source: wire spec, requests-admin, "GET_CONSUMER_CONNECTION_LIST".
 */
public record ClientConnection(
        @Wire.Sparse String clientAddr, // ip:port
        @Wire.Sparse String clientId,
        @Wire.Default(text = "OTHER") @WireEnum.Of(WireEnum.LANGUAGE)
                String language, // name of a LanguageCode
        @Wire.Default int version, // protocol version
        @Wire.Sparse String sdkVersion) // ApogeeMQ only; empty unless it is a gRPC client
        implements BoundBody {

    /** Its version as tools show it, such as {@code V5_1_2}. */
    public String releaseName() {
        return ReleaseName.of(version, sdkVersion);
    }
}
