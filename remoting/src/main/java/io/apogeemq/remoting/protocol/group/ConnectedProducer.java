package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.ReleaseName;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireEnum;

/**
 * One connected producer of a group.
 *
 * <p>Source: wire spec, requests-admin, "GET_ALL_PRODUCER_INFO".
 */
@Wire.Default
public record ConnectedProducer(
        @Wire.Sparse String clientId,
        @Wire.Name("remoteIP") @Wire.Sparse String remoteAddress, // /ip:port
        @Wire.Sparse @WireEnum.Of(WireEnum.LANGUAGE) String language,
        int version,
        long lastUpdateTimestamp,
        @Wire.Sparse String sdkVersion) // ApogeeMQ only; empty unless it is a gRPC client
        implements BoundBody {

    /** Its version as tools show it, such as {@code V5_1_2}. */
    public String releaseName() {
        return ReleaseName.of(version, sdkVersion);
    }
}
