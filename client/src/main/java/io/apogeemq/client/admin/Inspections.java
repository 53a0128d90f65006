package io.apogeemq.client.admin;

import io.apogeemq.client.connection.ClientConnections;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.controller.StoredPlan;
import io.apogeemq.remoting.protocol.group.ConsumerGroupHeader;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.protocol.guard.AccessState;
import io.apogeemq.remoting.protocol.guard.AdministratorVersions;
import io.apogeemq.remoting.protocol.guard.Identity;
import io.apogeemq.remoting.protocol.guard.ToleratedClients;
import io.apogeemq.remoting.protocol.inspect.BrokerInspection;
import io.apogeemq.remoting.protocol.inspect.GoneBrokers;
import io.apogeemq.remoting.protocol.inspect.GroupInspection;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.protocol.inspect.Vitals;
import io.apogeemq.remoting.protocol.namesrv.ClusterInfo;
import io.apogeemq.remoting.protocol.namesrv.TopicList;
import io.apogeemq.remoting.protocol.route.GetRouteInfoRequestHeader;
import io.apogeemq.remoting.protocol.route.NodeLookup;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.user.PasswordComparison;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Questions for a diagnosis. Each goes to one server, so that the caller can ask all at once and
 * compare their answers. None changes anything.
 *
 * <p>Threads and errors: see {@link AdminClient}.
 */
public final class Inspections {
    private final AdminCalls calls;

    /** @param timeout of each request */
    public Inspections(ClientConnections connections, Duration timeout) {
        this.calls = new AdminCalls(connections, timeout);
    }

    /** The brokers that one NameServer knows, sorted by name and id. */
    public List<BrokerNode> brokersAt(String nameServer) {
        return brokersAt(nameServer, CommandHeader.EMPTY);
    }

    /** The same without those that the NameServer of a node knows only from other nodes. */
    public List<BrokerNode> brokersHeardAt(String nameServer) {
        return brokersAt(nameServer, out -> out.put(NodeLookup.OWN, true));
    }

    private List<BrokerNode> brokersAt(String nameServer, CommandHeader header) {
        byte[] body =
                calls.ask(
                                "the list of brokers",
                                nameServer,
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                header)
                        .body();
        return BrokerNode.membersOf(
                new TreeMap<>(ClusterInfo.fromJson(body).brokerAddrTable()).values());
    }

    /** The broker names that one NameServer has lost. RocketMQ's NameServers refuse this. */
    public GoneBrokers goneAt(String nameServer) {
        return calls.ask("the list of lost brokers", nameServer, RequestCode.GET_GONE_BROKERS)
                .as(GoneBrokers.class);
    }

    /** What the node of one name server has of its cluster. Other name servers don't support this. */
    public NodeState nodeAt(String nameServer) {
        return calls.ask("the state of the node", nameServer, RequestCode.GET_NODE_STATE)
                .as(NodeState.class);
    }

    /** The same of the first name server that answers. */
    public NodeState anyNode() {
        return calls.askNameServers(
                        "the state of a node", RequestCode.GET_NODE_STATE, CommandHeader.EMPTY)
                .as(NodeState.class);
    }

    /** The plan of the nodes, as one controller has it. */
    public StoredPlan planAt(String controller) {
        return calls.ask("the plan of the nodes", controller, RequestCode.GET_PLAN)
                .as(StoredPlan.class);
    }

    /** The topics that one NameServer knows. */
    public Set<String> topicsAt(String nameServer) {
        int code = RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER;
        Answer answer = calls.ask("the list of topics", nameServer, code);
        return Set.copyOf(answer.as(TopicList.class).topicList());
    }

    /** The route of a topic at one NameServer; empty if it knows none. */
    public Optional<TopicRouteData> routeAt(String nameServer, String topic) {
        String what = "the route of topic '" + topic + "'";
        var header = new GetRouteInfoRequestHeader(topic, true, "", false);
        return AdminCalls.unless(
                        ResponseCode.TOPIC_NOT_EXIST,
                        () ->
                                calls.ask(
                                        what,
                                        nameServer,
                                        RequestCode.GET_ROUTEINFO_BY_TOPIC,
                                        header))
                .map(answer -> TopicRouteData.fromJson(answer.body()));
    }

    /** The groups of a broker that are in trouble. RocketMQ's brokers refuse this. */
    public BrokerInspection broker(String brokerAddress, BrokerInspection.Query query) {
        return calls.ask(
                        "the inspection of the broker",
                        brokerAddress,
                        RequestCode.INSPECT_BROKER,
                        query)
                .as(BrokerInspection.class);
    }

    /** Whom a server takes this client for. RocketMQ's servers refuse this. */
    public Identity identity(String serverAddress) {
        return calls.ask("the question who is asking", serverAddress, RequestCode.WHO_AM_I)
                .as(Identity.class);
    }

    /** What a broker, NameServer or controller lets whom do. RocketMQ's servers refuse this. */
    public AccessState access(String serverAddress) {
        return calls.ask("the state of access control", serverAddress, RequestCode.GET_ACCESS_STATE)
                .as(AccessState.class);
    }

    /** Whom a broker or NameServer serves only because it stands open. */
    public ToleratedClients tolerated(String serverAddress) {
        return calls.ask(
                        "the request for the tolerated clients",
                        serverAddress,
                        RequestCode.GET_TOLERATED_CLIENTS)
                .as(ToleratedClients.class);
    }

    /** What a broker, NameServer or controller refuses, and whether it is well. RocketMQ's servers refuse this. */
    public Vitals.Report vitals(String serverAddress) {
        return calls.ask("the request for the vitals", serverAddress, RequestCode.GET_VITALS)
                .as(body -> WireJson.object(body).as(Vitals.Report.class));
    }

    /** The last lines, up to 1 MiB, that a server has logged; for super users. RocketMQ's servers refuse this. */
    public String recentLog(String serverAddress) {
        return calls.ask("the recent log", serverAddress, RequestCode.GET_RECENT_LOG)
                .as(body -> new String(body, StandardCharsets.UTF_8));
    }

    /** What holds a group back on one broker. RocketMQ's brokers refuse this. */
    public GroupInspection group(String brokerAddress, String group) {
        return calls.ask(
                        "the inspection of group '" + group + "'",
                        brokerAddress,
                        RequestCode.INSPECT_GROUP,
                        new ConsumerGroupHeader(group))
                .as(GroupInspection.class);
    }

    /** All groups with their pauses. A RocketMQ broker that is asked for a single group creates it. */
    public SubscriptionGroupTable groupTable(String brokerAddress) {
        return calls.ask(
                        "the list of groups",
                        brokerAddress,
                        RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG)
                .as(SubscriptionGroupTable::fromJson);
    }

    /** What a member says about itself, relayed by a broker to which it is connected. */
    public ConsumerRunningInfo member(String brokerAddress, String group, String clientId) {
        return new Cluster(calls).consumerState(brokerAddress, group, clientId, false);
    }

    /** Whether two brokers have the same passwords for all these users. Neither reveals one. Only a super user may ask. */
    public boolean haveSamePasswords(
            String brokerAddress, String otherAddress, List<String> users) {
        PasswordComparison first = compare(brokerAddress, users, "");
        PasswordComparison second = compare(otherAddress, users, first.own());
        return compare(brokerAddress, List.of(), second.own()).other().equals(second.other());
    }

    private PasswordComparison compare(String brokerAddress, List<String> users, String other) {
        byte[] body = WireJson.bytes(new PasswordComparison(users, "", other));
        return calls.ask(
                        "the comparison of passwords",
                        brokerAddress,
                        RequestCode.COMPARE_PASSWORDS,
                        body)
                .as(PasswordComparison.class);
    }

    /** Which versions of the super users a server takes. Only a super user may ask. */
    public AdministratorVersions administrators(String serverAddress) {
        return calls.ask(
                        "the request for the super users",
                        serverAddress,
                        RequestCode.GET_ADMINISTRATORS)
                .as(AdministratorVersions.class);
    }
}
