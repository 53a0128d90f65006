package io.apogeemq.e2e.languages;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * The secured nodes mq1 to mq3 of the guide, and a host on which programs in any language find their names.
 * Without namespaces the test is skipped.
 *
 * @param printed the output of {@code initCluster}
 */
record NamedNodes(Path folder, ThreeNodes nodes, Host desk, String printed)
        implements AutoCloseable {
    static final String USER = "shop";
    static final String PASSWORD = "password-of-the-shop";
    static final String NAME_SERVERS = "mq1:9876;mq2:9876;mq3:9876";
    static final String NAME_SERVERS_FOR_GO = NAME_SERVERS.replace("mq", "http://mq");

    private static final String SHARED_NAME = "mq.test";
    static final String ENDPOINT = SHARED_NAME + ":8081";

    /** Runs {@code initCluster}, and starts nothing. */
    static NamedNodes create(Path folder, Network network) throws IOException {
        assumeTrue(network.obstacle().isEmpty(), () -> "no namespaces: " + network.obstacle());
        Map<String, Host> hosts = new TreeMap<>();
        for (int i = 1; i <= 3; i++) {
            hosts.put("mq" + i, network.newHost());
        }
        Host desk = network.newHost();
        var nodes =
                new ThreeNodes(folder, desk, hosts, Install.shared(), "--sharedName", SHARED_NAME);
        Path names = folder.resolve("hosts");
        Files.write(
                names,
                hosts.values().stream().map(it -> it.ip() + " " + SHARED_NAME).toList(),
                APPEND);
        return new NamedNodes(
                folder,
                nodes,
                knowing(names, desk),
                Files.readString(folder.resolve("mqadmin.out")));
    }

    /** Only the started process sees the mount. */
    private static Host knowing(Path names, Host host) {
        // gRPC's own resolver would find only one address of the shared name in this file.
        String resolver = "export GRPC_DNS_RESOLVER=native RESOLV_MULTI=on; ";
        String script = resolver + "mount --bind \"$0\" /etc/hosts; exec \"$@\"";
        return new Host(
                host.ip(),
                host.command("unshare", "--mount", "sh", "-ec", script, names.toString()));
    }

    void start() {
        nodes.names().forEach(nodes::start);
        nodes.mqadmin("checkNodes --wait 180");
    }

    /** Creates these topics, each with its group, and the user, who may use only them. */
    void admit(Map<String, String> groupsByTopic) throws IOException {
        var topics = new StringBuilder("topics:\n");
        var groups = new StringBuilder("groups:\n");
        var user =
                new StringBuilder(
                        "users:\n  " + USER + ":\n    passwordFile: secret\n    rules:\n");
        groupsByTopic.forEach(
                (topic, group) -> {
                    topics.append("  " + topic + ": {queues: 2}\n");
                    groups.append("  " + group + ": {retryMaxTimes: 16}\n");
                    user.append(
                            "      - {resource: \"Topic:" + topic + "\", actions: [Pub, Sub]}\n");
                    user.append("      - {resource: \"Group:" + group + "\", actions: [Sub]}\n");
                });
        Files.writeString(folder.resolve("secret"), PASSWORD);
        Files.writeString(folder.resolve("shop.yaml"), topics.append(groups).append(user));
        nodes.mqadmin("apply -f shop.yaml --wait 120");
    }

    Path authority() {
        return folder.resolve("cluster/admin/ca.pem");
    }

    @Override
    public void close() {
        nodes.close();
    }
}
