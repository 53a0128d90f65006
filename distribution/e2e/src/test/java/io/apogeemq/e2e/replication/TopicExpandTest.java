package io.apogeemq.e2e.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.remoting.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code mqadmin topicExpand}, and what all commands with recorded steps have in common. */
@Live
class TopicExpandTest extends TwoBrokerFixture {

    @Test
    void groupsThatAreOfflineOrAppearMeanwhileSkipNothing() {
        List<String> routes = new ArrayList<>();

        cluster.run(
                line -> {
                    if (line.startsWith("Step 2")) {
                        routes.add(cluster.route("Orders"));
                        // It has the old route, and so knows only one of the queues.
                        var a = cluster.admin().cluster().contents(cluster.master("a"));
                        a.commit("Late", "Orders", 0, 0);
                    }
                },
                "topicExpand -t Orders -q 4 -c Cluster");
        List<String> sent = cluster.send("Orders", 1);

        assertEquals(List.of("a:RW-:4/2 b:R--:4/4"), routes);
        assertEquals("a:RW-:4/4 b:RW-:4/4", cluster.route("Orders"));
        assertEquals(sent, cluster.consume("G", "Orders"));
        assertEquals(sent, cluster.consume("Late", "Orders"));
        assertEquals(List.of(), cluster.plans("a"));
        assertEquals(List.of(), cluster.plans("b"));
        assertTrue(cluster.run("topicExpand -t Orders -q 4 -c Cluster").contains("already"));
    }

    @Test
    void aNewBrokerGetsTheSettingsOfTopicAndGroups() {
        var admin = cluster.admin();
        admin.groups()
                .update(
                        cluster.master("a"),
                        SubscriptionGroupConfig.builder("G").retryMaxTimes(3).build());
        var topic = admin.growth().topic(cluster.master("a"), "Orders").orElseThrow().config();
        admin.topics().update(cluster.master("a"), topic, "+message.type=NORMAL");

        cluster.run("topicExpand -t Orders -b b");

        var b = admin.cluster().contents(cluster.master("b"));
        assertEquals(3, b.groups().get("G").retryMaxTimes());
        assertEquals(Map.of("message.type", "NORMAL"), b.topics().get("Orders").attributes());
    }

    @Test
    void keepsNewQueuesUnreadableUntilEveryGroupHasPassedTheOldEnds() {
        cluster.consume("Retired", "Orders");
        cluster.send("Orders", 3);
        String expand = "topicExpand -t Orders -q 2 -b b --keepOrder";

        cluster.runUntil("Step 3", expand);
        List<String> later = cluster.send("Orders", 1);

        assertEquals("a:RW-:2/2 b:-W-:2/2", cluster.route("Orders"));
        cluster.awaitStatus("topicExpand -t Orders", "group 'G' has not consumed 6 messages");
        cluster.consume("G", "Orders");
        cluster.awaitStatus(
                expand, "Waiting: group 'Retired' has not consumed 6 messages of 'Orders'.");
        cluster.run(expand + " --ignoreGroup Retired");
        assertEquals(later.subList(2, 4), cluster.consume("G", "Orders"));
        assertEquals(10, cluster.consume("Retired", "Orders").size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"-q 4 --keepOrder", "-q 2 -b b --keepOrder"})
    void anExplanationNamesTheUnfinishedPlanAndNoStepOfIt(String goal) {
        cluster.runUntil("Step 2", "topicExpand -t Orders " + goal);
        cluster.send("Orders", 1);

        String explanation =
                CommandLineRun.in(
                                Map.of("NAMESRV_ADDR", cluster.nameServers()),
                                "explainConsumer",
                                "-g",
                                "G")
                        .out();

        assertFalse(explanation.contains("updateTopic"), explanation);
        String advice =
                explanation
                        .lines()
                        .filter(it -> it.contains("mqadmin topicExpand"))
                        .findFirst()
                        .orElseThrow();
        cluster.consume("G", "Orders");
        cluster.run(advice.replaceFirst(".*mqadmin ", "").replaceFirst(" -n \\S+", ""));
        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void stopOpensQueuesThatHaveMessages() {
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 4 --keepOrder");
        List<String> sent = cluster.send("Orders", 1);

        cluster.run("topicExpand -t Orders --stop");

        assertEquals(sent, cluster.consume("G", "Orders"));
        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void aCommandThatIsStoppedByAnotherGoesNoFurther() {
        CommandLineRun run =
                cluster.watched(
                        line -> {
                            if (line.startsWith("Step 2")) {
                                cluster.run("topicExpand -t Orders --stop");
                            }
                        },
                        "topicExpand -t Orders -b b");

        assertTrue(run.err().contains("the plan was stopped"), run::toString);
        assertEquals("a:RW-:2/2 b:R--:2/2", cluster.route("Orders"));
        cluster.run("topicExpand -t Orders -b b");
        assertEquals("a:RW-:2/2 b:RW-:2/2", cluster.route("Orders"));
    }

    @Test
    void refusesImpossiblePlansBeforeAnythingChanges() {
        cluster.createTopic("b", "Late", 2);

        cluster.assertRefused("topicExpand -t Orders", "-q, -b or -c");
        cluster.assertRefused("topicExpand -t Missing -q 4", "does not exist");
        cluster.assertRefused("topicExpand -t Cluster -q 40", "managed by the brokers");
        cluster.assertRefused("topicExpand -t Orders -q 1", "has 2 queues on broker 'a'");
        cluster.assertRefused("topicExpand -t Orders -b b,c", "broker 'c' is down");
        cluster.assertRefused("topicExpand -t Orders -q 3 --keepOrder", "use -q 4, -q 6");
        cluster.assertRefused("topicExpand -t Orders -q 4 -b a,b --keepOrder", "only one broker");
        cluster.assertRefused("topicExpand -t Late -b a --keepOrder", "sorts after");
        JsonObject dry =
                CommandLineRun.json(
                        cluster.watched(
                                line -> {}, "topicExpand -t Orders -b b --dryRun --output json"));

        assertEquals("planned", dry.requireString("state"));
        assertEquals(2, dry.requireObject("plan").arrayOrEmpty("steps").size());
        assertEquals("a:RW-:2/2", cluster.route("Orders"));
        assertEquals(List.of(), cluster.plans("a"));
        assertEquals(List.of(), cluster.plans("b"));
    }

    @Test
    void refusesABrokerWhoseSlaveCouldNotTakeThePlanOver() {
        cluster.registerForeign("b", 1);

        cluster.assertRefused("topicExpand -t Orders -b b", "is Apache's");
        cluster.assertRefused("topicMove -t Orders --to b", "is Apache's");
        cluster.assertRefused("brokerDrain -b a", "is Apache's");
        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void aPlanKeepsOtherChangesAwayUntilItsTopicIsDeleted() {
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 4");

        cluster.assertRefused("topicExpand -t Orders -q 8", "'mqadmin topicExpand -t Orders -q 4'");
        cluster.assertRefused("topicMove -t Orders --to b", "another plan is under way");
        cluster.assertRefused("brokerDrain -b a", "complete or stop that first");
        assertThrows(BrokerRefusedException.class, () -> cluster.createTopic("a", "Orders", 8));

        cluster.admin().topics().delete(cluster.master("a"), "Orders");
        assertEquals(List.of(), cluster.plans("a"));
    }

    @Test
    void onlyForceStopsAPlanWhoseBrokerIsGone() {
        cluster.runUntil("Step 2", "topicExpand -t Orders -q 4 -b a,b");
        cluster.stop("b");

        cluster.assertRefused("topicExpand -t Orders --stop", "--stop --force");
        cluster.run("topicExpand -t Orders --stop --force");

        assertEquals(List.of(), cluster.plans("a"));
    }
}
