package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_GET_REPLICA_INFO (1004).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 */
public record GetReplicaInfoRequestHeader(String brokerName) implements BoundHeader {}
