package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Host;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.journey.BusyCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The file systems of all nodes are shut down under traffic, so they lose what was not flushed. No acknowledged message is among that. */
@GateOnly
class PowerCutIT {
    private static final int CUTS = 2;

    private final Map<Host, LoopDisk> disks = new HashMap<>();
    private BusyCluster cluster;

    @AfterEach
    void stopAll() {
        try {
            cluster.close();
        } finally {
            disks.values().forEach(LoopDisk::close);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nothingIsLost(int size) throws IOException {
        Path folder = Install.folderFor(PowerCutIT.class).resolve("nodes-" + size);
        cluster =
                new BusyCluster(
                        folder,
                        Duration.ofSeconds(1),
                        Application.chosenOr(
                                Application.APACHE5, Application.SDK, Application.OURS));
        cluster.found(size, size, Install.shared(), it -> withDisk(it, folder));
        ThreeNodes nodes = cluster.nodes();
        for (String node : nodes.names()) {
            nodes.configure(
                    node, Map.of("stateDir", diskPath(nodes.host(node), folder).toString()));
        }
        cluster.start(Install.shared());
        cluster.startTraffic(cluster.site(), "topics.yaml");

        cluster.traffic().excuse(Excuse.Harm.MOVED); // routes lack the sets that have yet to return
        for (int cut = 1; cut <= CUTS; cut++) {
            cluster.fault("cut " + cut, () -> cutPower(nodes));
        }
        cluster.finish();

        assertEquals(List.of(), nodes.logLines("redirecting a consumer"));
        String diagnosis = nodes.outputOf("doctor");
        assertFalse(
                diagnosis.contains("[messages-lost]") || diagnosis.contains("[store-damaged]"),
                diagnosis);
    }

    private void cutPower(ThreeNodes nodes) {
        cluster.traffic().playFor(Duration.ofSeconds(5));
        nodes.names().forEach(it -> nodes.process(it).signal("STOP"));
        disks.values().forEach(LoopDisk::shutDown);
        nodes.names().forEach(it -> nodes.process(it).kill());
        disks.values().forEach(LoopDisk::mountAgain);
        cluster.start(Install.shared());
        cluster.traffic().awaitSteady();
    }

    private Host withDisk(Host address, Path folder) {
        var disk = new LoopDisk(folder, diskPath(address, folder));
        disks.put(address, disk);
        disk.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no loop devices: " + why));
        return disk.mountedOn(address);
    }

    private static Path diskPath(Host host, Path folder) {
        return folder.resolve(host.ip() + "/disk");
    }
}
