package io.apogeemq.console;

import io.apogeemq.admin.fanout.Fanout;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerNode;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.roster.Roster;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A NameServer, brokers and a console in this process, on free ports of loopback. */
public final class ConsoleCluster implements AutoCloseable {
    private final Path home;
    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final Map<String, BrokerServer> brokers = new LinkedHashMap<>();
    private final NamesrvServer nameServer;
    private final AdminClient admin;
    private final Console console;

    /** Starts with one broker, broker-a, which gets these settings as {@code key=value}. */
    public ConsoleCluster(Path home, String... settings) {
        this.home = home;
        this.nameServer =
                new NamesrvServer(
                        NamesrvConfig.of(
                                home, Map.of("bindAddress", "127.0.0.1", "listenPort", "0")),
                        loops);
        nameServer.start();
        this.admin = AdminClient.connect(nameServers());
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
        words.addAll(List.of(settings));
        words.forEach(word -> all.put(word.split("=", 2)[0], word));
        var values = BrokerConfigKeys.SCHEMA.resolver().words(List.copyOf(all.values())).resolve();
        var broker =
                new BrokerServer(
                        BrokerConfig.of(values, Optional.empty(), home.resolve(name)), loops);
        brokers.put(name, broker);
        broker.start();
        String address = all.get("brokerIP1").split("=", 2)[1] + ":" + broker.port();
        Deadline.await(
                () -> admin.cluster().brokerAt(address).isPresent(),
                () -> "the NameServer does not know " + name);
        return address;
    }

    public void stopBroker(String name) {
        brokers.remove(name).close();
    }

    /** Creates a topic on every master, and waits for its route. */
    public void createTopic(String topic, int queues) {
        List<BrokerNode> masters = admin.cluster().masters();
        var config = TopicConfig.of(topic, queues, queues, QueuePermission.READ_WRITE);
        masters.forEach(master -> admin.topics().update(master.address(), config));
        Deadline.await(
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
