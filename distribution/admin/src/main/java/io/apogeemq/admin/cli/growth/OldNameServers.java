package io.apogeemq.admin.cli.growth;

import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.migrate.OldCluster;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.tls.ClientTls;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells Apache's NameServers from those of the nodes, by name or by IP address. Threads: safe for any thread. */
public final class OldNameServers {
    private final Invocation call;
    private final Map<String, Object> sockets = new ConcurrentHashMap<>();
    private final List<String> ours;
    private final List<String> old;
    private final List<String> inUse;
    private Set<String> withOrderConf; // guarded by this; null: not asked yet

    /** Those of the context, and the others with which the old brokers register. */
    public OldNameServers(Invocation call, MixedCluster cluster) {
        this.call = call;
        this.ours = call.admin().nameServers().addresses();
        Set<Object> seen = new HashSet<>();
        Predicate<String> isNew =
                it -> HostAndPort.isValid(it) && !isOurs(it) && seen.add(socket(it));
        this.inUse =
                Asked.answers(
                                Asked.each(
                                        call.fanout(),
                                        cluster.oldSets(),
                                        BrokerNode::address,
                                        it -> call.admin().cluster().brokerConfig(it.address())))
                        .flatMap(it -> of(it).stream())
                        .filter(isNew)
                        .toList();
        List<String> named =
                call.context().map(it -> it.oldServers(Context.OLD_NAME_SERVERS)).orElse(List.of());
        this.old = Stream.concat(inUse.stream(), named.stream().filter(isNew)).toList();
    }

    /** Those in a broker's settings. */
    public static List<String> of(Map<String, String> settings) {
        return ClusterPlan.split(settings.getOrDefault("namesrvAddr", ""));
    }

    public List<String> addresses() {
        return old;
    }

    public boolean isOld(String address) {
        return isAmong(old, address);
    }

    public boolean isOurs(String address) {
        return isAmong(ours, address);
    }

    private boolean isAmong(List<String> servers, String address) {
        return servers.stream().map(this::socket).anyMatch(socket(address)::equals);
    }

    private Object socket(String address) {
        return sockets.computeIfAbsent(
                address,
                it ->
                        HostAndPort.isValid(it)
                                ? new InetSocketAddress(
                                        HostAndPort.hostOf(it), HostAndPort.portOf(it))
                                : it);
    }

    /** Only those count with which the old brokers still register. They get no signature, since a broker has named them. */
    synchronized boolean haveOrderConf(String topic) {
        if (inUse.isEmpty() || call.names("accept").contains("orderTopicConf")) {
            return false;
        }
        if (withOrderConf == null) {
            ClientTls tls = call.context().map(Context::oldTls).orElse(ClientTls.OFF);
            List<Asked<Set<String>>> answers =
                    Asked.each(
                            call.fanout(),
                            inUse,
                            address -> {
                                try (AdminClient admin =
                                        AdminClient.connect(
                                                address,
                                                it -> it.credentials(Credentials.NONE).tls(tls))) {
                                    return OldCluster.withOrderConf(admin, address);
                                }
                            });
            if (Asked.answers(answers).findAny().isEmpty()) {
                throw new CommandFailed(
                        "Apache's NameServers %s don't tell whether the topic has an orderTopicConf (%s); start one, or add --accept orderTopicConf"
                                .formatted(inUse, answers.get(0).problem()));
            }
            withOrderConf = Asked.answers(answers).flatMap(Set::stream).collect(Collectors.toSet());
        }
        return withOrderConf.contains(topic);
    }
}
