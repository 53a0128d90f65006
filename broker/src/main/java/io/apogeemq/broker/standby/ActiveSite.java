package io.apogeemq.broker.standby;

import io.apogeemq.broker.failover.Master;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.member.BrokerCalls;
import io.apogeemq.broker.member.GroupMembers;
import io.apogeemq.broker.site.Site;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.replica.ReadLogRequestHeader;
import io.apogeemq.remoting.protocol.replica.SiteSwitch;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The master of the other site, as a standby or the {@link SiteFence} finds and calls it.
 *
 * <p>Threads: any that may wait for the network.
 */
final class ActiveSite {
    /** The first call also connects, with a TLS handshake. */
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(6); // a confirmation takes 4

    private final FeatureHost host;
    private final Site site;

    ActiveSite(FeatureHost host, Site site) {
        this.host = host;
        this.site = site;
    }

    /** @throws IOException if no name server there answers, or none knows one */
    Master master() throws IOException {
        var calls = new BrokerCalls(host.client(), LOOKUP_TIMEOUT, host.clock());
        List<String> nameServers = site.otherNameServers();
        GroupMembers.Known known = new GroupMembers(host.identity(), nameServers, calls).ask();
        String why = nameServers.isEmpty() ? "set standbyOf" : known.problem();
        return known.master()
                .orElseThrow(
                        () ->
                                new IOException(
                                        "no NameServer of "
                                                + nameServers
                                                + " names a master for this broker name"
                                                + (why.isEmpty() ? "" : ": " + why)));
    }

    /**
     * @throws IOException if it does not answer
     * @throws RequestRefused if it refuses, which shows that it may take messages
     */
    Response status(String address, CommandHeader header) throws IOException {
        String refusal;
        try {
            Response response =
                    calls().call(
                                    address,
                                    RemotingCommand.request(RequestCode.GET_SITE_STATUS, header));
            if (response.isSuccess()) {
                return response;
            }
            refusal = response.remark();
        } catch (BrokerCalls.Denied e) {
            refusal = e.getMessage();
        }
        throw RequestRefused.unavailable(
                "master '"
                        + address
                        + "' of the other site runs, but refuses; try again, or stop it: "
                        + refusal);
    }

    /**
     * A name server names a master whatever its cluster is.
     *
     * @throws IOException if the master at this address belongs to another cluster, or does not say
     */
    void requireSameCluster(String address) throws IOException {
        var calls = new BrokerCalls(host.client(), LOOKUP_TIMEOUT, host.clock());
        var own = host.identity();
        // Each release that has sites compares the names in this request.
        var header = new ReadLogRequestHeader(own.clusterName(), own.brokerName(), 0, 1);
        Response answer =
                calls.call(address, RemotingCommand.request(RequestCode.READ_LOG, header));
        if (answer.code() == ResponseCode.INVALID_PARAMETER) {
            throw new IOException("'" + address + "' says: " + answer.remark());
        }
    }

    /** The broker names of the cluster there, also those that are down, as far as its name servers answer. */
    Set<String> brokerNames() {
        var calls = new BrokerCalls(host.client(), LOOKUP_TIMEOUT, host.clock());
        String cluster = host.identity().clusterName();
        Set<String> names = new TreeSet<>();
        for (String nameServer : site.otherNameServers()) {
            try {
                names.addAll(
                        ClusterInfo.fromJson(
                                        calls.body(nameServer, RequestCode.GET_BROKER_CLUSTER_INFO))
                                .clusterAddrTable()
                                .getOrDefault(cluster, List.of()));
                WireJson.read(
                                calls.body(nameServer, RequestCode.GET_GONE_BROKERS),
                                GoneBrokers.class)
                        .names()
                        .stream()
                        .filter(it -> it.cluster().equals(cluster) && !it.wasClosed())
                        .forEach(it -> names.add(it.brokerName()));
            } catch (IOException e) {
                // Another one may answer, and RocketMQ's knows only the first request.
            }
        }
        return names;
    }

    void handOver(String address, SiteSwitch step) throws IOException {
        calls().body(address, RequestCode.HAND_OVER_SITE, step.toJson());
    }

    private BrokerCalls calls() {
        return new BrokerCalls(host.client(), CALL_TIMEOUT, host.clock());
    }
}
