package io.apogeemq.broker.member;

import io.apogeemq.broker.config.BrokerIdentity;
import io.apogeemq.broker.failover.Master;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.BrokerNameHeader;
import io.apogeemq.remoting.protocol.namesrv.BrokerMemberGroup;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.route.BrokerData;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Asks the name servers for the brokers with this name.
 *
 * <p>Threads: any that may wait for the network.
 */
public final class GroupMembers {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final long MASTER_ID = 0;

    private final BrokerCalls calls;
    private volatile BrokerIdentity identity; // written by: admin
    private volatile List<String> nameServers; // written by: admin

    public GroupMembers(
            BrokerIdentity identity, List<String> nameServers, Caller client, Clock clock) {
        this(identity, nameServers, new BrokerCalls(client, TIMEOUT, clock));
    }

    public GroupMembers(BrokerIdentity identity, List<String> nameServers, BrokerCalls calls) {
        this.identity = identity;
        this.nameServers = List.copyOf(nameServers);
        this.calls = calls;
    }

    /** @throws RequestRefused if a request is meant for another replica set */
    public static void requireSameName(
            BrokerIdentity identity, String clusterName, String brokerName) {
        if (!clusterName.equals(identity.clusterName())
                || !brokerName.equals(identity.brokerName())) {
            throw RequestRefused.invalid(
                    "this is broker '"
                            + identity.brokerName()
                            + "' of cluster '"
                            + identity.clusterName()
                            + "', not '"
                            + brokerName
                            + "' of '"
                            + clusterName
                            + "'");
        }
    }

    /** Takes addresses that have changed at run time. */
    public void change(BrokerIdentity advertised, List<String> addresses) {
        identity = advertised;
        nameServers = List.copyOf(addresses);
    }

    /**
     * The master; empty if no name server that responds knows one, or if they
     * still name this broker, which was the master before.
     */
    public Optional<Master> master() {
        return ask().master();
    }

    /** The addresses of the other slaves for clients. */
    public List<String> slaves() {
        return ask().slaves();
    }

    /**
     * The other members that the name servers know.
     *
     * @param isAnswered whether any name server has answered
     * @param problem why one has not; empty if all have
     */
    public record Known(
            Optional<Master> master, List<String> slaves, boolean isAnswered, String problem) {}

    public Known ask() {
        return ask(identity.brokerName());
    }

    /** The same for any replica set of this cluster. */
    public Known ask(String brokerName) {
        Map<Long, String> members = new TreeMap<>();
        boolean isAnswered = false;
        String problem = "";
        for (String nameServer : nameServers) {
            try {
                members.putAll(ask(nameServer, brokerName));
                isAnswered = true;
            } catch (IOException e) {
                problem = e.getMessage(); // another one may know
            }
        }
        members.values().removeIf(identity.address()::equals);
        Optional<Master> master =
                Optional.ofNullable(members.remove(MASTER_ID)).map(Master::configured);
        return new Known(master, List.copyOf(members.values()), isAnswered, problem);
    }

    private Map<Long, String> ask(String nameServer, String brokerName) throws IOException {
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.GET_BROKER_MEMBER_GROUP,
                        new BrokerNameHeader(identity.clusterName(), brokerName));
        try {
            Response response = calls.call(nameServer, request);
            if (response.isSuccess()) {
                return BrokerMemberGroup.fromJson(response.body()).brokerAddrs();
            }
        } catch (IOException e) {
            // 4.9 does not answer requests that it does not know.
        }
        return askForAll(nameServer, brokerName);
    }

    /** Name servers of RocketMQ 4.x only list all brokers. */
    private Map<Long, String> askForAll(String nameServer, String brokerName) throws IOException {
        Response response =
                calls.call(
                        nameServer, RemotingCommand.request(RequestCode.GET_BROKER_CLUSTER_INFO));
        if (response.isUnsupported()) {
            return Map.of(); // asking again can't help
        }
        if (!response.isSuccess()) {
            throw new IOException("name server '" + nameServer + "' refuses: " + response.remark());
        }
        BrokerData group = ClusterInfo.fromJson(response.body()).brokerAddrTable().get(brokerName);
        return group == null ? Map.of() : group.brokerAddrs();
    }
}
