package io.apogeemq.remoting.protocol.namesrv;

import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.util.List;
import java.util.Map;

/**
 * Body of the reply to GET_BROKER_CLUSTER_INFO (106): all broker groups, and the names per cluster.
 *
 * <p>Source: wire spec, requests-namesrv, section 7.
 */
public record ClusterInfo(
        Map<String, BrokerData> brokerAddrTable, // by broker name
        Map<String, List<String>> clusterAddrTable) // broker names by cluster
        implements BoundBody {

    public ClusterInfo {
        brokerAddrTable = Map.copyOf(brokerAddrTable);
        clusterAddrTable = Map.copyOf(clusterAddrTable);
    }

    /** Reads the body, with quoted or unquoted broker ids. */
    public static ClusterInfo fromJson(byte[] body) {
        return WireJson.read(body, ClusterInfo.class);
    }
}
