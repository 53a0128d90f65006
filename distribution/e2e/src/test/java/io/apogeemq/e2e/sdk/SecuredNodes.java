package io.apogeemq.e2e.sdk;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OurClients;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.Received;
import io.apogeemq.e2e.failover.Network;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.tls.ClientTls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The three nodes of {@code initCluster}, with TLS and access control. The first is killed before any SDK starts.
 * SDKs get an ordinary user and the shared name, whose first address is that of the dead node.
 */
final class SecuredNodes extends SdkCluster {
    static final Credentials USER = new Credentials("application", "password-of-the-application");
    static final String SHARED_NAME = ThreeNodes.SHARED_NAME;

    private final Path folder;
    private final Network network;
    private ThreeNodes nodes; // null, as the next two, if the start has failed before
    private AdminClient admin;
    private OurClients clients;

    SecuredNodes(Path folder) throws IOException {
        this(folder, true);
    }

    /** The same before the kill. */
    static SecuredNodes whole(Path folder) throws IOException {
        return new SecuredNodes(folder, false);
    }

    private SecuredNodes(Path folder, boolean killsFirst) throws IOException {
        this.folder = folder.toAbsolutePath();
        this.network = new Network(this.folder.resolve("network"));
        try {
            startNodes();
            connect();
            if (killsFirst) {
                killFirstNode();
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    private void startNodes() throws IOException {
        Map<String, Host> hosts =
                network.obstacle().isPresent()
                        ? ThreeNodes.onLoopback(Host.LOCAL)
                        : Stream.generate(network::newHost)
                                .limit(3)
                                .collect(Collectors.toMap(Host::ip, it -> it));
        nodes =
                new ThreeNodes(
                        folder,
                        network.local(),
                        hosts,
                        Install.shared(),
                        "--sharedName",
                        SHARED_NAME);
        Files.write(
                folder.resolve("hosts"),
                addresses().stream().map(it -> it + " " + SHARED_NAME).toList(),
                StandardOpenOption.APPEND);
        Files.writeString(folder.resolve("user.secret"), USER.secretKey());
        Files.writeString(
                folder.resolve("user.yaml"),
                """
                users:
                  %s:
                    passwordFile: user.secret
                    rules:
                      - {resource: "Topic:*", actions: [Pub, Sub]}
                      - {resource: "Group:*", actions: [Sub]}
                """
                        .formatted(USER.accessKey()));
        nodes.configure(QUICK_CHECKS);
        nodes.names().forEach(nodes::start);
        nodes.mqadmin("checkNodes --wait 180");
        nodes.mqadmin("apply -f user.yaml --wait 120");
    }

    private void connect() {
        String nameServers = nodes.addresses(ClusterPlan.NAME_SERVER_PORT);
        clients = new OurClients(nameServers);
        admin =
                AdminClient.connect(
                        nameServers,
                        it ->
                                it.credentials(nodes.administrator())
                                        .tls(tls())
                                        .requestTimeout(Deadline.LONG));
    }

    void killFirstNode() {
        String dead = addresses().get(0);
        nodes.mqadmin("checkNodes --wait 180 --stop " + dead);
        nodes.process(dead).kill();
        Deadline.awaitServers(
                () -> masters().stream().filter(it -> !it.startsWith(dead + ':')).count() == 3,
                () -> "no failover: " + masters());
        // A change is confirmed only when the set has given up on its dead member.
        nodes.awaitAnswer("updateTopic -c DefaultCluster -t settled", 0);
    }

    /** Of the shared name. */
    List<String> addresses() {
        return nodes.names();
    }

    /** For a JVM that must find the shared name. */
    String hostsOption() {
        return nodes.hostsOption();
    }

    Path authority() {
        return folder.resolve("cluster/admin/ca.pem");
    }

    private ClientTls tls() {
        return ClientTls.trusting(authority());
    }

    /** Apache's remoting client, as the ordinary user. */
    PeerProcess startApachesClient() {
        PeerProcess client =
                PeerProcess.start(
                        Peer.ROCKETMQ_5,
                        folder.resolve("apache"),
                        // Its first send would fail at the dead node's NameServer.
                        nodes.addresses(ClusterPlan.NAME_SERVER_PORT).split(";", 2)[1],
                        nodes.optionsOfApachesClient());
        client.signAs(USER);
        return client;
    }

    /** What an SDK is given. */
    String endpoint() {
        return SHARED_NAME + ':' + ClusterPlan.GRPC_PORT;
    }

    /** The settings of a scenario of the Java SDK. */
    String javaAccess() {
        return "endpoints=%s tls=true accessKey=%s secretKey=%s"
                .formatted(endpoint(), USER.accessKey(), USER.secretKey());
    }

    /** The variables of {@code witness.js}. */
    Map<String, String> nodeAccess() {
        return Map.of(
                "ENDPOINTS", endpoint(),
                "ADDRESSES", String.join(",", addresses()),
                "GRPC_DEFAULT_SSL_ROOTS_FILE_PATH", authority().toString(),
                "ACCESS_KEY", USER.accessKey(),
                "SECRET_KEY", USER.secretKey());
    }

    @Override
    List<String> masters() {
        return admin.cluster().masters().stream()
                .sorted(Comparator.comparing(BrokerNode::brokerName))
                .map(BrokerNode::address)
                .toList();
    }

    @Override
    AdminClient admin() {
        return admin;
    }

    @Override
    Producer producer(UnaryOperator<Producer.Builder> settings) {
        return clients.producer(it -> settings.apply(it.credentials(USER).tls(tls())));
    }

    /** As the administrator, who may also read the dead letters of other groups. */
    @Override
    void consume(String group, String topic, Received into) {
        clients.pushConsumer(
                group,
                it ->
                        it.credentials(nodes.administrator())
                                .tls(tls())
                                .subscribe(topic)
                                .listener(into::take));
    }

    @Override
    public void close() {
        try (network) {
            if (admin != null) {
                clients.close();
                admin.close();
            }
        } finally {
            if (nodes != null) {
                nodes.close();
            }
        }
    }
}
