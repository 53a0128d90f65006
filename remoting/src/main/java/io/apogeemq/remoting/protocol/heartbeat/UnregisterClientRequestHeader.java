package io.apogeemq.remoting.protocol.heartbeat;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of UNREGISTER_CLIENT (35).
 *
 * <p>Source: wire spec, requests-core, "UNREGISTER_CLIENT".
 */
public record UnregisterClientRequestHeader(
        @Wire.Name("clientID") String clientId,
        @Wire.Sparse String producerGroup,
        @Wire.Sparse String consumerGroup)
        implements BoundHeader {}
