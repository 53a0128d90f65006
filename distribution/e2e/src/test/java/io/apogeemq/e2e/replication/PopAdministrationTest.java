package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.PoppingGroup.RETRIES;
import static io.apogeemq.e2e.replication.PoppingGroup.ids;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands on a group that has acknowledged one message, has one open, and has a retry of another. */
@Live
@GateOnly
class PopAdministrationTest {
    private static final String DRAIN = "brokerDrain -b a";

    @TempDir Path directory;
    private GrowingCluster cluster;
    private PoppingGroup group;
    private PoppedMessage failed;
    private PoppedMessage open;

    @BeforeEach
    void start() {
        cluster = new GrowingCluster(directory);
        cluster.start("a", "b");
        cluster.createTopic("a", "Orders", 1);
        cluster.send("Orders", 3);
        group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        List<PoppedMessage> popped = group.pop(3);
        group.ack(popped.get(0));
        failed = popped.get(1);
        group.fail(failed);
        open = popped.get(2);
        Deadline.await(
                () -> cluster.offsets("a", "P", "Orders").get(0) == 2,
                () -> "the lease has not ended");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theRetryTopicIsNotTakenForThatOfAnotherGroupUnlessThatConsumesIt() {
        Deadline.await(() -> cluster.admin().topics().names().contains(RETRIES), () -> "no route");
        assertEquals(Set.of("P"), cluster.admin().groups().names());
        String overview = admin("consumerProgress");
        assertTrue(overview.contains("\nP "), overview);
        assertFalse(overview.contains("P_Orders"), overview);
        assertEquals(
                List.of("Orders"),
                cluster.admin().backlog().summaries(group.address()).orElseThrow().get(0).topics());

        admin("updateSubGroup -g P_Orders -b " + group.address());
        cluster.admin().cluster().contents(group.address()).commit("P_Orders", RETRIES, 0, 0);
        assertEquals(Set.of("P", "P_Orders"), cluster.admin().groups().names());
        assertTrue(admin("consumerProgress").contains("P_Orders"));

        admin("deleteSubGroup -g P_Orders --dropUnconsumed -b " + group.address());
        assertEquals(ids(List.of(failed)), ids(group.pop()));
    }

    @Test
    void aDrainWaitsForOpenMessagesAndRetries() {
        cluster.runUntil("Step 4", DRAIN);
        cluster.awaitStatus(DRAIN, "group 'P' has not consumed 1 messages of 'Orders'");
        group.ack(open);
        cluster.awaitStatus(DRAIN, "group 'P' has not consumed 1 messages of '" + RETRIES + "'");

        group.pop(1).forEach(group::ack);

        assertTrue(cluster.run(DRAIN).contains("safe to stop"));
    }

    @Test
    void aDivertTakesTheOpenMessageAndLeavesTheRetry() {
        admin("topicDivert -g P -t Orders --toTopic Backlog --toGroup Helpers -q 1");

        Deadline.await(
                () ->
                        cluster.admin()
                                        .growth()
                                        .topic(group.address(), "Backlog")
                                        .orElseThrow()
                                        .messages()
                                == 1,
                () -> "not copied");
        assertEquals(ids(List.of(failed)), ids(group.pop()));
        assertEquals(3, cluster.offsets("a", "P", "Orders").get(0));
    }

    private String admin(String command) {
        var run =
                CommandLineRun.in(
                        Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" "));
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }
}
