package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of ACKNOWLEDGE_LOSS (30035), a request that only ApogeeMQ has.
 *
 * @param upTo number of the newest loss that the operator has seen
 */
public record AcknowledgeLossHeader(long upTo) implements BoundHeader {}
