package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to GET_BROKER_CONFIG (26).
 *
 * <p>Source: wire spec, requests-admin, "GET_BROKER_CONFIG".
 */
public record GetBrokerConfigResponseHeader(
        @Wire.Sparse String version) // data version as JSON text
        implements BoundHeader {}
