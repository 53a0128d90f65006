package io.apogeemq.e2e.access;

import static io.apogeemq.common.Deadlines.awaitServers;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.namesrv.controller.ControllerServer;
import io.apogeemq.namesrv.controller.ControllerStatus;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Servers that share their io threads as those of a node do, and sign their requests. */
@Live
class BlockedBrokerThreadsTest {
    private static final List<String> CONTROLLERS = List.of("n0", "n1");
    private static final Settings SETTINGS = Settings.USERS;

    @Test
    void electionsHeartbeatsAndRegistrationsGoOn(@TempDir Path directory) {
        var disk = new CompletableFuture<Void>();
        try (var loops = new EventLoops("io", 4, EventLoops.Transport.AUTO);
                var cluster = new SecuredCluster(directory).sharing(loops);
                AdminClient admin =
                        AdminClient.connect(
                                cluster.nameServers(), it -> it.credentials(Settings.ADMIN))) {
            cluster.startNameServer(SETTINGS);
            startControllers(cluster);
            cluster.startBroker(
                    "a",
                    SETTINGS.and(Settings.PATIENT)
                            .with("enableControllerMode", "true")
                            .with(
                                    "controllerAddr",
                                    cluster.address("n0") + ';' + cluster.address("n1")));
            SecuredCluster.await("a leads", () -> admin.cluster().masters().size() == 1);

            loops.group().forEach(thread -> thread.execute(disk::join));
            try {
                cluster.startNameServer(SETTINGS);
                List<ControllerServer> restarted = startControllers(cluster);

                awaitServers()
                        .until(
                                () ->
                                        restarted.stream()
                                                .flatMap(it -> it.status().stream())
                                                .anyMatch(this::leadsAndHearsTheBroker));
                SecuredCluster.await(
                        "a has registered again", () -> admin.cluster().masters().size() == 1);
            } finally {
                disk.complete(null);
            }
        }
    }

    private boolean leadsAndHearsTheBroker(ControllerStatus status) {
        return status.isLeading()
                && status.requests().stream()
                        .anyMatch(it -> it.requestCode() == RequestCode.BROKER_HEARTBEAT);
    }

    private static List<ControllerServer> startControllers(SecuredCluster cluster) {
        return CONTROLLERS.stream()
                .map(it -> cluster.startController(it, CONTROLLERS, SETTINGS))
                .toList();
    }
}
