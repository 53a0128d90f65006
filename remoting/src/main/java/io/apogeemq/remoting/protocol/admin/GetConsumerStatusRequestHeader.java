package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of INVOKE_BROKER_TO_GET_CONSUMER_STATUS (223) and of GET_CONSUMER_STATUS_FROM_CLIENT
 * (221).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GetConsumerStatusRequestHeader(
        String topic,
        String group,
        @Wire.Name("clientAddr") @Wire.Sparse String clientId) // a client id; empty: all members
        implements BoundHeader {}
