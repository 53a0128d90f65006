package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of BROKER_HEARTBEAT (904), to name servers and controllers, usually one-way.
 *
 * <p>Source: wire spec, requests-namesrv, section 4.
 */
public record BrokerHeartbeatRequestHeader(
        String clusterName,
        String brokerAddr,
        String brokerName,
        @Wire.Default(NO_VALUE) @Wire.Sparse long brokerId,
        @Wire.Default(NO_VALUE) @Wire.Sparse int epoch,
        @Wire.Default(NO_VALUE) @Wire.Sparse long maxOffset,
        @Wire.Default(NO_VALUE) @Wire.Sparse long confirmOffset,
        @Wire.Name("heartbeatTimeoutMills") @Wire.Default(NO_VALUE) @Wire.Sparse
                long heartbeatTimeoutMillis, // "Mills" on the wire
        @Wire.Default(NO_VALUE) @Wire.Sparse int electionPriority)
        implements BoundHeader {

    /** The sender omitted the number. */
    public static final int NO_VALUE = -1;
}
