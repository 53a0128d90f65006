package io.apogeemq.remoting.protocol.register;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of UNREGISTER_BROKER (104) and QUERY_DATA_VERSION (322).
 *
 * <p>Source: wire spec, requests-namesrv, sections 3 and 5.
 */
public record BrokerAddressHeader(
        String brokerName, String brokerAddr, String clusterName, long brokerId)
        implements BoundHeader {}
