package io.apogeemq.compare.servers;

import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import io.apogeemq.node.NodeFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Apache's cheapest layout with three replicas, failover, TLS and access control. It has one replica
 * set, because three would take nine JVMs, whose idle work would count against it.
 *
 * @param hasProxy whether the master serves gRPC; a proxy in its process saves a JVM and a hop
 */
public record ApacheCluster(boolean hasProxy) implements Servers {
    private static final int NODES = 3;
    private static final String HOST = "127.0.0.1";

    /** From "Access Control 2.0" in Apache's manual, which advises the stateful strategies for production. */
    private static final String ACCESS_CONTROL =
            """
            authenticationEnabled=true
            authenticationMetadataProvider=org.apache.rocketmq.auth.authentication.provider.LocalAuthenticationMetadataProvider
            authenticationStrategy=org.apache.rocketmq.auth.authentication.strategy.StatefulAuthenticationStrategy
            authorizationEnabled=true
            authorizationMetadataProvider=org.apache.rocketmq.auth.authorization.provider.LocalAuthorizationMetadataProvider
            authorizationStrategy=org.apache.rocketmq.auth.authorization.strategy.StatefulAuthorizationStrategy
            initAuthenticationUser={"username":"%1$s","password":"%2$s"}
            innerClientAuthenticationCredentials={"accessKey":"%1$s","secretKey":"%2$s"}
            """;

    /** The paths are relative to the site's folder. */
    private static final String CERTIFICATE = "cluster/" + HOST + "/" + NodeFiles.CERTIFICATE;

    private static final String KEY = "cluster/" + HOST + "/" + NodeFiles.KEY;
    private static final String TLS =
            """
            -Dtls.enable=true -Dtls.server.mode=enforcing -Dtls.test.mode.enable=false
            -Dtls.server.certPath=%s -Dtls.server.keyPath=%s
            """
                    .formatted(CERTIFICATE, KEY);

    @Override
    public Running start(Site site, Contents contents) throws Exception {
        ClusterFolder folder = ClusterFolder.create(site, List.of(HOST));
        String access =
                ACCESS_CONTROL.formatted(
                        folder.administrator().accessKey(), folder.administrator().secretKey());
        ReplicaSet set =
                new ReplicaSet(Product.APACHE, NODES, access + "autoCreateTopicEnable=false");
        List<Long> pids = new ArrayList<>(set.startNameServers(site, TLS));
        // The first broker becomes the master.
        pids.add(hasProxy ? startWithProxy(site, set, access) : set.startBroker(site, 0, TLS));
        for (int node = 1; node < NODES; node++) {
            pids.add(set.startBroker(site, node, TLS));
        }
        var administrator =
                new Administrator(site, set.nameServers(site), Optional.of(folder), 1, NODES);
        administrator.provide(contents);
        return new Running(
                Product.APACHE.version(site)
                        + ": one replica set of three brokers, three NameServers with controllers,"
                        + (hasProxy ? " a proxy in the master's process," : "")
                        + " access control, and TLS except for replication",
                administrator.admitApplication(
                        admin -> admin.cluster().brokers(),
                        hasProxy ? site.address(Port.GRPC, 0) : ""),
                pids,
                administrator::isWhole);
    }

    private static long startWithProxy(Site site, ReplicaSet set, String access) throws Exception {
        Map<String, Object> settings = new HashMap<>();
        access.lines()
                .map(line -> line.split("=", 2))
                .forEach(pair -> settings.put(pair[0], pair[1]));
        settings.remove("initAuthenticationUser");
        settings.put(
                "authenticationMetadataProvider",
                "org.apache.rocketmq.proxy.auth.ProxyAuthenticationMetadataProvider");
        settings.put(
                "authorizationMetadataProvider",
                "org.apache.rocketmq.proxy.auth.ProxyAuthorizationMetadataProvider");
        settings.put("tlsTestModeEnable", false);
        settings.put("tlsCertPath", CERTIFICATE);
        settings.put("tlsKeyPath", KEY);
        return set.startWithProxy(site, settings, TLS);
    }
}
