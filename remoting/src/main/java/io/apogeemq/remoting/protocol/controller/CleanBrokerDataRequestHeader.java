package io.apogeemq.remoting.protocol.controller;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of CLEAN_BROKER_DATA (1011).
 *
 * <p>Source: wire spec, requests-ha-controller, section 4.
 *
 * @param brokerControllerIdsToClean ids separated by {@code ;}, empty for all
 */
public record CleanBrokerDataRequestHeader(
        @Wire.Sparse String clusterName,
        String brokerName,
        @Wire.Sparse String brokerControllerIdsToClean,
        boolean isCleanLivingBroker)
        implements BoundHeader {}
