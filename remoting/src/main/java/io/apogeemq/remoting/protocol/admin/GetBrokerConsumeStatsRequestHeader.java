package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of GET_BROKER_CONSUME_STATS (317).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record GetBrokerConsumeStatsRequestHeader(@Wire.Name("isOrder") boolean ordered)
        implements BoundHeader {}
