package io.apogeemq.e2e.replication;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators see of replication in mqadmin. */
@Live
@GateOnly
class ReplicationCommandsTest {
    @TempDir Path directory;
    private BrokerGroup group;

    @BeforeEach
    void start() {
        group = new BrokerGroup(directory);
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void showAMasterAndItsSlave() {
        BrokerServer master = group.startMaster("a");
        BrokerServer slave = group.startSlave("b", 1);
        group.awaitMaster(master, 1);

        CommandLineRun all = run("haStatus", "-c", "Cluster");
        CommandLineRun ofMaster = run("haStatus", "-b", master.address(), "--output", "json");
        CommandLineRun brokers = run("clusterList");
        CommandLineRun epochs = run("getBrokerEpoch", "-b", "group");

        assertDone(all);
        assertTrue(all.outLines().contains("#MasterAddr\t" + master.address()), all.out());
        assertTrue(all.outLines().contains("#InSyncSlaveNum\t1"), all.out());
        assertTrue(all.outLines().contains("#SlaveAddr\t" + slave.address()), all.out());
        assertEquals(
                1,
                json(ofMaster)
                        .objectOrEmpty("brokers")
                        .objectOrEmpty(master.address())
                        .requireInt("inSyncSlaveNums"));
        assertTrue(brokers.out().matches("(?s).* 1 +" + slave.address() + " .*"), brokers.out());
        assertTrue(
                brokers.out().matches("(?s).* master +0 +0 +0.000 +" + slave.address() + ".*"),
                brokers.out());
        assertTrue(
                all.out().contains("slave " + slave.address() + " joined: it has caught up"),
                all.out());
        assertEquals(1, epochs.exitCode());
        assertTrue(epochs.err().contains("enableControllerMode"), epochs.err());
    }

    @Test
    void anOperatorElectsAnotherMaster() {
        BrokerServer a = group.startElected("a", Patience.with());
        group.awaitMaster(a, 0);
        BrokerServer b = group.startElected("b", Patience.with());
        group.awaitMaster(a, 1);
        String controller = group.controllerAddress();

        CommandLineRun before = run("getSyncStateSet", "-a", controller);
        CommandLineRun elected =
                run("electMaster", "-a", controller, "-b", "2", "-bn", "group", "-c", "Cluster");
        group.awaitMaster(b, 1);
        CommandLineRun epochs = run("getBrokerEpoch", "-b", "group");
        CommandLineRun nobody =
                run("electMaster", "-a", controller, "-b", "9", "-bn", "group", "-c", "Cluster");

        assertDone(before);
        assertTrue(before.outLines().contains("#MasterAddr\t" + a.address()), before.out());
        assertTrue(before.outLines().contains("#SyncStateSetNums\t2"), before.out());
        assertDone(elected);
        assertTrue(
                elected.outLines().contains("#ElectedBecause\tan operator chose it"),
                elected.out());
        assertTrue(elected.outLines().contains("#BrokerMasterAddr\t" + b.address()), elected.out());
        assertDone(epochs);
        assertTrue(
                epochs.out().contains("#Epoch: EpochEntry{epoch=2, startOffset=0"), epochs.out());
        assertEquals(1, nobody.exitCode());
        assertTrue(nobody.err().contains("has no member 9"), nobody.err());
    }

    @Test
    void theStatusOfAMasterSaysWhyASlaveHasLeft() {
        BrokerServer master = group.startMaster("a");
        BrokerServer slave = group.startSlave("b", 1);
        group.awaitMaster(master, 1);

        group.stop("b");
        group.awaitMaster(master, 0);

        String status = run("brokerStatus", "-b", master.address()).out();
        assertTrue(status.matches("(?s).*haSlavesInSync +: none.*"), status);
        assertTrue(status.contains("slave " + slave.address() + " left: "), status);
    }

    private CommandLineRun run(String... args) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", group.nameServers()), args);
    }
}
