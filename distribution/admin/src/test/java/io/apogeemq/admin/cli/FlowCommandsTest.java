package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for quotas and pauses. */
@Live
class FlowCommandsTest {
    @TempDir static Path home;
    private static StandaloneServer server;

    @BeforeAll
    static void start() {
        server = CommandServer.start(home);
        for (String topic : List.of("Orders", "Refunds")) {
            CommandServer.createTopic(server, topic, 3);
            Deadline.await(
                    () -> run("topicRoute -t " + topic).out().contains("broker-a"),
                    () -> "no route for " + topic);
        }
        done("updateSubGroup -c DefaultCluster -g billing -r 5");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void quotasAreSetOneLimitAtATimeAndLeaveOtherSettingsAlone() {
        done("updateQuota -t Orders --messages 5000");
        done("updateQuota -t Orders --bytes 10MiB");
        done("updateQuota -g billing --messages 200");

        String list = done("quotaList");
        assertTrue(
                list.matches(
                        "(?s).*topic +Orders +\\S+ +5000 +10MiB\\s+group +billing +\\S+ +200 +none\\s*"),
                list);
        assertTrue(
                done("quotaList --output json").matches("(?s).*\"bytesPerSecond\": ?10485760.*"));
        assertTrue(done("getConsumerConfig -g billing").matches("(?s).*retryMaxTimes += +5\\s.*"));

        done("updateQuota -t Orders --messages none --bytes none");
        done("updateQuota -g billing --messages none");
        assertEquals(1, done("quotaList").lines().count());
    }

    @Test
    void retriesArePausedUntilTheLastTopicIsResumed() {
        assertFalse(done("pauseGroup -g billing -t Refunds --keepRetries").contains("RETRY"));
        assertTrue(
                done("pauseGroup -g billing -t Orders")
                        .endsWith("paused on %RETRY%billing, Orders, Refunds\n"));

        assertTrue(
                done("resumeGroup -g billing -t Orders")
                        .endsWith("paused on %RETRY%billing, Refunds\n"));
        assertTrue(done("resumeGroup -g billing -t Refunds").endsWith("is not paused\n"));
    }

    @Test
    void aPauseCanBeEndedTwiceAndAfterItsTopicIsDeleted() {
        done("updateSubGroup -c DefaultCluster -g audit");
        CommandServer.createTopic(server, "Gone", 1);
        done("pauseGroup -g audit -t Gone");
        done("deleteTopic -c DefaultCluster -t Gone");

        assertTrue(done("resumeGroup -g audit -t Gone").endsWith("is not paused\n"));
        assertTrue(done("resumeGroup -g audit -t Orders").endsWith("is not paused\n"));
    }

    @Test
    void changesOfOneBrokerNeedNoNameServer() {
        String broker = CommandLineRun.words(done("clusterList").lines().toList().get(1)).get(3);

        assertDone(CommandLineRun.of("updateTopic", "-b", broker, "-t", "Direct"));
        assertDone(CommandLineRun.of("updateSubGroup", "-b", broker, "-g", "direct"));
        assertDone(CommandLineRun.of("pauseGroup", "-b", broker, "-g", "direct", "-t", "Direct"));
        assertDone(CommandLineRun.of("resumeGroup", "-b", broker, "-g", "direct", "-t", "Direct"));
        assertDone(
                CommandLineRun.of(
                        "deleteSubGroup", "-b", broker, "-g", "direct", "--dropUnconsumed"));

        var ordered = CommandLineRun.of("updateTopic", "-b", broker, "-t", "Fifo", "-o", "true");
        assertEquals(2, ordered.exitCode());
        assertTrue(ordered.err().contains("no NameServer address"), ordered.err());
        assertFalse(done("topicList").contains("Fifo"));
    }

    @Test
    void mistakesAreNamed() {
        assertProblem("resumeGroup -g billing -t Ordrs", "topic 'Ordrs' does not exist");
        assertProblem("pauseGroup -g biling -t Orders", "group 'biling' does not exist");
        assertProblem("pauseGroup -g billing -t Ordrs", "Ordrs");
        assertProblem("updateQuota -g biling --messages 1", "group 'biling' does not exist");
        assertProblem("updateQuota -t Orders", "give --messages, --bytes or both");
        assertProblem("updateQuota -t Orders --messages 0", "expected a number from 1");
    }

    @Test
    void warnsOfAMistypedGroupAttribute() {
        String update = "updateSubGroup -c DefaultCluster -g typo --attributes ";
        var mistyped = run(update + "+oder=key");

        assertEquals(0, mistyped.exitCode());
        assertTrue(mistyped.err().contains("did you mean 'order'?"), mistyped.err());
        assertEquals("", run(update + "+order=key,-oder").err());
    }

    private static void assertProblem(String line, String text) {
        String problem = run(line).err();
        assertTrue(problem.contains(text), problem);
    }

    private static String done(String line) {
        var result = run(line);
        assertDone(result);
        return result.out();
    }

    private static CommandLineRun run(String line) {
        return CommandLineRun.at(server, line.split(" "));
    }
}
