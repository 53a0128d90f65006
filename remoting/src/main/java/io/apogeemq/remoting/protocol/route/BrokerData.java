package io.apogeemq.remoting.protocol.route;

import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.json.BoundBody;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * One broker group: its name and the addresses of its members by broker id.
 *
 * <p>Source: wire spec, requests-core, "Route". Acting masters and zones are unknown to 4.x.
 */
public record BrokerData(
        @Wire.Default String cluster,
        String brokerName,
        SortedMap<Long, String> brokerAddrs, // ip:port by broker id
        boolean enableActingMaster,
        @Wire.Sparse String zoneName) // empty: none
        implements BoundBody {

    /** Broker id of the master. */
    public static final long MASTER_ID = 0;

    public BrokerData {
        brokerAddrs = Collections.unmodifiableSortedMap(new TreeMap<>(brokerAddrs));
    }

    /** A group without zone or acting master. */
    public static BrokerData of(
            String cluster, String brokerName, SortedMap<Long, String> brokerAddrs) {
        return new BrokerData(cluster, brokerName, brokerAddrs, false, "");
    }

    /** The address of the master. */
    public Optional<String> masterAddress() {
        return Optional.ofNullable(brokerAddrs.get(MASTER_ID));
    }
}
