package io.apogeemq.remoting.protocol.admin;

import io.apogeemq.remoting.command.BoundHeader;
import java.util.Objects;

/**
 * Header of VIEW_BROKER_STATS_DATA (315).
 *
 * <p>Source: wire spec, requests-admin, "Others".
 */
public record ViewBrokerStatsDataRequestHeader(String statsName, String statsKey)
        implements BoundHeader {

    public ViewBrokerStatsDataRequestHeader {
        Objects.requireNonNull(statsName, "statsName");
        Objects.requireNonNull(statsKey, "statsKey");
    }
}
