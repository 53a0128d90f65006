package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Objects;

/**
 * Body of the reply to VIEW_BROKER_STATS_DATA (315).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
@Wire.Default
public record BrokerStatsData(
        BrokerStatsItem statsMinute, BrokerStatsItem statsHour, BrokerStatsItem statsDay)
        implements BoundBody {

    public BrokerStatsData {
        Objects.requireNonNull(statsMinute, "statsMinute");
        Objects.requireNonNull(statsHour, "statsHour");
        Objects.requireNonNull(statsDay, "statsDay");
    }
}
