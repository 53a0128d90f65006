package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which stopped replica sets a command waits for, and which count as retired. */
@Live
class MissingSetTest {
    private static final String CREATE = "updateTopic -c DefaultCluster -t orders";
    private static final String LIST = "quotaList -c DefaultCluster";

    @TempDir Path home;
    private TwoBrokers cluster;

    @BeforeEach
    void start() {
        cluster = new TwoBrokers(home);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aChangeWaitsForASetThatRestarts() {
        cluster.stopSecond();
        var run =
                CompletableFuture.supplyAsync(
                        () -> cluster.run(CREATE), it -> new Thread(it).start());

        cluster.assertFails(1, "replica set 'broker-b' has no master", LIST);
        assertFalse(cluster.run("topicList").out().contains("orders"));
        cluster.startSecond();

        CommandLineRun.assertDone(run.join());
        assertEquals(2, run.join().out().lines().filter(it -> it.endsWith("success.")).count());
    }

    @Test
    void aSetThatWasClosedBeforeItsRestartIsStillMissed() {
        cluster.done("wipeWritePerm -b broker-b");
        cluster.stopSecond();

        cluster.assertFails(1, "wipeWritePerm -b broker-b", LIST);
    }

    @Test
    void aRetiredSetIsMissedAgainOnceItHasServed() {
        cluster.stopSecond();
        cluster.assertPrints("counts as retired", "wipeWritePerm -b broker-b");
        cluster.done(CREATE);

        cluster.startSecond();
        cluster.stopSecond();

        cluster.assertFails(1, "'broker-b'", LIST);
    }

    @Test
    void aDrainedSetIsNotMissed() {
        cluster.assertPrints("safe to stop", "brokerDrain -b broker-b --routeWait 0");
        cluster.stopSecond();
        cluster.startSecond();
        cluster.stopSecond();

        cluster.done(CREATE);
    }

    @Test
    void aSetWhoseDrainWasTakenBackIsMissed() {
        cluster.done(CREATE);
        cluster.done("brokerDrain -b broker-b --routeWait 0");
        cluster.done("brokerDrain -b broker-b --stop");
        Deadline.await(
                () -> !cluster.done("topicRoute -t orders").matches("(?s).*\"perm\": ?4.*"),
                () -> "broker-b stays closed");
        cluster.stopSecond();

        cluster.assertFails(1, "'broker-b'", LIST);
    }

    @Test
    void aMistypedClusterFailsWithTheRightName() {
        cluster.stopSecond();

        CommandLineRun run = cluster.run("updateTopic -c Default -t orders");

        assertTrue(run.err().contains("they know 'DefaultCluster'"), run.err());
    }
}
