package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CONTROLLER_APPLY_BROKER_ID (1013): a new broker wants this id.
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param registerCheckCode text chosen by the broker, by which it can repeat the request
 */
public record ApplyBrokerIdRequestHeader(
        String clusterName, String brokerName, long appliedBrokerId, String registerCheckCode)
        implements BoundHeader {
    /** Ends the check code of a broker of ours that asks for the id which RocketMQ's broker has left in its store. */
    public static final String INHERITED = ";inherited";
}
