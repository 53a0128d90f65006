package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.DEAD_LETTERS;
import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.redrive.DeadLetterFilter;
import io.apogeemq.remoting.protocol.redrive.LetterQueue;
import io.apogeemq.remoting.protocol.redrive.LetterState;
import io.apogeemq.remoting.protocol.redrive.LetterStates;
import io.apogeemq.remoting.protocol.redrive.RedriveOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The states of dead letters through failovers, drains and moves. */
@Live
class DeadLetterStatesInClusterTest {
    private static final String RETRIES = "%RETRY%Failing";

    @TempDir Path directory;
    private GrowingCluster cluster;

    @BeforeEach
    void start() {
        cluster = new GrowingCluster(directory);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void theNextMasterKnowsThemAndCompletesARedrive() {
        cluster.startPair("a");
        List<String> dead = cluster.makeDeadLetters(30, "a");
        admin("dlqDismiss -g Failing -i " + ids().get(0));
        var slowly =
                new RedriveOrder("Failing", DeadLetterFilter.ALL, RETRIES, 10, false)
                        .ofOpenLetters();
        cluster.admin().deadLetters().redrive(cluster.master("a"), slowly);
        Deadline.await(() -> letters("a").count(LetterState.REDRIVEN) > 0, () -> states("a"));

        cluster.disturb("a");

        Deadline.await(() -> states("a").equals("1d29r"), () -> states("a"));
        assertEquals(dead.size() - 1, cluster.history(RETRIES).size());
    }

    @Test
    void aDrainCarriesThemAndLeavesNothingToSendTwice() {
        cluster.start("a", "b");
        List<String> dead = cluster.makeDeadLetters(4, "a", "b");
        admin("dlqDismiss -g Failing -i " + ids().get(1));
        admin("dlqRedrive -g Failing -i " + ids().get(2));
        cluster.consume("Failing", RETRIES);

        String output = cluster.run("brokerDrain -b a");

        assertFalse(output.contains("twice"), output);
        assertEquals(List.of("4m", "5o1d1r"), List.of(states("a"), states("b")));
        admin("dlqRedrive -g Failing --all --open");
        assertEquals(1 + 6, cluster.history(RETRIES).size());
        admin("dlqRedrive -g Failing --all --toOrigin");
        assertEquals(dead, sorted(cluster.consume("Failing", "Poison")));
    }

    @Test
    void aDrainCarriesThemThroughFailoversOfBothBrokers() throws Exception {
        cluster.startPair("a");
        cluster.startPair("b");
        cluster.makeDeadLetters(30, "a");
        List<String> ids = ids();
        admin("dlqDismiss -g Failing -i " + String.join(",", ids.subList(1, 29)));
        cluster.awaitCommitsAtSlave("a"); // else the drain waits for the group to read them again

        CompletableFuture<?> drain =
                CompletableFuture.supplyAsync(
                        () -> cluster.watched(line -> {}, "brokerDrain -b a --rate 10"));
        Deadline.await(
                () -> drain.isDone() || letters("b").stored() > 2, () -> "nothing is copied");
        assertTrue(letters("b").stored() > 2, () -> drain.join().toString());
        cluster.disturb("b");
        cluster.disturb("a");
        drain.get(3, TimeUnit.MINUTES);
        cluster.run("brokerDrain -b a");

        assertEquals(new LetterQueue(0, 30, LetterStates.parse("1o28d")), letters("b"));
        assertEquals("30m", states("a"));
    }

    @Test
    void aSecondDrainCopiesNothingAgain() {
        cluster.start("a", "b");
        cluster.makeDeadLetters(3, "a");
        cluster.run("brokerDrain -b a");
        cluster.run("brokerDrain -b a --stop");

        cluster.run("brokerDrain -b a");

        assertEquals(new LetterQueue(0, 3, LetterStates.ALL_OPEN), letters("b"));
    }

    @Test
    void lettersThatAnotherBrokerFetchesAreRedrivenWhereTheyAre() {
        cluster.start("a", "b");
        List<String> dead = cluster.makeDeadLetters(3, "a");
        admin("dlqDismiss -g Failing -i " + ids().get(1));
        cluster.run("topicMove -t Poison --to b --finish");

        admin("dlqRedrive -g Failing --all --open --toOrigin");

        assertEquals("1r1d1r", states("a"));
        assertEquals(dead.size() - 1, cluster.consume("Failing", "Poison").size());
    }

    /** The offset ids of the letters on "a", in the order of their queue. */
    private List<String> ids() {
        List<String> ids = new ArrayList<>();
        TopicReader reader = cluster.admin().reader(DEAD_LETTERS);
        var queue = new MessageQueue(DEAD_LETTERS, "a", 0);
        reader.read(queue, 0, reader.maxOffset(queue), letter -> ids.add(letter.offsetMsgId()));
        return ids;
    }

    private LetterQueue letters(String broker) {
        return cluster.admin()
                .deadLetters()
                .states(cluster.master(broker), "Failing")
                .orElseThrow();
    }

    private String states(String broker) {
        return letters(broker).states().toString();
    }

    private void admin(String command) {
        CommandLineRun run =
                CommandLineRun.in(
                        Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" ", -1));
        assertEquals(0, run.exitCode(), run::toString);
    }
}
