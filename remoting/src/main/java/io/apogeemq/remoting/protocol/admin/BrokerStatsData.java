package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Body of the reply to VIEW_BROKER_STATS_DATA (315).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
@Wire.Default
public record BrokerStatsData(
        BrokerStatsItem statsMinute, BrokerStatsItem statsHour, BrokerStatsItem statsDay)
        implements BoundBody {}
