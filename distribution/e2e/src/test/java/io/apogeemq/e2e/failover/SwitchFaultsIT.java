package io.apogeemq.e2e.failover;

import static io.apogeemq.e2e.failover.SwitchDesk.OLD_NAME_SERVER;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.e2e.ApacheRelease;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.journey.Journey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What can go wrong between Apache's open cluster and a node, without running applications. The steps build on each other. */
@Nightly
@Journey
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class SwitchFaultsIT {
    private static final int TOPICS = 300;
    private static final String SWITCH = "mqadmin topicSwitch --routeWait 0 ";
    private static final String INIT =
            "mqadmin initCluster --nodes mq1 --switchFrom " + OLD_NAME_SERVER;
    private static final String BOTH = "namesrvAddr=" + OLD_NAME_SERVER + ";mq1:9876";

    private final Path folder = Install.folderFor(SwitchFaultsIT.class);
    private SwitchDesk desk;

    @BeforeAll
    void startApachesCluster() throws IOException {
        desk =
                new SwitchDesk(
                        folder,
                        Integer.getInteger("switching.from", 4) == 4
                                ? ApacheRelease.V4_9
                                : ApacheRelease.V5_5);
        desk.writeTopics(
                "a",
                1,
                Stream.concat(
                        IntStream.range(0, TOPICS).mapToObj(it -> "bulk-" + it),
                        Stream.of("ns%orders", "keyed")));
        Files.writeString(
                folder.resolve("a/store/config/consumerOffset.json"),
                "{\"offsetTable\":{\"ns%orders@ns%billing\":{0:0}}}");
        desk.startBroker(
                "a",
                "broker-a",
                20911,
                List.of(BOTH, "fileReservedTime=168", "maxMessageSize=8388608"));
        desk.run(
                "old-topics",
                """
            until old clusterList | grep -q broker-a; do sleep 1; done
            old updateTopic -c DefaultCluster -t keyed -r 1 -w 1 -o true
            """);
    }

    @AfterAll
    void stopAll() {
        if (desk != null) {
            desk.close();
        }
    }

    @Test
    @Order(1)
    void nodesAreOpenOnlyToTheNamedNetworks() throws IOException {
        desk.assertPrints(
                "{ old migrateCheck || true; }", "we recommend nodes.*initCluster --switchFrom");
        desk.assertRefused(INIT, "orderTopicConf for \\[keyed]");
        desk.run("no-order-conf", "old updateOrderConf -m delete -t keyed");
        desk.assertRefused(INIT, "--openTo 10");
        desk.assertRefused(INIT + " --replicaSetPrefix broker", "another --replicaSetPrefix");

        desk.assertPrints(
                INIT + " --openTo 198.51.100.0/24 --accept fileReservedTime",
                "Took maxMessageSize=8388608");

        String settings = Files.readString(folder.resolve("cluster/mq1/node.conf"));
        assertFalse(
                settings.matches("(?s).*\n(flushDiskType|cleanFile|minInSync|fileReserved).*"),
                settings);
        desk.run(
                "set-up",
                Procedures.byName()
                        .get("set-up")
                        .get(0)
                        .replaceFirst("mqadmin initCluster .*", "")
                        .replace("mq1 mq2 mq3", "mq1"));
        // The node knows the addresses of its machine from its start.
        desk.run(
                "addresses",
                "mqadmin topicSwitch --prepare\nmqadmin updateTopic -t probe\nip address add 198.51.100.7/32 dev lo\nip address add 10.99.0.7/32 dev lo");
        assertEquals("0,0,0", desk.askAsStranger("probe", "198.51.100.7>mq1:10911"));
        assertEquals("16,16,16", desk.askAsStranger("probe", "10.99.0.7>mq1:10911"));
    }

    @Test
    @Order(2)
    void noTopicMovesToAShorterRetentionOrWithAnOrderTopicConf() {
        desk.assertRefused(SWITCH + "-t bulk-0", "fileReservedTime=168, and the nodes have 72");
        desk.run(
                "retention",
                "mqadmin updateBrokerConfig -k fileReservedTime -v 168\nold updateOrderConf -m put -t bulk-0 -v broker-a:1");
        desk.assertRefused(SWITCH + "-t bulk-0", "orderTopicConf for \\[bulk-0]");
        desk.run("no-order-conf", "old updateOrderConf -m delete -t bulk-0");
    }

    @Test
    @Order(3)
    void aStopCanBeRepeatedWhenTheOldBrokerIsBack() {
        desk.interrupt("-t keyed --keepOrder --routeWait 4", "Step 4");
        desk.kill("a");

        desk.assertRefused(SWITCH + "-t keyed --stop", "Repeat --stop when that broker is back");
        desk.assertRefused(SWITCH + "-t keyed", "needs order.*--ignoreMaster broker-a");
        desk.assertRefused(SWITCH + "-t bulk-0", "create it on the nodes");

        desk.restart("a");
        desk.run("registered", "mqadmin switchCheck --registered --wait 120");
        desk.assertPrints(SWITCH + "-t keyed --stop", "Stopped");
        desk.assertPrints("sleep 1; echo again | mqadmin produce -t keyed", "Sent 1 message");
    }

    @Test
    @Order(4)
    void deadLettersMoveWithTheirTopicAndKeepTheirIds() {
        desk.run(
                "letters",
                """
            old updateSubGroup -c DefaultCluster -g ns%billing
            old updateTopic -c DefaultCluster -t %DLQ%ns%billing -r 1 -w 1
            seq 100 | sed 's/.*/{"body":"&","originTopic":"ns%orders"}/' | old produce -t %DLQ%ns%billing --input json
            old consume -t %DLQ%ns%billing --output json | grep -o '"msgId":"[^"]*"' > ids.txt
            old updateTopic -c DefaultCluster -t %DLQ%ns%billing -r 1 -w 1 -p 2
            """);

        desk.assertPrints(SWITCH + "-t 'ns%*'", "Moved 100 dead letters of group 'ns%billing'");

        assertFalse(desk.run("again", SWITCH + "-t ns%orders").contains("Moved"));
        desk.run(
                "ids",
                "mqadmin consume -t %DLQ%ns%billing --output json | grep -o '\"msgId\":\"[^\"]*\"' | cmp - ids.txt");
        desk.assertPrints("mqadmin dlqList", "ns%billing +100 ");
        desk.assertPrints("mqadmin dlqRedrive -g ns%billing --all --toOrigin", "100 sent");
        desk.assertPrints("mqadmin consume -t ns%orders --bodies | wc -l", "100");
    }

    @Test
    @Order(5)
    void allTopicsMoveByOneCommand() {
        desk.run("no-order", "old updateTopic -c DefaultCluster -t keyed -r 1 -w 1");
        desk.assertRefused(SWITCH + "-t 'typo*'", "matches 'typo\\*'");

        desk.assertPrints(SWITCH + "--all", "Topics: 301 done");

        desk.assertPrints(SWITCH + "--all", "Nothing to do");
        desk.assertRefused(
                "mqadmin switchCheck",
                "Topics on the nodes \\(302\\).*Next step: mqadmin switchFinish");
    }

    @Test
    @Order(6)
    void theFinishClosesOpenNodesWithoutARestart() {
        desk.assertPrints(
                "{ mqadmin switchFinish --ignoreUnseenConsumers --ignoreTopic keyed --wait 5 || true; }",
                "are retired");
        desk.killOldServers();

        desk.assertPrints(
                "mqadmin switchFinish --quiet 90 --wait 200 --keepPlaintext",
                "require a user, but no TLS");

        assertEquals("16,16,16", desk.askAsStranger("probe", "198.51.100.7>mq1:10911"));

        desk.run(
                "restart",
                "ssh mq1 sudo systemctl restart apogeemq\nmqadmin checkNodes --wait 120");
        assertEquals("16,16,16", desk.askAsStranger("probe", "198.51.100.7>mq1:10911"));
        assertEquals("16", desk.askAsStranger("probe", "127.0.0.1>mq1:9876"));
    }
}
