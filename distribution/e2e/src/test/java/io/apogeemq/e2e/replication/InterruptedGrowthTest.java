package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.protocol.admin.ResetOffsetRequestHeader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Interrupts each command before every step and after every broker that has recorded one. Between two
 * steps a master fails over or restarts, and clients send and consume.
 */
@Live
class InterruptedGrowthTest {
    @TempDir Path directory;
    private GrowingCluster cluster;
    private final List<String> sent = new ArrayList<>();
    private final Set<String> consumed = new TreeSet<>();

    @BeforeEach
    void start() {
        cluster = new GrowingCluster(directory);
        cluster.start("a");
        cluster.startPair("p");
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void anExpansionContinues() {
        createTopic("a");

        assertEquals(3, interruptEverywhere("topicExpand -t Orders -b p -q 2 --keepOrder"));
        assertEquals(2, interruptEverywhere("topicExpand -t Orders -q 3"));

        assertEquals("a:RW-:3/3 p:RW-:3/3", cluster.route("Orders"));
        assertAllConsumed();
        assertEquals(sent, sorted(cluster.consume("Offline", "Orders")));
    }

    @Test
    void aMoveContinues() {
        createTopic("a");

        assertEquals(6, interruptEverywhere("topicMove -t Orders --to p --finish"));

        assertEquals("p:RW-:2/2", cluster.route("Orders"));
        assertAllConsumed();
        assertEquals(sent, sorted(cluster.history("Orders")));
        assertEquals(sent, sorted(cluster.consume("Offline", "Orders")));
    }

    @Test
    void aDrainContinuesAndOutlivesAFailover() {
        createTopic("p");
        List<String> dead = cluster.makeDeadLetters(3, "p");

        assertEquals(
                5,
                interruptEverywhere("brokerDrain -b p --ignoreGroup Offline --ignoreTopic Poison"));
        cluster.disturb("p");

        assertEquals("a:RW-:2/2 p:R--:2/2", cluster.route("Orders"));
        assertAllConsumed();
        cluster.admin().topics().delete(cluster.master("p"), GrowingCluster.DEAD_LETTERS);
        assertEquals(dead, sorted(cluster.history(GrowingCluster.DEAD_LETTERS)));
    }

    private void createTopic(String broker) {
        cluster.createTopic(broker, "Orders", 2);
        cluster.consume("G", "Orders");
        cluster.consume("Offline", "Orders");
        // A failover may lose the last commits, but no reset.
        for (int queueId = 0; queueId < 2; queueId++) {
            var start = new ResetOffsetRequestHeader("Orders", "G", queueId, 0, -1, true);
            cluster.admin().groups().resetOffsets(cluster.master(broker), start);
        }
    }

    /** Returns the number of steps. */
    private int interruptEverywhere(String command) {
        List<String> seen = new ArrayList<>();
        int steps = 0;
        String ignoring = command.contains("--keepOrder") ? " --ignoreGroup Offline" : "";
        while (cluster.isInterrupted(
                line -> isProgress(line) && !seen.contains(line) && seen.add(line),
                command + ignoring)) {
            if (seen.get(seen.size() - 1).startsWith("Step")) {
                sent.addAll(cluster.send("Orders", 2));
                cluster.disturb(steps++ % 2 == 0 ? "a" : "p");
                consumed.addAll(cluster.consume("G", "Orders"));
            }
        }
        sent.addAll(cluster.send("Orders", 1));
        return steps;
    }

    private static boolean isProgress(String line) {
        return line.startsWith("Step")
                || line.contains("has recorded")
                || line.endsWith("' copied");
    }

    private void assertAllConsumed() {
        consumed.addAll(cluster.consume("G", "Orders"));
        assertEquals(sent, List.copyOf(consumed));
    }
}
