package io.apogeemq.namesrv.route;

import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import java.util.Map;
import java.util.Optional;

/** What the name server of another node knows by itself. Immutable. */
record PeerView(ClusterInfo cluster, HeaderFields fields) {
    static RemotingCommand request() {
        return RemotingCommand.request(
                RequestCode.GET_BROKER_CLUSTER_INFO, out -> out.put(NodeLookup.OWN, true));
    }

    /** The header of this name server's answer. */
    static CommandHeader headerOf(RouteTable routes) {
        Map<String, LiveBroker> masters = routes.liveness().heardMasters();
        boolean isTroubled = routes.isTroubled();
        return out -> {
            out.put(NodeLookup.TROUBLED, isTroubled);
            masters.forEach(
                    (set, it) ->
                            out.put(NodeLookup.EPOCH_OF + set, it.dataVersion().stateVersion()));
        };
    }

    static PeerView read(Response answer) {
        return new PeerView(ClusterInfo.fromJson(answer.body()), answer.fields());
    }

    boolean isTroubled() {
        return fields.booleanOr(NodeLookup.TROUBLED, false);
    }

    /** Negative if it tells none. */
    long epoch(String set) {
        return fields.longOr(NodeLookup.EPOCH_OF + set, -1);
    }

    /** The node of the master that it hears. */
    Optional<String> masterNode(String set) {
        return Optional.ofNullable(cluster.brokerAddrTable().get(set))
                .filter(it -> epoch(set) >= 0)
                .flatMap(BrokerData::masterAddress)
                .map(HostAndPort::hostOf);
    }

    boolean hasBrokerOn(String node) {
        return cluster.brokerAddrTable().values().stream()
                .flatMap(it -> it.brokerAddrs().values().stream())
                .anyMatch(it -> HostAndPort.hostOf(it).equals(node));
    }
}
