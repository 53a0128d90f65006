package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static io.apogeemq.admin.cli.CommandLineRun.words;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Looking at a backlog and moving groups, in a cluster of two masters. */
@Live
class BacklogCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir static Path home;
    private static StandaloneServer first;
    private static StandaloneServer second;

    @BeforeAll
    static void startServers() {
        first = CommandServer.start(home.resolve("a"));
        second = CommandServer.startSecond(first, home.resolve("b"), Optional.empty());
        await().atMost(PATIENCE).until(() -> run("clusterList").out().contains("broker-b"));
    }

    @AfterAll
    static void stopServers() {
        second.close();
        first.close();
    }

    @Test
    void skipsOneMessageAndOnlyOnce() {
        prepare("Blocked", "blocked");
        String skip = "skipMessage -g blocked -t Blocked -b broker-b -i 0 -o 0";

        assertTrue(done(skip).out().contains("goes on at offset 1"));

        assertTrue(run(skip).err().contains("is at offset 1, not at 0"));
        assertTrue(done("consumerProgress -g blocked").out().contains("Consume Diff Total: 3"));
    }

    @Test
    void previewsAndSkipsABacklogOnAllBrokers() {
        prepare("Skipped", "skipping");

        CommandLineRun before = done("consumerProgress -g skipping");
        CommandLineRun preview = done("skipAccumulatedMessage -g skipping -t Skipped --dryRun");
        JsonObject unchanged = json(done("consumerProgress -g skipping --output json"));
        CommandLineRun skip = done("skipAccumulatedMessage -g skipping -t Skipped");
        JsonObject rewind =
                json(done("resetOffsetByTime -g skipping -t Skipped -s 0 --dryRun --output json"));
        JsonObject after = json(done("consumerProgress -g skipping --output json"));

        assertTrue(
                before.outLines()
                        .containsAll(
                                List.of(
                                        "Consume Diff Total: 4",
                                        "Consume TPS: 0.00",
                                        "Delivered TPS: 0.00",
                                        "Ready: 4",
                                        "Waiting For Retry: 0")),
                before.out());
        assertEquals(
                List.of("broker-a", "0", "2", "0", "2", "0"), words(preview.outLines().get(1)));
        assertEquals(
                List.of("broker-b", "0", "2", "0", "2", "0"), words(preview.outLines().get(2)));
        assertEquals(skip.out() + "Dry run: nothing was changed\n", preview.out());
        assertEquals(4, unchanged.requireLong("readyTotal"));
        assertTrue(unchanged.has("oldestAgeMillis") && unchanged.has("retentionMillis"));
        assertEquals(4, rewind.requireLong("repeated"));
        assertEquals(0, after.requireLong("diffTotal"));
        assertEquals(0, after.requireLong("catchUpMillis"));
        assertFalse(after.has("retentionMillis"));
    }

    @Test
    void aResetSaysHowManyRetriesWaitAndDropsThemOnRequest() {
        prepare("Failing", "failing");
        try (PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(first.nameServerAddress())
                        .group("failing")
                        .subscribe("Failing")
                        .listener(message -> ConsumeResult.RETRY_LATER)
                        .build()) {
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    run("consumerProgress -g " + consumer.group())
                                            .out()
                                            .contains("Waiting For Retry: 4"));
        }
        String reset = "resetOffsetByTime -g failing -t Failing -s now --output json";

        CommandLineRun kept = run(reset);
        CommandLineRun planned = run(reset + " --dropRetries --dryRun");
        CommandLineRun dropped = done(reset + " --dropRetries");

        assertTrue(kept.err().contains("still gets: 4; --dropRetries"), kept::toString);
        assertEquals(4, json(planned).requireLong("retries"));
        assertEquals(0, json(dropped).requireLong("retries"));
    }

    @Test
    void aRunningConsumerFollowsAClone() {
        prepare("Cloned", "original");
        done("updateSubGroup -c DefaultCluster -g copy");
        Queue<String> consumed = new ConcurrentLinkedQueue<>();
        try (PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(first.nameServerAddress())
                        .group("copy")
                        .subscribe("Cloned")
                        .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                        .listener(
                                message -> {
                                    consumed.add(message.topic());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build()) {
            await().atMost(PATIENCE).until(() -> consumed.size() >= 4);
            // A commit of the offset that the clone sets would count as having followed it.
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    run("consumerProgress -g copy -t Cloned")
                                            .out()
                                            .contains("Diff Total: 0"));

            done("cloneGroupOffset -s original -t Cloned -o true -d " + consumer.group());

            await().atMost(PATIENCE).until(() -> consumed.size() >= 8);
        }
    }

    @Test
    void showsWhereAGroupIsPaused() {
        prepare("Held", "held");
        CommandServer.createTopic(first, "%RETRY%held", 1); // the overview lists groups by it

        done("pauseGroup -g held -t Held");

        List<String> lines = done("consumerProgress -g held -t Held").outLines();
        assertTrue(
                lines.containsAll(
                        List.of(
                                "Paused: Held on broker-a",
                                "Paused: Held on broker-b",
                                "Time To Catch Up: never")),
                lines.toString());
        await().atMost(PATIENCE)
                .until(
                        () ->
                                run("consumerProgress")
                                        .out()
                                        .matches("(?s).*\\nheld [^\\n]* PAUSED\\n.*"));
    }

    @Test
    void saysWhyNothingIsCloned() {
        prepare("Untouched", "somebody");
        done("updateSubGroup -c DefaultCluster -g idle");

        CommandLineRun noOffsets = run("cloneGroupOffset -s idle -d somebody -t Untouched");
        CommandLineRun noGroup =
                run("cloneGroupOffset -s somebody -d no.name -t Untouched --dryRun");

        assertEquals(1, noOffsets.exitCode());
        assertTrue(
                noOffsets.err().contains("group 'idle' has no offsets in topic 'Untouched'"),
                noOffsets.err());
        assertEquals(1, noGroup.exitCode());
        assertTrue(noGroup.err().contains("[no.name] does not exist"), noGroup.err());
        assertEquals(2, run("cloneGroupOffset -s idle -d idle -t Untouched").exitCode());
    }

    /** As from a script whose variable is not set. Brokers take an empty name for all groups. */
    @Test
    void takesAnEmptyNameForNoGroup() {
        CommandLineRun run = CommandLineRun.at(first, "consumerProgress", "-g", "");

        assertEquals(2, run.exitCode(), run::toString);
        try (AdminClient admin = AdminClient.connect(first.nameServerAddress())) {
            assertThrows(ClientConfigException.class, () -> admin.backlog().ofGroup(""));
        }
    }

    /** A queue with two messages on each broker, and a group at their start. */
    private static void prepare(String topic, String group) {
        CommandServer.createTopic(first, topic, 1);
        done("updateSubGroup -c DefaultCluster -g " + group);
        await().atMost(PATIENCE)
                .until(
                        () ->
                                run("topicRoute -t " + topic)
                                        .out()
                                        .matches("(?s)(?=.*broker-a).*broker-b.*"));
        for (String broker : List.of("broker-a", "broker-a", "broker-b", "broker-b")) {
            done("sendMessage -p body -i 0 -t " + topic + " -b " + broker);
        }
        done("resetOffsetByTime -s 0 -g " + group + " -t " + topic);
    }

    private static CommandLineRun done(String command) {
        CommandLineRun run = run(command);
        assertDone(run);
        return run;
    }

    private static CommandLineRun run(String command) {
        return CommandLineRun.at(first, command.split(" "));
    }
}
