package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of REGISTER_BROKER (103).
 *
 * <p>Source: wire spec, requests-namesrv, section 2. Only ApogeeMQ has the last three fields;
 * RocketMQ's name servers ignore them.
 */
public record RegisterBrokerRequestHeader(
        String brokerName,
        String brokerAddr,
        String clusterName,
        String haServerAddr,
        long brokerId, // 0: master
        @Wire.Default(NO_TIMEOUT) @Wire.Sparse long heartbeatTimeoutMillis,
        boolean enableActingMaster,
        boolean compressed,
        @Wire.Default int bodyCrc32, // 0: not checked
        @Wire.Name("__ZONE_NAME") @Wire.Sparse String zoneName,
        @Wire.Sparse boolean allTopics, // the body has all topics of the broker
        @Wire.Default(UNKNOWN_START) @Wire.Sparse
                long startMillis, // of the broker; tells a restart from a new connection
        @Wire.Sparse String externalAddr) // host:port for clients in another network; empty: none
        implements BoundHeader {

    /** The name server's default applies. */
    public static final long NO_TIMEOUT = -1;

    /** The broker does not say when it started. */
    public static final long UNKNOWN_START = 0;
}
