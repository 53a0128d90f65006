package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.BoundHeader;

/**
 * Header of VIEW_BROKER_STATS_DATA (315).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record ViewBrokerStatsDataRequestHeader(String statsName, String statsKey)
        implements BoundHeader {}
