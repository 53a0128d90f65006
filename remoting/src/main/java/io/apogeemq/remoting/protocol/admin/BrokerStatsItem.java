package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.JsonObject;

/**
 * Count and rate of one statistic over a span of time.
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
@Wire.Default
public record BrokerStatsItem(long sum, double tps, double avgpt) // average value per event
        implements BoundBody {

    public static BrokerStatsItem read(JsonObject in) {
        return in.as(BrokerStatsItem.class);
    }
}
