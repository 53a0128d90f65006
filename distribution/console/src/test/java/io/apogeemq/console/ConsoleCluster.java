package io.apogeemq.console;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.MqAdmin;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.inspect.NodeState;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A NameServer, brokers and a console in this process, on free ports of loopback. */
public final class ConsoleCluster implements AutoCloseable {
    public static final Credentials ROOT = new Credentials("root", "r00t-passw0rd");
    public static final String INNER_SECRET = "inner-passw0rd";

    private static final Map<String, String> ACCESS =
            Map.of(
                    "authorizationEnabled", "true",
                    "initAuthenticationUser",
                            "{\"username\":\"root\",\"password\":\"" + ROOT.secretKey() + "\"}",
                    "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"servers\",\"secretKey\":\"" + INNER_SECRET + "\"}");

    private final Path home;
    private final Map<String, String> access;
    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final Map<String, BrokerServer> brokers = new LinkedHashMap<>();
    private final NamesrvServer nameServer;
    private final AdminClient admin;
    private final Console console;

    /** Starts with one broker, broker-a, which gets these settings as {@code key=value}. */
    public ConsoleCluster(Path home, String... settings) {
        this(home, false, Optional.empty(), settings);
    }

    /** The same with access control on the NameServer and on every broker. Its admin is {@link #ROOT}. */
    public static ConsoleCluster guarded(Path home, String... settings) {
        return new ConsoleCluster(home, true, Optional.empty(), settings);
    }

    /** The same with a NameServer that says it is part of this node. */
    public static ConsoleCluster ofNode(Path home, NodeState node) {
        return new ConsoleCluster(home, false, Optional.of(node));
    }

    private ConsoleCluster(
            Path home, boolean isGuarded, Optional<NodeState> node, String... settings) {
        this.home = home;
        this.access = isGuarded ? ACCESS : Map.of();
        Map<String, String> ofNameServer = new HashMap<>(access);
        ofNameServer.putAll(Map.of("bindAddress", "127.0.0.1", "listenPort", "0"));
        this.nameServer = new NamesrvServer(NamesrvConfig.of(home, ofNameServer), loops);
        node.ifPresent(
                it ->
                        nameServer.answerForNode(
                                (request, reply) -> reply.succeedWith(it), Set.of()));
        nameServer.start();
        this.admin =
                AdminClient.connect(
                        nameServers(),
                        it ->
                                it.credentials(isGuarded ? ROOT : Credentials.NONE)
                                        .requestTimeout(PATIENCE));
        startBroker("broker-a", settings);
        this.console = Console.start(ConsoleConfig.onLoopback(0), nameServers());
    }

    public String nameServers() {
        return "127.0.0.1:" + nameServer.port();
    }

    public AdminClient admin() {
        return admin;
    }

    /** As a console that has just started knows the brokers. */
    public Roster roster() {
        return new Roster(admin, new Fanout());
    }

    public Console console() {
        return console;
    }

    /** A client of the console. */
    public Http http() {
        return new Http(console.url());
    }

    /** Another console of this cluster, which the caller closes. */
    public Console startConsole(ConsoleConfig config) {
        return Console.start(config, nameServers());
    }

    /**
     * Starts a broker, or starts it again, and waits until it is registered.
     *
     * @param name of its folder, and its brokerName unless the settings have another
     * @return its address
     */
    public String startBroker(String name, String... settings) {
        return startBroker(loops, name, settings);
    }

    /** The same on the caller's io threads, and so with their TLS. */
    public String startBroker(EventLoops io, String name, String... settings) {
        String address = launchBroker(io, name, settings);
        Deadline.awaitServers(
                () -> admin.cluster().brokerAt(address).isPresent(),
                () -> "the NameServer does not know " + name);
        return address;
    }

    /** Starts a broker that will not get a role. */
    public void launchBroker(String name, String... settings) {
        launchBroker(loops, name, settings);
    }

    private String launchBroker(EventLoops io, String name, String... settings) {
        Map<String, String> all = new LinkedHashMap<>();
        List<String> words =
                new ArrayList<>(
                        List.of(
                                "bindAddress=127.0.0.1",
                                "brokerIP1=127.0.0.1",
                                "brokerIP2=127.0.0.1",
                                "listenPort=0",
                                "brokerName=" + name,
                                "namesrvAddr=" + nameServers(),
                                "mappedFileSizeCommitLog=16777216"));
        access.forEach((key, value) -> words.add(key + "=" + value));
        words.addAll(List.of(settings));
        words.forEach(word -> all.put(word.split("=", 2)[0], word));
        var values = BrokerConfigKeys.SCHEMA.resolver().words(List.copyOf(all.values())).resolve();
        var broker =
                new BrokerServer(
                        BrokerConfig.of(values, Optional.empty(), home.resolve(name)),
                        Machine.of(io).awaitingDispatch(),
                        StoreFiles.onDisk());
        brokers.put(name, broker);
        broker.start();
        return all.get("brokerIP1").split("=", 2)[1] + ":" + broker.port();
    }

    /** Creates a user on every master. */
    public Credentials createUser(String name, Rule... rules) {
        var user = new Credentials(name, "passw0rd-of-" + name);
        for (BrokerNode master : admin.cluster().masters()) {
            admin.users()
                    .create(master.address(), name, Secret.of(user.secretKey()), UserType.NORMAL);
            if (rules.length > 0) {
                admin.users().putRules(master.address(), name, List.of(rules));
            }
        }
        return user;
    }

    /** Runs a command of mqadmin, which must succeed. */
    public void operate(String line) {
        assertEquals(
                0,
                MqAdmin.run(
                        line.split(" "),
                        System.out,
                        System.out,
                        Map.of("NAMESRV_ADDR", nameServers())),
                line);
    }

    /** How many requests the brokers have answered. */
    public long requestsServed() {
        List<MetricSnapshot> metrics = new ArrayList<>();
        brokers.values().forEach(it -> it.metrics().collect(metrics::add));
        return metrics.stream()
                .filter(it -> it.getMetadata().getName().startsWith("rocketmq_rpc_latency"))
                .flatMap(it -> ((HistogramSnapshot) it).getDataPoints().stream())
                .mapToLong(it -> it.getCount())
                .sum();
    }

    public void stopBroker(String name) {
        brokers.remove(name).close();
    }

    /** Creates a topic on every master, and waits for its route. */
    public void createTopic(String topic, int queues) {
        List<BrokerNode> masters = admin.cluster().masters();
        var config = TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE);
        masters.forEach(master -> admin.topics().update(master.address(), config));
        Deadline.awaitServers(
                () ->
                        admin.topics()
                                .findRoute(topic)
                                .filter(route -> route.queueDatas().size() == masters.size())
                                .isPresent(),
                () -> "no route of " + topic);
    }

    @Override
    public void close() {
        console.close();
        admin.close();
        brokers.values().forEach(BrokerServer::close);
        nameServer.close();
        loops.close();
    }
}
