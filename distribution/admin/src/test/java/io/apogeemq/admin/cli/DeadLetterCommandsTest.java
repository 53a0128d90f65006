package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static io.apogeemq.admin.cli.CommandLineRun.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.protocol.retry.ConsumerSendMsgBackRequestHeader;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands for dead letters, with those of one group on two brokers. */
@Live
class DeadLetterCommandsTest {
    private static final String GROUP = "billing";

    @TempDir static Path home;
    private static StandaloneServer first;
    private static StandaloneServer second;

    @BeforeAll
    static void startServersWithDeadLetters() {
        first = CommandServer.start(home.resolve("a"));
        second = CommandServer.startSecond(first, home.resolve("b"), Optional.empty());
        Deadline.await(
                () -> run("clusterList").out().contains("broker-b"),
                () -> "the NameServer does not know the second broker");
        CommandServer.createTopic(first, "Bills", 1);
        CommandServer.createTopic(first, "%RETRY%" + GROUP, 1);
        for (String broker : List.of("broker-a", "broker-b")) {
            for (String key : List.of("k1", "k2")) {
                assertDone(
                        run(
                                "sendMessage",
                                "-t",
                                "Bills",
                                "-b",
                                broker,
                                "-i",
                                "0",
                                "-k",
                                key,
                                "-p",
                                key + " of " + broker));
            }
        }
        giveUp(first, "Bills");
        Deadline.await(
                () -> run("dlqList").out().matches("(?s).*billing +4 .*"),
                () -> "not all dead letters are listed:\n" + run("dlqList").out());
    }

    @AfterAll
    static void stopServers() {
        second.close();
        first.close();
    }

    /** Sends all messages back as consumers do that want no retries. */
    private static void giveUp(StandaloneServer server, String topic) {
        try (AdminClient admin = AdminClient.connect(server.nameServerAddress())) {
            TopicReader reader = admin.reader(topic);
            for (MessageQueue queue : reader.queues()) {
                reader.read(
                        queue,
                        0,
                        reader.maxOffset(queue),
                        message -> sendBack(admin, message) == ResponseCode.SUCCESS);
            }
        }
    }

    private static int sendBack(AdminClient admin, MessageExt message) {
        RemotingCommand answer =
                admin.connections()
                        .call(
                                message.storeHost().getAddress().getHostAddress()
                                        + ":"
                                        + message.storeHost().getPort(),
                                RemotingCommand.request(
                                        RequestCode.CONSUMER_SEND_MSG_BACK,
                                        new ConsumerSendMsgBackRequestHeader(
                                                message.physicalOffset(),
                                                GROUP,
                                                -1,
                                                message.msgId(),
                                                message.topic(),
                                                false,
                                                16)),
                                Duration.ofSeconds(10))
                        .join();
        int code = answer.code();
        answer.release();
        return code;
    }

    private static CommandLineRun run(String... args) {
        return CommandLineRun.at(first, args);
    }

    @Test
    void listsAndShowsDeadLetters() {
        CommandLineRun groups = run("dlqList", "--output", "json");
        CommandLineRun all = run("dlqList", "-g", GROUP);
        CommandLineRun some = run("dlqList", "-g", GROUP, "-m", "1");
        CommandLineRun byKey = run("dlqList", "-g", GROUP, "-k", "k2", "--output", "json");

        assertEquals(
                List.of(4L),
                json(groups).arrayOrEmpty("groups").toObjects(it -> it.requireLong("messages")));
        assertDone(all);
        assertEquals(5, all.outLines().size(), all.out());
        List<String> oldest = words(all.outLines().get(1));
        assertEquals(List.of("Bills", "1", "broker-a", "k1"), oldest.subList(3, 7));
        assertEquals(2, some.outLines().size(), some.out());
        assertTrue(some.err().contains("there are more"), some.err());
        List<JsonObject> messages = json(byKey).arrayOrEmpty("messages").toObjects(it -> it);
        assertEquals(
                List.of("k2 of broker-a", "k2 of broker-b"),
                messages.stream().map(it -> it.requireString("body")).toList());

        for (String id : List.of("msgId", "offsetMsgId")) {
            CommandLineRun shown =
                    run("dlqShow", "-g", GROUP, "-i", messages.get(1).requireString(id));
            assertDone(shown);
            assertTrue(shown.out().contains("k2 of broker-b"), shown.out());
            assertTrue(shown.out().contains("DLQ_ORIGIN_TOPIC=Bills"), shown.out());
        }
    }

    @Test
    void redrivesOnAllBrokersToTheGroupAlone() {
        CommandLineRun counted = run("dlqRedrive", "-g", GROUP, "--all", "--dryRun");
        CommandLineRun sent = run("dlqRedrive", "-g", GROUP, "--all");
        CommandLineRun status = run("dlqRedrive", "-g", GROUP, "--status", "--output", "json");
        CommandLineRun received =
                run("consumeMessage", "-t", "%RETRY%" + GROUP, "--output", "json");

        assertDone(counted);
        assertEquals(2, counted.outLines().size(), counted.out());
        assertTrue(counted.out().contains("2 would be sent to %RETRY%billing"), counted.out());
        assertDone(sent);
        assertEquals(2, sent.outLines().size(), sent.out());
        assertTrue(sent.out().contains("is complete: 2 sent to %RETRY%billing"), sent.out());
        assertTrue(status.out().contains("\"sent\":2"), status.out());
        assertEquals(4, json(received).arrayOrEmpty("messages").toObjects(it -> it).size());
        assertTrue(received.out().contains("%DLQ%billing"), received.out());
    }

    @Test
    void closesDeadLettersUntilNoToolReportsThem(@TempDir Path own) {
        try (StandaloneServer server = CommandServer.start(own)) {
            Function<String, CommandLineRun> admin =
                    it -> CommandLineRun.at(server, it.split(" ", -1));
            CommandServer.createTopic(server, "Bills", 1);
            List.of("k1", "k2", "k3")
                    .forEach(key -> assertDone(admin.apply("sendMessage -t Bills -p b -k " + key)));
            giveUp(server, "Bills");
            Deadline.await(
                    () -> admin.apply("dlqList --output json").out().contains("\"open\":3"),
                    () -> admin.apply("dlqList").toString());

            assertTrue(admin.apply("dlqDismiss -g billing -k k1").out().contains("1 dismissed"));
            assertDone(admin.apply("dlqRedrive -g billing -k k2 -t Bills"));

            assertEquals(
                    List.of("k1 dismissed", "k2 redriven", "k3 open"),
                    admin.apply("dlqList -g billing").outLines().stream()
                            .skip(1)
                            .map(it -> String.join(" ", words(it).subList(6, 8)))
                            .toList());
            assertEquals(2, admin.apply("dlqList -g billing --state open").outLines().size());
            assertTrue(admin.apply("doctor").out().contains("has 1 open dead letter"));
            assertTrue(
                    admin.apply("explainConsumer -g billing").out().contains("has 1 dead letter"));

            assertTrue(
                    admin.apply("dlqRedrive -g billing --all --open -t Bills")
                            .out()
                            .contains("1 sent"));

            assertTrue(
                    admin.apply("dlqRedrive -g billing --all --open -t Bills")
                            .err()
                            .contains("no open dead letter"));
            for (String command : List.of("doctor", "explainConsumer -g billing")) {
                String report = admin.apply(command).out();
                assertFalse(report.contains("dead letter"), report);
            }
        }
    }

    @Test
    void saysWhatIsWrong() {
        assertProblem(1, "on the brokers that are registered now", "dlqList", "-g", "nobody");
        assertProblem(1, "'nobody' has no dead letters", "dlqRedrive", "-g", "nobody", "--all");
        assertProblem(1, "no dead letter", "dlqRedrive", "-g", GROUP, "-k", "k3", "-t", "Bills");
        assertProblem(
                1, "'Missing' does not exist", "dlqRedrive", "-g", GROUP, "-a", "-t", "Missing");
        assertProblem(2, "use --all", "dlqRedrive", "-g", GROUP);
        assertProblem(2, "use --all", "dlqRedrive", "-g", GROUP, "--all", "-k", "k1");
        assertProblem(2, "use --all", "dlqDismiss", "-g", GROUP);
        assertProblem(1, "no open dead letter", "dlqDismiss", "-g", GROUP, "-k", "k3");
        assertProblem(2, "must be open, redriven", "dlqList", "-g", GROUP, "--state", "gone");
        assertProblem(2, "needs --groupName", "dlqList", "-k", "k1");
    }

    /** RocketMQ 4.9 creates the topics of dead letters without the permission to read. */
    @Test
    void saysHowToMakeOldDeadLettersReadable() {
        String[] update = "updateTopic -c DefaultCluster -t %DLQ%old -r 1 -w 1 -p 2".split(" ");
        assertDone(run(update));

        assertProblem(1, "DefaultCluster -t %DLQ%old -r 1 -w 1 -p 6", "dlqList", "-g", "old");
        update[update.length - 1] = "6";
        assertDone(run(update));
        assertDone(run("dlqList", "-g", "old"));
    }

    private static void assertProblem(int exitCode, String reason, String... args) {
        CommandLineRun run = run(args);

        assertEquals(exitCode, run.exitCode(), run.err());
        assertTrue(run.err().contains(reason), run.err());
    }

    @Test
    void warnsOfASecondRedriveWhenTheBrokerStops() {
        CompletableFuture<CommandLineRun> redrive;
        try (StandaloneServer server = CommandServer.start(home.resolve("c"))) {
            CommandServer.createTopic(server, "Bills", 1);
            CommandServer.createTopic(server, "%RETRY%" + GROUP, 1);
            for (int i = 0; i < 30; i++) {
                assertDone(CommandLineRun.at(server, "sendMessage", "-t", "Bills", "-p", "b" + i));
            }
            giveUp(server, "Bills");
            String[] route = {"topicRoute", "-t", "%DLQ%" + GROUP};
            Deadline.await(
                    () -> CommandLineRun.at(server, route).exitCode() == 0,
                    () -> "the dead letters have no route");
            String[] slowly = {"dlqRedrive", "-g", GROUP, "--all", "--rate", "1"};
            redrive = CompletableFuture.supplyAsync(() -> CommandLineRun.at(server, slowly));
            String[] status = {"dlqRedrive", "-g", GROUP, "--status"};
            Deadline.await(
                    () -> CommandLineRun.at(server, status).out().contains("is running"),
                    () -> "the redrive does not run");
        }

        CommandLineRun ended = redrive.join();

        assertEquals(1, ended.exitCode(), ended.out());
        assertTrue(ended.err().contains("it goes on when the broker is back"), ended.err());
    }
}
