package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_ELECT_MASTER (1002), from a broker without a master or from an operator.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param designateElect whether this broker shall become master; else the best one does
 */
public record ElectMasterRequestHeader(
        @Wire.Sparse String clusterName,
        String brokerName,
        @Wire.Default(NO_BROKER) @Wire.Sparse long brokerId,
        boolean designateElect)
        implements BoundHeader {

    /** No broker is named. */
    public static final long NO_BROKER = -1;
}
