package io.apogeemq.compare.servers;

import io.apogeemq.compare.client.Endpoints;
import io.apogeemq.compare.load.Contents;
import io.apogeemq.compare.servers.Site.Port;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.api.ClusterInfo;
import io.nats.client.api.Replica;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/** Three of the {@code nats-server} on the path, with one stream in files. Each is named after its port. */
public record NatsCluster(String syncInterval) implements Servers {
    private static final int NODES = 3;

    @Override
    public Running start(Site site, Contents contents) throws Exception {
        String version =
                site.run("version", List.of("nats-server", "-v"))
                        .replace("nats-server: v", "NATS ");
        String routes =
                Site.join(
                        NODES,
                        ",",
                        node -> "\"nats://" + site.address(Port.CONTROLLER, node) + "\"");
        List<Long> pids = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            String name = "nats" + node;
            String settings =
                    """
                server_name: "%1$d"
                listen: 127.0.0.1:%1$d
                jetstream { store_dir: "%2$s", sync_interval: "%5$s" }
                cluster { name: compare, listen: %3$s, routes: [%4$s] }
                """
                            .formatted(
                                    site.port(Port.BROKER, node),
                                    site.path(name),
                                    site.address(Port.CONTROLLER, node),
                                    routes,
                                    syncInterval);
            pids.add(
                    site.start(
                            name,
                            List.of("nats-server", "-c", site.write(name + ".conf", settings))));
        }
        String stream = contents.topics().get(0).name();
        Callable<Boolean> isWhole =
                () ->
                        provide(site, stream).getReplicas().stream()
                                        .filter(Replica::isCurrent)
                                        .count()
                                == NODES - 1;
        site.await("all replicas are in sync", isWhole);
        // The clients of another server than the leader would need a further hop.
        Endpoints leader = Endpoints.plain("127.0.0.1:" + provide(site, stream).getLeader());
        return new Running(
                version
                        + ": three servers with JetStream, which answers when two have a message; sync_interval "
                        + syncInterval,
                leader,
                pids,
                isWhole);
    }

    /** Creates the stream unless it exists. */
    private static ClusterInfo provide(Site site, String stream) throws Exception {
        Connection connection = Nats.connect(site.address(Port.BROKER, 0));
        try {
            var config =
                    StreamConfiguration.builder()
                            .name(stream)
                            .subjects(stream)
                            .storageType(StorageType.File)
                            .replicas(NODES)
                            .build();
            connection.jetStreamManagement().addStream(config);
            // A follower may answer that request, and it calls the other follower outdated. The
            // leader answers this one.
            return connection.jetStreamManagement().getStreamInfo(stream).getClusterInfo();
        } finally {
            connection.close();
        }
    }
}
