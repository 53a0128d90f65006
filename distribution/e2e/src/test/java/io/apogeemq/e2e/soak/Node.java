package io.apogeemq.e2e.soak;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.failover.ThreeNodes;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.remoting.client.FaultyProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node behind a proxy for each port, which is the only way to it for clients and other nodes. */
record Node(String name, ThreeNodes cluster, List<FaultyProxy> proxies) implements AutoCloseable {
    static final ClusterPlan PLAN = new ClusterPlan(List.of("127.0.7.1", "127.0.7.2", "127.0.7.3"));

    /** Reports buffers that are collected without a release, and counts memory outside the heap. */
    private static final String JAVA_OPTIONS =
            "-Dio.netty.leakDetection.level=advanced -XX:NativeMemoryTracking=summary";

    /** Its clients need neither TLS nor a user. */
    static ThreeNodes initCluster(Path folder) throws IOException {
        Map<String, Host> hosts = new HashMap<>();
        for (String name : PLAN.nodes()) {
            hosts.put(name, new Host(name, List.of("env", "JAVA_OPT_EXT=" + JAVA_OPTIONS)));
        }
        Map<String, String> settings = new HashMap<>();
        settings.put("tlsServerMode", "permissive");
        settings.put("authorizationEnabled", "false");
        settings.put("clientRouteInterval", Long.toString(Traffic.ROUTE_INTERVAL.toMillis()));
        settings.put("mappedFileSizeCommitLog", Integer.toString(64 << 20));
        settings.put("messageDelayLevel", "1s 2s 5s");
        settings.put("transactionTimeOut", "2000");
        settings.put("transactionCheckInterval", "2000");
        settings.put("transactionCheckMax", "10000");
        var cluster = new ThreeNodes(folder, Host.LOCAL, hosts, Install.shared());
        cluster.configure(settings);
        return cluster;
    }

    /** Its proxies listen at the address that is its name, and the node at another. */
    static Node behindProxies(String name, ThreeNodes cluster) throws IOException {
        String bindAddress = name.replace(".7.", ".8.");
        cluster.configure(name, Map.of("bindAddress", bindAddress));
        List<Integer> ports =
                new ArrayList<>(List.of(ClusterPlan.NAME_SERVER_PORT, ClusterPlan.CONTROLLER_PORT));
        PLAN.sets().forEach(set -> ports.addAll(List.of(set.port(), set.port() + 1)));
        List<FaultyProxy> proxies = new ArrayList<>();
        for (int port : ports) {
            var proxy = new FaultyProxy(name, port, port);
            proxy.moveTo(bindAddress, port);
            proxies.add(proxy);
        }
        return new Node(name, cluster, proxies);
    }

    OsProcess process() {
        return cluster.process(name);
    }

    void start() {
        cluster.start(name);
        process().awaitStart(it -> it.contains("boot success"), "that it runs");
    }

    void stop() {
        cluster.stop(name);
    }

    void cutConnections() {
        proxies.forEach(FaultyProxy::cut);
    }

    List<String> loggedErrors(Path folder) throws IOException {
        try (var lines =
                Files.lines(folder.resolve("cluster/" + name + "/logs/node.log"), ISO_8859_1)) {
            return lines.filter(it -> it.matches("^[-0-9]+ [:.0-9]+ ERROR .*")).toList();
        }
    }

    @Override
    public void close() {
        proxies.forEach(FaultyProxy::close);
    }

    @Override
    public String toString() {
        return name;
    }
}
