package io.apogeemq.namesrv.route;

import java.util.List;

/**
 * The size of the registry at one moment.
 *
 * @param brokers registered masters and slaves
 * @param placements topics, counted once per broker name
 * @param names all broker names with members, and those that lost their last one within a day
 */
public record RegistryStatus(
        int brokers, int topics, int placements, RegistryLimits limits, List<BrokerName> names) {

    public RegistryStatus {
        names = List.copyOf(names);
    }

    /** Who is registered under one broker name. */
    public record BrokerName(String cluster, String name, boolean hasMaster, int slaves) {}
}
