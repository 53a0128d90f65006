package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_BROKER_MEMBER_GROUP (901), of CONTROLLER_GET_NEXT_BROKER_ID (1012) and of the
 * reply to CONTROLLER_APPLY_BROKER_ID (1013).
 *
 * <p>Source: wire spec, requests-namesrv, section 8, and requests-ha-controller, section 4.
 */
public record BrokerNameHeader(String clusterName, String brokerName) implements BoundHeader {}
