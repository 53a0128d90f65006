package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A command changes only what it names. */
@Live
class OmittedValuesTest {
    private static final String ALL = " -c DefaultCluster";

    @TempDir static Path home;
    private static TwoBrokers cluster;
    private static AdminClient admin;
    private static String first;
    private static String second;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
        admin = AdminClient.connect(cluster.nameServer());
        first = cluster.address("broker-a");
        second = cluster.address("broker-b");
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void eachBrokerKeepsWhatItHasOfATopic() {
        cluster.done("updateTopic -t clicks -r 16 -w 16 -u true -b " + first);
        cluster.done("updateTopic -t clicks -r 4 -w 2 -p 4 -b " + second);
        List<TopicConfig> before = topics("clicks");

        cluster.done("updateTopic -t clicks -a +retention=48h" + ALL);

        assertEquals(
                before.stream().map(it -> it.withAttributes(Map.of("retention", "48h"))).toList(),
                topics("clicks"));
    }

    @Test
    void aScriptMovesSendsFromAClosedTopicToAnotherBroker() {
        cluster.done("updateTopic -t closing -r 3 -w 3 -p 4 -b " + first);

        cluster.done("updateTopic -t closing -b " + second);

        assertEquals(List.of(4, 6), topics("closing").stream().map(TopicConfig::perm).toList());
    }

    @Test
    void anOrderedTopicStaysOnItsSet() {
        cluster.done("updateTopic -t parcels -r 2 -w 2 -a +message.type=FIFO -b " + first);

        for (String options : List.of("-a +retention=48h", "-r 2 -w 2 -a +message.type=FIFO")) {
            CommandLineRun run = cluster.run("updateTopic -t parcels " + options + ALL);
            assertEquals(0, run.exitCode(), run.err());
            assertTrue(run.err().contains("topicExpand -t parcels --keepOrder"), run.err());
        }
        cluster.assertFails(1, "topicExpand", "updateTopic -t parcels -b " + second);

        assertEquals(1, topics("parcels").size());
        assertEquals(
                Map.of("message.type", "FIFO", "retention", "48h"),
                topics("parcels").get(0).attributes());
    }

    @Test
    void aScriptCreatesAnOrderedTopicBrokerByBrokerUntilItHasMessages() {
        for (String topic : List.of("empty", "used")) {
            cluster.done("updateTopic -o true -t " + topic + " -b " + first);
        }
        cluster.done("sendMessage -t used -p hello");

        cluster.done("updateTopic -o true -t empty -b " + second);
        cluster.assertFails(1, "topicExpand", "updateTopic -o true -t used -b " + second);

        cluster.done("updateTopic -t empty -r 4 -w 4" + ALL);
        assertEquals("broker-a:4;broker-b:4", admin.topics().orderOf("empty"));
    }

    @Test
    void anotherTopicSpreadsWithItsSettingsUnlessOnlyASettingIsNamed() {
        cluster.done(
                "updateTopic -t logs -r 3 -w 3 -a +retention=2h,+queue.type=BatchCQ -b " + first);

        assertTrue(
                cluster.run("updateTopic -t logs -a +retention=3h" + ALL)
                        .err()
                        .contains("topicExpand"));
        assertEquals(1, topics("logs").size());
        cluster.done("updateTopic -t logs" + ALL);

        assertEquals(topics("logs").get(0), topics("logs").get(1));
    }

    @Test
    void aGroupKeepsItsSettingsAndBringsThemToAnotherSet() {
        cluster.done(
                "updateSubGroup -g tracking -o true -r 3 --attributes +priority.factor=80 -b "
                        + first);
        SubscriptionGroupConfig before = group(first, "tracking");

        cluster.done("updateSubGroup -g tracking --attributes +order=key" + ALL);

        var expected =
                before.toBuilder()
                        .attributes(Map.of("priority.factor", "80", "order", "key"))
                        .build();
        assertEquals(expected, group(first, "tracking"));
        assertEquals(expected, group(second, "tracking"));
    }

    @Test
    void listsKeepWhatTheyOmit() throws IOException {
        cluster.done("updateTopic -t listed -r 3 -w 3 -a +message.type=FIFO -b " + first);
        cluster.done("updateSubGroup -g listed -o true -r 3" + ALL);
        Path topics =
                Files.writeString(
                        home.resolve("topics.json"), "[{\"topicName\": \"listed\", \"perm\": 4}]");
        Path groups =
                Files.writeString(
                        home.resolve("groups.json"),
                        "[{\"groupName\": \"listed\", \"consumeEnable\": false}]");
        TopicConfig topic = topics("listed").get(0);
        SubscriptionGroupConfig group = group(first, "listed");

        assertEquals(0, cluster.run("updateTopicList -f " + topics + ALL).exitCode());
        cluster.done("updateSubGroupList -f " + groups + ALL);

        assertEquals(List.of(topic.withPerm(4)), topics("listed"));
        assertEquals(group.toBuilder().consumeEnable(false).build(), group(second, "listed"));
    }

    @Test
    void aConsumeModeKeepsItsShare() {
        cluster.done("updateTopic -t popped" + ALL);
        cluster.done("setConsumeMode -t popped -g poppers -m POP -q 2" + ALL);

        cluster.assertPrints(
                "popShareQueueNum[2]", "setConsumeMode -t popped -g poppers -m POP" + ALL);
    }

    @Test
    void anAttributeThatIsGivenTwiceIsRefused() {
        cluster.assertFails(
                2, "twice", "updateSubGroup -g twice --attributes +order=key,-order" + ALL);
        cluster.assertFails(
                2, "twice", "updateTopic -t twice -a +retention=1h,+retention=2h" + ALL);
    }

    @Test
    void aContextStandsForItsClusterButPutsAnOrderedTopicOnOneSet() throws IOException {
        Path context =
                Files.writeString(
                        home.resolve("context.conf"),
                        "clusterName=DefaultCluster\nnamesrvAddr=" + cluster.nameServer());

        cluster.done("updateTopic -t wide --context " + context);
        cluster.done("updateTopic -t narrow -a +message.type=FIFO --context " + context);

        assertEquals(2, topics("wide").size());
        assertEquals(1, topics("narrow").size());
    }

    @Test
    void aRuleKeepsItsAddresses() throws IOException {
        try (var broker = new GuardedBroker(Files.createDirectory(home.resolve("guarded")))) {
            String rule = "updateAcl -s User:shop -r Topic:orders -d Allow" + ALL;
            broker.done("createUser -u shop -p long-enough-secret" + ALL);
            broker.done(rule + " -a Pub -i 10.0.0.0/8");

            assertTrue(broker.run(rule + " -a Pub,Sub").err().contains("-i any"));
            assertTrue(broker.run("getAcl -s User:shop" + ALL).out().contains("10.0.0.0/8"));

            broker.done(rule + " -a Pub,Sub -i any");
            assertFalse(broker.run("getAcl -s User:shop" + ALL).out().contains("10.0.0.0/8"));
        }
    }

    private static List<TopicConfig> topics(String name) {
        return Stream.of(first, second)
                .map(it -> admin.cluster().contents(it).topic(name))
                .flatMap(Optional::stream)
                .toList();
    }

    private static SubscriptionGroupConfig group(String address, String name) {
        return admin.groups().config(address, name).orElseThrow();
    }
}
