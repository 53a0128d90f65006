package io.apogeemq.compare.servers;

import com.alibaba.fastjson2.JSON;
import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One replica set of either product, with a NameServer for each broker. Several brokers run in
 * controller mode, with the controllers in the NameServers.
 *
 * @param settings further lines for each broker
 */
public record ReplicaSet(Product product, int nodes, String settings) implements Servers {
    static final String NAME = "broker-a";

    @Override
    public Running start(Site site, Contents contents) throws Exception {
        List<Long> nameServers = startNameServers(site, "");
        List<Long> pids = new ArrayList<>(nodes > 1 ? nameServers : List.of());
        for (int node = 0; node < nodes; node++) {
            pids.add(startBroker(site, node, ""));
        }
        Administrator administrator =
                new Administrator(site, nameServers(site), Optional.empty(), 1, nodes);
        administrator.provide(contents);
        String layout =
                nodes == 1
                        ? "one broker"
                        : nodes
                                + " brokers in one replica set, and as many NameServers with controllers";
        return new Running(
                (product.version(site) + ": " + layout + " " + settings).strip(),
                Endpoints.plain(nameServers(site)),
                pids,
                administrator::isWhole);
    }

    String nameServers(Site site) {
        return Site.join(nodes, ";", node -> site.address(Port.NAME_SERVER, node));
    }

    List<Long> startNameServers(Site site, String jvmOptions) throws Exception {
        List<Long> pids = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            String name = "namesrv" + node;
            String file = site.write(name + ".conf", nameServerSettings(site, node));
            pids.add(site.start(name, product.nameServer(site, name, file, jvmOptions)));
        }
        for (int node = 0; node < nodes; node++) {
            site.awaitOutput("namesrv" + node, Product.READY);
        }
        // Our first server makes the class archive, which all later starts of an installation use.
        site.await(
                "the class archive is made",
                () -> pids.stream().noneMatch(ReplicaSet::isMakingArchive));
        return pids;
    }

    private static boolean isMakingArchive(long pid) {
        return ProcessHandle.of(pid)
                .orElseThrow()
                .descendants()
                .anyMatch(child -> child.info().command().isPresent());
    }

    private String nameServerSettings(Site site, int node) {
        String text =
                """
                bindAddress=127.0.0.1
                listenPort=%d
                kvConfigPath=%s
                """
                        .formatted(
                                site.port(Port.NAME_SERVER, node),
                                site.path("kv" + node + ".json"));
        if (nodes > 1) {
            String peers =
                    Site.join(
                            nodes,
                            ";",
                            peer -> "n" + peer + "-" + site.address(Port.CONTROLLER, peer));
            text +=
                    """
                enableControllerInNamesrv=true
                controllerDLegerGroup=group1
                controllerDLegerPeers=%s
                controllerDLegerSelfId=n%d
                controllerStorePath=%s
                """
                            .formatted(peers, node, site.path("controller" + node));
        }
        return text;
    }

    long startBroker(Site site, int node, String jvmOptions) throws Exception {
        String name = "broker" + node;
        long pid = site.start(name, product.broker(site, name, brokerFile(site, node), jvmOptions));
        site.awaitOutput(name, Product.READY);
        return pid;
    }

    /** Starts Apache's first broker with a proxy in its process. */
    long startWithProxy(Site site, Map<String, Object> ofProxy, String jvmOptions)
            throws Exception {
        Map<String, Object> all = new HashMap<>(ofProxy);
        all.put("rocketMQClusterName", "DefaultCluster");
        all.put("grpcServerPort", site.port(Port.GRPC, 0));
        all.put("remotingListenPort", site.port(Port.GRPC, 0) + 1);
        String[] program = {
            "org.apache.rocketmq.proxy.ProxyStartup",
            "-pm",
            "local",
            "-n",
            nameServers(site),
            "-bc",
            brokerFile(site, 0),
            "-pc",
            site.write("proxy.json", JSON.toJSONString(all))
        };
        long pid =
                site.start(
                        "broker0",
                        site.java(
                                "broker0",
                                site.build().apache(),
                                Product.APACHE_BROKER_JVM + jvmOptions,
                                program));
        site.awaitOutput("broker0", "startup successfully");
        return pid;
    }

    String brokerFile(Site site, int node) throws IOException {
        int port = site.port(Port.BROKER, node);
        String text =
                """
                brokerName=%s
                bindAddress=127.0.0.1
                brokerIP1=127.0.0.1
                brokerIP2=127.0.0.1
                listenPort=%d
                haListenPort=%d
                namesrvAddr=%s
                storePathRootDir=%s
                """
                        .formatted(
                                NAME,
                                port,
                                port + 1,
                                nameServers(site),
                                site.path("broker" + node + "/store"));
        if (nodes > 1) {
            // Without allAckInSyncStateSet, Apache could elect a replica that lacks messages.
            text +=
                    """
                enableControllerMode=true
                controllerAddr=%s
                allAckInSyncStateSet=true
                minInSyncReplicas=2
                """
                            .formatted(
                                    Site.join(
                                            nodes,
                                            ";",
                                            peer -> site.address(Port.CONTROLLER, peer)));
        }
        if (product == Product.APACHE) {
            // A pause of the shared cores must not make it refuse sends as busy.
            text += "waitTimeMillsInSendQueue=3000\nosPageCacheBusyTimeOutMills=3000\n";
        }
        return site.write("broker" + node + ".conf", text + settings);
    }
}
