package io.apogeemq.remoting.protocol.group;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_PRODUCER_CONNECTION_LIST (204).
 *
 * <p>Source: wire spec, requests-admin, "GET_PRODUCER_CONNECTION_LIST".
 */
public record GetProducerConnectionListRequestHeader(String producerGroup) implements BoundHeader {}
