package io.apogeemq.e2e.upgrade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.ApacheBroker;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Peer;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Apache's client goes on with its transactions while the store moves from Apache's broker to ours,
 * and in the nightly build back. Whoever has it finds the open transactions of the other. In the end
 * each committed message is there once.
 */
@GateOnly
class TransactionMigrationIT {
    private static final int FIRST_JAVA_ON_WHICH_THE_PEER_CANNOT_RESTART = 25;
    private static final String BROKER_NAME = "broker-a";
    private static final String SCENARIO = "transactions-endure";
    private static final long ENOUGH_TRANSACTIONS = 100;
    private static final Path FOLDER = Install.folderFor(TransactionMigrationIT.class);

    /** Apache's broker records ends of transactions with a delay, and must not ask before. */
    private static final Map<String, String> SETTINGS =
            Map.of("transactionTimeOut", "6000", "transactionCheckInterval", "5000");

    private PeerProcess producer;

    @Test
    void openTransactionsEndOnceWhicheverBrokerHasThem() {
        assumeTrue(
                Runtime.version().feature() < FIRST_JAVA_ON_WHICH_THE_PEER_CANNOT_RESTART,
                "Apache's broker can't open a store for the second time on this Java");
        Install install = Install.shared();
        Map<String, String> apacheSettings = new HashMap<>(SETTINGS);
        apacheSettings.put("brokerName", BROKER_NAME);
        apacheSettings.put(
                "storePathRootDir", FOLDER.resolve(BROKER_NAME).resolve("store").toString());
        try (ServerProcess namesrv = ServerProcess.namesrv(install, FOLDER.resolve("namesrv"));
                ServerProcess ours =
                        ServerProcess.broker(
                                install, FOLDER.resolve(BROKER_NAME), namesrv.address(), SETTINGS);
                ApacheBroker theirs =
                        new ApacheBroker(
                                FOLDER.resolve("apache"), namesrv.address(), apacheSettings);
                PeerProcess witness =
                        PeerProcess.start(
                                Peer.ROCKETMQ_5, FOLDER.resolve("witness"), namesrv.address())) {
            producer = witness;
            ours.stop();
            theirs.start();
            witness.begin(SCENARIO);
            awaitMore();

            moveToOurs(theirs, ours);
            if (Nightly.IS_ON) {
                ours.stop();
                theirs.start();
                awaitMore();
                moveToOurs(theirs, ours);
            }

            witness.say("stop");
            witness.awaitNote(SCENARIO, "stopped");
            awaitNoneOpen(namesrv.address(), ours.address());
            witness.say("read");
            witness.end(SCENARIO);
            assertEquals(List.of(), ours.logged("ERROR"));
        }
    }

    private void moveToOurs(ApacheBroker theirs, ServerProcess ours) {
        theirs.stop();
        ours.start();
        awaitMore();
    }

    private void awaitMore() {
        long before = committed();
        Deadline.await(
                () -> committed() >= before + ENOUGH_TRANSACTIONS,
                () -> "committed=" + committed() + "\n" + producer);
    }

    private long committed() {
        return producer.lastNoted(SCENARIO, "committed=");
    }

    private static void awaitNoneOpen(String nameServers, String broker) {
        try (AdminClient admin = AdminClient.connect(nameServers)) {
            Deadline.await(
                    () -> admin.transactions().open(broker, 0, 1).open() == 0,
                    () -> "still open: " + admin.transactions().open(broker, 0, 10));
        }
    }
}
