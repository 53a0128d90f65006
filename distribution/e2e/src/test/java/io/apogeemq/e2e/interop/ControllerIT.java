package io.apogeemq.e2e.interop;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Apache's brokers in controller mode, and its mqadmin, with our controller inside our name server. */
@Nightly
class ControllerIT {
    private static final Path FOLDER = Install.folderFor(ControllerIT.class);
    private static final String CONTROLLER = "127.0.0.1:" + TestPorts.next();

    private static ServerProcess namesrv;
    private static ApacheBroker one;
    private static ApacheBroker two;
    private static ApacheTools tools;

    @BeforeAll
    static void startAll() {
        namesrv =
                ServerProcess.namesrv(
                        Install.shared(),
                        FOLDER.resolve("namesrv"),
                        Map.of(
                                "enableControllerInNamesrv",
                                "true",
                                "controllerDLegerPeers",
                                "n0-" + CONTROLLER,
                                "controllerStorePath",
                                FOLDER.resolve("controller").toString()));
        one = broker("one");
        two = broker("two");
        tools = new ApacheTools(FOLDER.resolve("tools"));
    }

    private static ApacheBroker broker(String folder) {
        return new ApacheBroker(
                FOLDER.resolve(folder),
                namesrv.address(),
                Map.of(
                        "enableControllerMode", "true",
                        "controllerAddr", CONTROLLER,
                        "brokerName", "a",
                        "brokerId", "-1",
                        "brokerRole", "SLAVE",
                        "haSendHeartbeatInterval", "500",
                        "checkSyncStateSetPeriod", "500",
                        "syncBrokerMetadataPeriod", "1000"));
    }

    @AfterAll
    static void stopAll() {
        tools.close();
        one.close();
        two.close();
        namesrv.close();
    }

    @Test
    void aKilledMasterIsReplacedAndReturnsAsSlave() {
        one.start();
        awaitMaster(one);
        two.start();
        awaitInSync(2);

        one.kill();
        awaitMaster(two);
        one.start();
        awaitInSync(2);
        awaitMaster(two);

        toolsWork();
    }

    private static void awaitMaster(ApacheBroker master) {
        try (AdminClient admin = AdminClient.connect(namesrv.address())) {
            Deadline.await(
                    () ->
                            admin.cluster().masters().stream()
                                    .anyMatch(it -> it.address().equals(master.address())),
                    () -> "master is not " + master.address());
        }
    }

    private static void awaitInSync(int brokers) {
        Deadline.await(
                () -> syncStateSet().contains("#SyncStateSetNums\t" + brokers),
                () -> "not in sync: " + syncStateSet());
    }

    private static String syncStateSet() {
        return tools.run("getSyncStateSet -b a -a " + CONTROLLER);
    }

    private static void toolsWork() {
        String controller = " -a " + CONTROLLER;
        tools.awaitPrinted(
                "#ControllerLeaderAddress\t" + CONTROLLER, "getControllerMetaData" + controller);
        tools.awaitPrinted(
                "enableElectUncleanMaster : true",
                "updateControllerConfig -k enableElectUncleanMaster -v true" + controller);
        tools.awaitPrinted("controllerDLegerPeers", "getControllerConfig" + controller);
        tools.awaitPrinted(
                "#Epoch: EpochEntry{epoch=1, startOffset=0",
                "getBrokerEpoch -b a -n " + namesrv.address());

        String elect = "electMaster -b 1 -bn a -c DefaultCluster" + controller;
        awaitEffect(elect, state -> state.contains("#MasterAddr\t" + one.address()));
        awaitMaster(one);
        two.kill(); // a clean stop takes ten seconds
        awaitEffect(
                "cleanBrokerMetadata -b 2 -bn a -c DefaultCluster" + controller,
                state -> state.contains(one.address()) && !state.contains(two.address()));
    }

    /** Repeats a command until the controller's state shows its effect. */
    private static void awaitEffect(String command, Predicate<String> isDone) {
        Deadline.await(
                () -> {
                    tools.run(command);
                    return isDone.test(syncStateSet());
                },
                () -> command + " has no effect: " + syncStateSet());
    }
}
