package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of the reply to CONTROLLER_GET_NEXT_BROKER_ID (1012).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record NextBrokerIdResponseHeader(String clusterName, String brokerName, long nextBrokerId)
        implements BoundHeader {}
