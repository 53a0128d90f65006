package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.cluster.Registry;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.metadata.UsersFile;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.admin.Topics;
import io.apogeemq.common.access.Rule;
import io.apogeemq.remoting.client.HostAndPort;
import io.apogeemq.remoting.protocol.user.AclInfo;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Apache's cluster as nodes must know it before they run beside it.
 *
 * @param settings those of each master and slave
 */
public record OldCluster(AdminClient admin, Map<BrokerNode, Map<String, String>> settings) {

    /** @throws CommandFailed unless every broker answers, and every replica set has its master */
    public static OldCluster read(AdminClient admin, Fanout fanout) {
        List<BrokerNode> brokers = admin.cluster().brokers();
        if (brokers.isEmpty()) {
            throw new CommandFailed("no broker is registered with these NameServers");
        }
        var answers =
                Asked.each(
                        fanout,
                        brokers,
                        BrokerNode::address,
                        it -> admin.cluster().brokerConfig(it.address()));
        Map<BrokerNode, Map<String, String>> settings = new LinkedHashMap<>();
        for (int i = 0; i < brokers.size(); i++) {
            var asked = answers.get(i);
            requireAdmitted(asked);
            settings.put(
                    brokers.get(i),
                    asked.answer()
                            .orElseThrow(
                                    () ->
                                            new CommandFailed(
                                                    "the old broker %s can't be asked (%s); start it, or add --oldTls if it requires TLS"
                                                            .formatted(
                                                                    asked.server(),
                                                                    asked.problem()))));
        }
        for (BrokerNode first : Registry.onePerSet(brokers)) {
            if (!first.isMaster()) {
                throw new CommandFailed(
                        "the old broker '" + first.brokerName() + "' has no master; start it");
            }
        }
        return new OldCluster(admin, settings);
    }

    /** @throws CommandFailed if the broker's access control has refused the question */
    public static void requireAdmitted(Asked<?> broker) {
        if (broker.isDenied()) {
            throw new CommandFailed(
                    "the broker %s refuses this user (%s). Write the accessKey and secretKey of its administrator into a file, and add --credentials FILE. That is an account with 'admin: true' in plain_acl.yml, or a super user of 5.x"
                            .formatted(broker.server(), broker.problem()));
        }
    }

    /** Whether a broker with these settings refuses clients without credentials. */
    public static boolean isGuarded(Map<String, String> settings) {
        return isOn(settings, "aclEnable") || isOn(settings, "authenticationEnabled");
    }

    private static boolean isOn(Map<String, String> settings, String key) {
        return "true".equals(settings.get(key));
    }

    public boolean isGuarded() {
        return settings.values().stream().anyMatch(OldCluster::isGuarded);
    }

    /** Whether the passwords are in files, which no request tells. */
    public boolean hasAclFile() {
        return settings.values().stream().anyMatch(it -> isOn(it, "aclEnable"));
    }

    public SortedSet<String> all(Function<BrokerNode, String> part) {
        return settings.keySet().stream().map(part).collect(Collectors.toCollection(TreeSet::new));
    }

    /** From where the brokers will register. */
    public SortedSet<String> ipAddresses() {
        SortedSet<String> found = new TreeSet<>();
        for (String host : all(it -> HostAndPort.hostOf(it.address()))) {
            try {
                for (InetAddress address : InetAddress.getAllByName(host)) {
                    found.add(address.getHostAddress());
                }
            } catch (UnknownHostException e) {
                throw new CommandFailed(
                        "the name '" + host + "' of an old broker is unknown on this machine");
            }
        }
        return found;
    }

    /**
     * What nodes with these settings must change.
     *
     * @param accepted keys whose values may differ
     */
    public Map<String, String> settingsOver(
            Map<String, String> nodes, Collection<String> accepted) {
        Map<String, String> merged = new HashMap<>(nodes);
        Map<String, String> carried = new TreeMap<>();
        for (Map<String, String> old : settings.values()) {
            carried.putAll(CarriedSettings.wanted(old, merged));
            merged.putAll(carried);
        }
        carried.keySet().removeAll(accepted);
        for (Map<String, String> old : settings.values()) {
            for (String key : CarriedSettings.required(old, merged).keySet()) {
                if (!accepted.contains(key)) {
                    throw new CommandFailed(
                            "the old brokers differ in %s; give them one value, or keep that of the nodes with --accept %1$s"
                                    .formatted(key));
                }
            }
        }
        return carried;
    }

    /** These accounts, and the users that the masters of 5.x have stored. */
    public UsersFile users(List<UsersFile> accounts) {
        List<UsersFile> parts = new ArrayList<>(accounts);
        settings.forEach(
                (broker, own) -> {
                    if (broker.isMaster() && isOn(own, "authenticationEnabled")) {
                        UsersFile stored = UsersFile.of(admin.users(), broker.address());
                        parts.add(
                                isOn(own, "authorizationEnabled")
                                        ? stored
                                        : stored.allowedEverything());
                    }
                });
        Map<String, UserInfo> users = new TreeMap<>();
        Map<String, List<Rule>> rules = new TreeMap<>();
        for (UsersFile part : parts) {
            Map<String, List<Rule>> own =
                    part.acls().stream()
                            .collect(Collectors.toMap(AclInfo::username, AclInfo::rules));
            for (UserInfo user : part.users()) {
                String name = user.username();
                List<Rule> its = own.getOrDefault(name, List.of());
                if (!users.computeIfAbsent(name, any -> user).equals(user)
                        || !Set.copyOf(rules.computeIfAbsent(name, any -> its))
                                .equals(Set.copyOf(its))) {
                    throw new CommandFailed(
                            "the old brokers differ in the password or the rights of user '%s', and nodes share their users; make them equal with copyUser and copyAcl"
                                    .formatted(name));
                }
            }
        }
        rules.values().removeIf(List::isEmpty);
        return new UsersFile(
                List.copyOf(users.values()),
                rules.entrySet().stream()
                        .map(it -> AclInfo.of(it.getKey(), it.getValue()))
                        .toList());
    }

    /** The topics for which this NameServer tells producers their queues, whatever the route says. */
    public static Set<String> withOrderConf(AdminClient admin, String nameServer) {
        Set<String> topics = admin.nameServers().list(nameServer, Topics.ORDER_NAMESPACE).keySet();
        return topics.isEmpty()
                        || isOn(admin.nameServers().config(nameServer), "orderMessageEnable")
                ? topics
                : Set.of();
    }

    /** Why such topics can't move, and what to do. */
    public static CommandFailed refusalOfOrderConf(Collection<String> topics) {
        return new CommandFailed(
                "Apache's NameServers have an orderTopicConf for %s, so producers ignore the routes there, and keys would change their queues at the nodes' NameServers. For each, stop its producers, let its groups catch up, and run: mqadmin updateOrderConf -n OLD_NAMESERVERS -m delete -t TOPIC"
                        .formatted(new TreeSet<>(topics)));
    }
}
