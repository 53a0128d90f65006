package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.BrokerContents;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.GrowthStep;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics and groups go from a cluster of two brokers through files to a cluster of one. */
@Live
class MetadataCommandsTest {
    @TempDir static Path home;
    private static TwoBrokers source;
    private static StandaloneServer target;

    @BeforeAll
    static void start() {
        source = new TwoBrokers(home.resolve("source"));
        target = CommandServer.start(home.resolve("target"));
    }

    @AfterAll
    static void stop() {
        target.close();
        source.close();
    }

    @Test
    void anExportIsAppliedToAnotherClusterAfterADryRun(@TempDir Path folder) throws IOException {
        for (String set : List.of("broker-a", "broker-b")) {
            source.done(
                    "updateTopic -t orders -r 4 -w 3 -a +message.type=FIFO -b "
                            + source.address(set));
        }
        source.done("updateSubGroup -c DefaultCluster -g billing -r 5");
        source.done("updateQuota -g billing --messages 200");
        source.done("updateTopic -c DefaultCluster -t %DLQ%billing -r 1 -w 1");
        Path file = folder.resolve("metadata.json");
        assertEquals(
                "export " + file + " success\n",
                source.done("exportMetadata -c DefaultCluster -f " + folder));
        assertFalse(
                Files.readString(file).matches("(?s).*(TBW102|%DLQ%|broker-a|TOOLS_CONSUMER).*"));
        String apply =
                "importMetadata -c DefaultCluster -n " + target.nameServerAddress() + " -f " + file;

        String planned = source.done(apply + " --dryRun");
        assertTrue(
                planned.matches(
                        "(?s).*create +topic +orders +8 read and 6 write queues.*create +group +billing.*dry run.*"),
                planned);
        assertEquals(1, CommandLineRun.at(target, "topicRoute", "-t", "orders").exitCode());

        source.assertPrints("import success", apply);
        try (AdminClient admin = AdminClient.connect(target.nameServerAddress())) {
            BrokerContents copy =
                    admin.cluster().contents(admin.cluster().master("broker-a").address());
            assertEquals(
                    TopicConfig.of("orders", 8, 6, 6)
                            .withAttributes(Map.of("message.type", "FIFO")),
                    copy.topics().get("orders"));
            assertEquals(5, copy.groups().get("billing").retryMaxTimes());
            assertEquals(
                    List.of("200"),
                    List.copyOf(copy.groups().get("billing").attributes().values()));
        }
        assertEquals("nothing to change\n", source.done(apply));
        assertEquals(
                "nothing to change\n", source.done("importMetadata -c DefaultCluster -f " + file));

        source.done("exportMetadata -c DefaultCluster -t -s -f " + folder);
        assertTrue(Files.readString(folder.resolve("topic.json")).contains("%DLQ%billing"));
    }

    @Test
    void anImportUpdatesSettingsButNeverTheQueuesOfAnExistingTopic(@TempDir Path folder)
            throws IOException {
        source.done("updateTopic -c DefaultCluster -t live -r 4 -w 4");
        Path file =
                Files.writeString(
                        folder.resolve("topic.json"),
                        """
                {"topicConfigTable": {
                  "live": {"topicName": "live", "readQueueNums": 2, "writeQueueNums": 2, "perm": 4},
                  "single": {"topicName": "single", "readQueueNums": 1, "writeQueueNums": 1}}}
                """);

        CommandLineRun run = source.run("importMetadata -c DefaultCluster -f " + file);

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.err().contains("'live' keeps its 8 read and 8 write queues"), run.err());
        assertTrue(run.out().contains("perm: 6 -> 4"), run.out());
        assertEquals(List.of(4, 4), readQueues("live"));
        assertEquals(List.of(1), readQueues("single"));
    }

    @Test
    void aTopicThatIsBeingMovedIsNeitherExportedNorImported(@TempDir Path folder) {
        String broker = source.address("broker-a");
        source.done("updateTopic -t moving -r 2 -w 2 -b " + broker);
        String export = "exportMetadata -c DefaultCluster -f " + folder;
        String apply = "importMetadata -c DefaultCluster -f " + folder.resolve("metadata.json");
        source.done(export);
        var plan = GrowthPlan.of("topicMove", "moving", 1, List.of("broker-a")).withStep(1);

        try (AdminClient admin = AdminClient.connect(source.nameServer())) {
            admin.growth().record(broker, new GrowthStep(plan, Optional.empty(), false));
            try {
                source.assertFails(1, "topicMove -t moving --status", export);
                source.assertFails(1, "topicMove -t moving --status", apply);
            } finally {
                admin.growth().record(broker, new GrowthStep(plan, Optional.empty(), true));
            }
        }
        source.done(export);
    }

    @Test
    void anInterruptedImportIsCompleted(@TempDir Path folder) throws IOException {
        source.done("updateTopic -t half -r 3 -w 3 -b " + source.address("broker-a"));
        Path file =
                Files.writeString(
                        folder.resolve("topic.json"),
                        """
                {"topicConfigTable": {"half": {"topicName": "half", "readQueueNums": 6, "writeQueueNums": 6}}}
                """);

        assertEquals(
                1,
                source.json("importMetadata -c DefaultCluster -f " + file)
                        .arrayOrEmpty("changes")
                        .size());

        assertEquals(List.of(3, 3), readQueues("half"));
    }

    @Test
    void listsGoToEveryMasterAsTheyAreWritten(@TempDir Path folder) throws IOException {
        Path topics =
                Files.writeString(
                        folder.resolve("topics.json"),
                        """
                [{"topicName": "listed", "readQueueNums": 3, "writeQueueNums": 3, "attributes": {"message.type": "DELAY"}}]
                """);
        Path groups =
                Files.writeString(
                        folder.resolve("groups.json"),
                        "[{\"groupName\": \"audit\", \"retryMaxTimes\": 7}]");

        source.done("updateTopicList -c DefaultCluster -f " + topics);
        source.done("updateSubGroupList -c DefaultCluster -f " + groups);

        assertEquals(List.of(3, 3), readQueues("listed"));
        assertEquals(
                2,
                source.done("getConsumerConfig -g audit")
                        .lines()
                        .filter(it -> it.matches("retryMaxTimes += +7"))
                        .count());
    }

    @Test
    void aListThatABrokerRefusesChangesNothing(@TempDir Path folder) throws IOException {
        Path file =
                Files.writeString(
                        folder.resolve("topics.json"),
                        "[{\"topicName\": \"Good\"}, {\"topicName\": \"TBW102\"}]");

        source.assertFails(1, "TBW102", "updateTopicList -c DefaultCluster -f " + file);

        assertFalse(source.done("topicList").contains("Good"));
    }

    @Test
    void exportsTheMainSettings(@TempDir Path folder) throws IOException {
        String file =
                source.json("exportConfigs -c DefaultCluster -f " + folder).requireString("file");

        JsonObject configs = WireJson.object(Files.readAllBytes(Path.of(file)));
        assertEquals(2, configs.requireObject("clusterScale").requireInt("masterBrokerSize"));
        assertEquals(
                "broker-b",
                configs.requireObject("brokerConfigs")
                        .requireObject("broker-b")
                        .requireString("brokerName"));
        source.assertFails(
                1, "choose a folder with -f", "exportConfigs -c DefaultCluster -f " + file);
    }

    private static List<Integer> readQueues(String topic) {
        try (AdminClient admin = AdminClient.connect(source.nameServer())) {
            return admin.topics().route(topic).queueDatas().stream()
                    .map(QueueData::readQueueNums)
                    .toList();
        }
    }
}
