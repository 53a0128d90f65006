package io.apogeemq.admin.cli;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static io.apogeemq.admin.cli.CommandLineRun.json;
import static io.apogeemq.admin.cli.CommandLineRun.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.Live;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.server.StandaloneServer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What operators do every day, in a cluster of two masters. */
@Live
class EverydayCommandsTest {
    @TempDir static Path home;
    private static StandaloneServer first;
    private static StandaloneServer second;

    @BeforeAll
    static void startServers() {
        first = CommandServer.start(home.resolve("a"));
        second =
                CommandServer.startSecond(
                        first, home.resolve("b"), Optional.of(home.resolve("b.conf")));
    }

    @AfterAll
    static void stopServers() {
        second.close();
        first.close();
    }

    private static CommandLineRun run(String... args) {
        return CommandLineRun.at(first, args);
    }

    /** Address of a broker as its start line has it. */
    private static String addressOf(StandaloneServer server) {
        return server.bootLines().get(1).replaceFirst(".*, (.*)] boot.*", "$1");
    }

    /** A topic on the first broker only, with one queue and some messages, and a group. */
    private static void prepare(String topic, String group, int messages) {
        assertDone(run("updateTopic", "-b", addressOf(first), "-t", topic, "-r", "1", "-w", "1"));
        assertDone(run("updateSubGroup", "-b", addressOf(first), "-g", group));
        for (int i = 0; i < messages; i++) {
            assertDone(run("sendMessage", "-t", topic, "-p", "m" + i));
        }
    }

    @Test
    void changesASettingOnEveryBrokerAndShowsIt() {
        CommandLineRun changed =
                run(
                        "updateBrokerConfig",
                        "-c",
                        "DefaultCluster",
                        "-k",
                        "fileReservedTime",
                        "-v",
                        "48");
        CommandLineRun shown = run("getBrokerConfig", "-b", addressOf(second));
        CommandLineRun asJson = run("getBrokerConfig", "-c", "DefaultCluster", "--output", "json");

        assertDone(changed);
        assertEquals(2, changed.outLines().size(), changed.out());
        assertTrue(
                changed.out().contains("update broker config success, " + addressOf(second)),
                changed.out());
        assertEquals("============" + addressOf(second) + "============", shown.outLines().get(0));
        assertTrue(
                shown.outLines().contains(String.format("%-50s=  48", "fileReservedTime")),
                shown.out());
        JsonObject brokers = json(asJson).objectOrEmpty("brokers");
        assertEquals(
                "48", brokers.objectOrEmpty(addressOf(first)).requireString("fileReservedTime"));
        assertEquals(
                "fileReservedTime", ConfigFile.read(home.resolve("b.conf")).entries().get(0).key());
    }

    @Test
    void resetsToATimeThatItShowsAndRefusesSeconds() {
        prepare("Timed", "timed", 1);
        String reset = "resetOffsetByTime -g timed -t Timed -s ";
        assertDone(run((reset + "now").split(" ")));

        CommandLineRun seconds = run((reset + "1798736400").split(" "));
        CommandLineRun relative = run((reset + "-1h --output json").split(" "));

        assertEquals(2, seconds.exitCode());
        assertTrue(seconds.err().contains("looks like seconds"), seconds.err());
        assertTrue(relative.err().startsWith("--timestamp '-1h' is read as 2"), relative.err());
        assertEquals(1, json(relative).requireLong("repeated"));
    }

    @Test
    void onlyASearchTakesANumberThatIsNoPlausibleTime() {
        prepare("Slipped", "slipped", 1);
        for (String number : List.of("20270101080000000", "2026", "3600", "7798736400000")) {
            for (String change :
                    List.of(
                            "resetOffsetByTime -g slipped -t Slipped -s ",
                            "dlqDismiss -g slipped -b ",
                            "dlqDismiss -g slipped -e ",
                            "dlqRedrive -g slipped -b ",
                            "dlqRedrive -g slipped -e ")) {
                CommandLineRun refused = run((change + number).split(" "));
                assertEquals(2, refused.exitCode(), refused::toString);
                assertTrue(refused.err().contains("no plausible time"), refused::toString);
            }
            assertDone(run("printMsg", "-t", "Slipped", "-b", number));
        }
    }

    @Test
    void resetsToEitherEndByItsNameOrAUsualNumber() {
        prepare("Ends", "ends", 1);
        String reset = "resetOffsetByTime -g ends -t Ends --output json -s ";
        assertDone(run((reset + "0").split(" ")));
        for (String end : List.of("latest", "-1", "9999999999999", "9223372036854775807")) {
            for (String start : List.of("Earliest", "0", "1")) {
                assertEquals(1, json(run((reset + end).split(" "))).requireLong("skipped"), end);
                assertEquals(
                        1, json(run((reset + start).split(" "))).requireLong("repeated"), start);
            }
        }
    }

    /** As the start scripts of test containers do. */
    @Test
    void needsNoNameServerToReachOneBroker() {
        for (String command :
                List.of(
                        "updateBrokerConfig -k brokerPermission -v 6",
                        "getBrokerConfig",
                        "brokerStatus",
                        "haStatus")) {
            assertDone(CommandLineRun.of((command + " -b " + addressOf(first)).split(" ", -1)));
        }
    }

    @Test
    void saysWhichSettingWasPerhapsMeant() {
        CommandLineRun refused =
                run(
                        "updateBrokerConfig",
                        "-b",
                        addressOf(first),
                        "-k",
                        "fileReservdTime",
                        "-v",
                        "1");

        assertEquals(1, refused.exitCode());
        assertTrue(refused.err().contains("did you mean 'fileReservedTime'"), refused.err());
    }

    @Test
    void movesAGroupInTime() {
        prepare("Reset", "resetting", 3);

        CommandLineRun toTheEnd =
                run("resetOffsetByTime", "-g", "resetting", "-t", "Reset", "-s", "now");
        CommandLineRun toTheStart =
                run(
                        "resetOffsetByTime",
                        "-g",
                        "resetting",
                        "-t",
                        "Reset",
                        "-s",
                        "0",
                        "--output",
                        "json");
        CommandLineRun toOne =
                run(
                        "resetOffsetByTime",
                        "-g",
                        "resetting",
                        "-t",
                        "Reset",
                        "-s",
                        "now",
                        "-b",
                        addressOf(first),
                        "-q",
                        "0",
                        "-o",
                        "1");
        CommandLineRun withoutBroker =
                run("resetOffsetByTime", "-g", "g", "-t", "Reset", "-s", "0", "-q", "0");

        assertDone(toTheEnd);
        assertTrue(
                toTheEnd.outLines()
                        .get(0)
                        .startsWith(
                                "start reset consumer offset by specified, group[resetting],"
                                        + " topic[Reset], force[true], timestamp(string)[now],"),
                toTheEnd.out());
        assertEquals(
                List.of("#brokerName", "#queueId", "#offset"), words(toTheEnd.outLines().get(1)));
        assertEquals(List.of("broker-a", "0", "3"), words(toTheEnd.outLines().get(2)));
        assertEquals(
                List.of(0L),
                json(toTheStart)
                        .arrayOrEmpty("queues")
                        .toObjects(queue -> queue.requireLong("offset")));
        assertEquals(List.of("broker-a", "0", "1"), words(toOne.outLines().get(2)));
        assertEquals(2, withoutBroker.exitCode());
        assertTrue(withoutBroker.err().contains("--queue needs --broker"), withoutBroker.err());
    }

    @Test
    void showsTrafficAndBacklog() {
        prepare("Stats", "behind", 2);
        assertDone(run("resetOffsetByTime", "-g", "behind", "-t", "Stats", "-s", "0"));

        CommandLineRun all = run("statsAll");
        CommandLineRun one = run("statsAll", "-a", "-t", "Stats", "--output", "json");
        CommandLineRun broker = run("brokerConsumeStats", "-b", addressOf(first));
        CommandLineRun farBehind =
                run("brokerConsumeStats", "-b", addressOf(first), "-l", "3", "--output", "json");

        assertDone(all);
        assertEquals(
                "#Topic #Consumer Group #Accumulation #InTPS #OutTPS #InMsg24Hour #OutMsg24Hour",
                String.join(" ", words(all.outLines().get(0))));
        assertTrue(all.out().contains("NO_CONSUMER"), all.out());
        JsonObject row = json(one).arrayOrEmpty("topics").toObjects(it -> it).get(0);
        assertEquals("behind", row.requireString("group"));
        assertEquals(2, row.requireLong("accumulation"));
        assertEquals(2, row.requireLong("inMessages24Hours"));
        assertDone(broker);
        assertTrue(
                broker.outLines().stream()
                        .map(CommandLineRun::words)
                        .anyMatch(
                                it ->
                                        it.size() > 6
                                                && it.subList(0, 7)
                                                        .equals(
                                                                List.of(
                                                                        "Stats",
                                                                        "behind",
                                                                        "broker-a",
                                                                        "0",
                                                                        "2",
                                                                        "0",
                                                                        "2"))),
                broker.out());
        assertTrue(json(farBehind).arrayOrEmpty("queues").toObjects(it -> it).isEmpty());
    }

    @Test
    void showsTheSettingsOfAGroupWhereItIs() {
        prepare("Configured", "configured", 0);

        CommandLineRun shown = run("getConsumerConfig", "-g", "configured");
        CommandLineRun missing = run("getConsumerConfig", "-g", "nobody");

        assertDone(shown);
        assertEquals(
                "=".repeat(29) + "DefaultCluster:broker-a" + "=".repeat(29),
                shown.outLines().get(0));
        assertTrue(
                shown.outLines().contains(String.format("%-40s=  16", "retryMaxTimes")),
                shown.out());
        assertEquals(1, missing.exitCode());
    }

    @Test
    void showsWhoProduces() {
        prepare("Produced", "unused", 0);
        try (Producer producer =
                Producer.builder()
                        .nameServers(first.nameServerAddress())
                        .group("shop")
                        .sendTimeout(Deadline.LONG)
                        .build()) {
            producer.send(Message.builder("Produced").body("x").build());

            Awaitility.await()
                    .until(
                            () -> run("producerConnection", "-g", "shop", "-t", "Produced"),
                            it -> it.exitCode() == 0);
            CommandLineRun shown = run("producerConnection", "-g", "shop", "-t", "Produced");

            assertEquals(1, shown.outLines().size(), shown.out());
            assertEquals("0001", words(shown.outLines().get(0)).get(0));
        }
    }

    @Test
    void deletesATopicThatOnlyOneMasterOfTheClusterHas() {
        prepare("Lonely", "unused", 1);

        assertDone(run("deleteTopic", "--dropUnconsumed", "-c", "DefaultCluster", "-t", "Lonely"));

        assertEquals(1, run("topicRoute", "-t", "Lonely").exitCode());
    }
}
