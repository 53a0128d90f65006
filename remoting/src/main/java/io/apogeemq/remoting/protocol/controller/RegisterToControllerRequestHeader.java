package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_REGISTER_BROKER (1003): a broker process has started.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param generation of its store, which grows with each registration; 0 if the broker keeps none
 */
public record RegisterToControllerRequestHeader(
        String clusterName,
        String brokerName,
        long brokerId,
        String brokerAddress,
        @Wire.Sparse long generation)
        implements BoundHeader {}
