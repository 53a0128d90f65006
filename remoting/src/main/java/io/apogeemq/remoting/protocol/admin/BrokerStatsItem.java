package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;

/**
 * Count and rate of one statistic over a span of time.
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
@Wire.Default
public record BrokerStatsItem(long sum, double tps, double avgpt) // average value per event
        implements BoundBody {}
