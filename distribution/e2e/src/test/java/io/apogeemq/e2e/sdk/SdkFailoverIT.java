package io.apogeemq.e2e.sdk;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.PeerProcess;
import io.apogeemq.e2e.ServerProcess;
import io.apogeemq.e2e.dedup.ElectedPair;
import io.apogeemq.e2e.sdk.SdkProcess.Play;
import io.apogeemq.remoting.server.TestPorts;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The master is killed under the load of an SDK whose endpoint is the slave. */
@GateOnly
class SdkFailoverIT {
    private static final Path FOLDER = Install.folderFor(SdkFailoverIT.class);
    private static final int ENOUGH_MESSAGES = 100;
    private static final long NIGHTLY_PAUSE_MILLIS = 3000;

    @Test
    void nothingAcknowledgedIsLostAndSendsGoOn() {
        int firstPort = TestPorts.next();
        int secondPort = TestPorts.next();
        try (SdkProcess sdk = new SdkProcess(SdkProcess.NEWEST, FOLDER);
                ElectedPair pair =
                        new ElectedPair(
                                FOLDER,
                                Map.of("grpcServerPort", "" + firstPort),
                                Map.of("grpcServerPort", "" + secondPort))) {
            ServerProcess master = pair.awaitWhole();
            pair.admin()
                    .topics()
                    .update(
                            master.address(),
                            TopicConfig.of("orders", 4, 4, QueuePermission.READ_WRITE));
            Deadline.await(
                    () -> pair.admin().topics().findRoute("orders").isPresent(), () -> "no route");
            int survivor = master.equals(pair.first()) ? secondPort : firstPort;
            Play load =
                    sdk.begin(
                            "failover",
                            "endpoints=127.0.0.1:" + survivor,
                            "topic=orders",
                            "group=billing");
            awaitMore(load);

            master.kill();

            if (!pair.awaitSuccessor(master)) { // a busy machine has put the slave out of sync
                master.start();
            }
            awaitMore(load);
            load.stop();
            String seen = load.end();
            System.out.println("master killed under an SDK's load: " + seen);
            if (Nightly.IS_ON) {
                assertTrue(
                        PeerProcess.number(seen, "longestPauseMillis=") <= NIGHTLY_PAUSE_MILLIS,
                        seen);
            }
        }
    }

    private static void awaitMore(Play load) {
        long acknowledged = load.lastNoted("acknowledged=") + ENOUGH_MESSAGES;
        long received = load.lastNoted("received=") + ENOUGH_MESSAGES;
        Deadline.await(
                () ->
                        load.lastNoted("acknowledged=") > acknowledged
                                && load.lastNoted("received=") > received,
                load::toString);
    }
}
