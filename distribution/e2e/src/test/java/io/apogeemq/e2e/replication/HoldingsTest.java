package io.apogeemq.e2e.replication;

import static io.apogeemq.e2e.replication.GrowingCluster.DEAD_LETTERS;
import static io.apogeemq.e2e.replication.GrowingCluster.sorted;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.copyjob.DivertOrder;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.growth.Work;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import io.apogeemq.remoting.protocol.pop.RequestModes;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The settings and the unfinished work of a topic or group go wherever that goes. */
@Live
class HoldingsTest extends TwoBrokerFixture {
    private static final String MOVE = "topicMove -t Orders --to b";
    private static final String DRAIN = "brokerDrain -b a";
    private static final String DIVERT =
            "topicDivert -g G -t Orders --toTopic Backlog --toGroup Helpers -q 2 --force";
    private static final RequestMode POP = new RequestMode("Orders", "G", RequestMode.Mode.POP, 2);

    // ---- settings

    @Test
    void allSettingsFollowATopicAlsoIfClientsHaveCreatedItsGroupThere() {
        cluster.start("c");
        setEverythingOn("a");
        for (String broker : List.of("b", "c")) { // as a heartbeat does
            cluster.admin()
                    .groups()
                    .update(cluster.master(broker), SubscriptionGroupConfig.named("G"));
        }

        cluster.run(MOVE + " --finish");
        cluster.run("topicExpand -t Orders -b c");

        assertEverythingOn("b");
        assertEverythingOn("c");
        assertEquals(List.of(), modes("a"));
    }

    @Test
    void aQuotaForTheWholeClusterKeepsNoOtherSettingOfItsGroupFromFollowing() {
        setEverythingOn("a");
        admin("updateQuota -g G --messages 20");

        cluster.run("topicExpand -t Orders -b b");

        assertEverythingOn("b");
    }

    @Test
    void aMoveTakesWhatWasSetWhileItCopied() {
        cluster.runUntil("Step 3", MOVE);
        setEverythingOn("a");

        cluster.run(MOVE);

        assertEverythingOn("b");
    }

    @Test
    void aPauseThatEndsWhileAMoveCopiesDoesNotFollowTheTopic() {
        String pause = "Group -g G -t Orders -b " + cluster.master("a");
        admin("pause" + pause);
        cluster.runUntil("Step 3", MOVE);
        admin("resume" + pause);

        cluster.run(MOVE);

        assertEquals(
                Set.of(), cluster.admin().flowControl().pausedTopics(cluster.master("b"), "G"));
    }

    /** A broker forgets a group that nobody has used, and keeps its mode. */
    @Test
    void theModeOfAGroupThatHasYetToStartFollowsToABrokerThatCreatesNoGroups() {
        var mode = new RequestMode("Orders", "Later", RequestMode.Mode.POP, 0);
        cluster.admin().groups().setConsumeMode(cluster.master("a"), mode);
        cluster.stop("a");
        cluster.start("a");
        cluster.startWith("c", "autoCreateSubscriptionGroup=false");
        admin("exportMetadata -b " + cluster.master("a") + " -f " + directory);

        admin(
                "importMetadata -b "
                        + cluster.master("c")
                        + " -f "
                        + directory.resolve("metadata.json"));

        assertEquals(List.of(mode), modes("c"));
    }

    @Test
    void aDrainTakesTheSettingsAlsoToABrokerThatHasTheTopicReadOnly() {
        setEverythingOn("a");
        admin("updateTopic -t Orders -r 2 -w 2 -p 4 -b " + cluster.master("b"));

        cluster.run(DRAIN);

        assertEverythingOn("b");
    }

    @Test
    void aPromotedSlaveHasTheSettingsAndDeletesThem() {
        cluster.startPair("c");
        setEverythingOn("a");
        cluster.run("topicExpand -t Orders -b c");

        cluster.disturb("c");

        assertEverythingOn("c");
        cluster.admin().topics().delete(cluster.master("c"), "Orders");
        assertEquals(List.of(), modes("c"));
        assertEquals(Map.of(), cluster.offsets("c", "G", "Orders"));
    }

    @Test
    void aGroupKeepsWhatAnOperatorHasSetOnTheNewBroker() {
        setEverythingOn("a");
        admin("updateSubGroup -g G -r 7 -b " + cluster.master("b"));

        String output = cluster.run("topicExpand -t Orders -b b");

        assertEquals(7, group("b").retryMaxTimes());
        assertTrue(
                output.contains("warning: broker 'b' keeps its own settings of group 'G'"), output);
    }

    @Test
    void anExportHasTheSettingsThatRocketMqsTablesLack() {
        setEverythingOn("a");
        admin("exportMetadata -b " + cluster.master("a") + " -f " + directory);
        String apply =
                "importMetadata -b %s -f %s"
                        .formatted(cluster.master("b"), directory.resolve("metadata.json"));

        assertTrue(admin(apply + " --dryRun").contains("consume mode"));
        assertEquals(List.of(), modes("b"));
        admin(apply);

        assertEverythingOn("b");
        assertEquals("nothing to change\n", admin(apply));
    }

    @Test
    void doctorFindsSettingsThatOnlySomeBrokersOfATopicHave() {
        cluster.admin().groups().setConsumeMode(cluster.master("a"), POP);
        assertFalse(doctor().contains("consume mode"), "the topic is on one broker");

        cluster.createTopic("b", "Orders", 2);
        assertTrue(doctor().contains("consume mode of group 'G' in topic 'Orders'"), this::doctor);

        cluster.admin().groups().setConsumeMode(cluster.master("b"), POP);
        assertFalse(doctor().contains("consume mode"));
    }

    @Test
    void aBrokerRefusesSettingsThatItDoesNotUnderstand() {
        String a = cluster.master("a");
        var growth = cluster.admin().growth();
        List<Setting> before = growth.settings(a);
        Map<Setting, String> reasons =
                Map.of(
                        new Setting("colour", "Orders", "", "red"),
                                "does not know the colour of topic",
                        new Setting("consume mode", "Orders", "G", "PUSH 1"), "a value like",
                        new Setting("consume mode", "", "G", "POP 1"), "needs a topic",
                        new Setting("consume mode", "Orders", "a b", "POP 1"), "a b",
                        new Setting("pause", "Orders", "a b", "paused"), "a b",
                        new Setting(Setting.GROUP, "", "G", "{\"groupName\":\"Other\"}"),
                                "another group",
                        new Setting(Setting.TOPIC, "Orders", "", "{\"attributes\":{\"x\":\"1\"}}"),
                                "'x' is not known");

        reasons.forEach(
                (setting, reason) -> {
                    var refusal =
                            assertThrows(
                                    BrokerRefusedException.class,
                                    () -> growth.putSettings(a, List.of(setting)));
                    assertTrue(refusal.remark().contains(reason), refusal::remark);
                });

        assertEquals(before, growth.settings(a));
    }

    @Test
    void theSettingsOf10000TopicsAnd5000GroupsFitIntoOneAnswer() {
        String b = cluster.master("b");
        int before = cluster.admin().growth().settings(b).size();
        var contents = cluster.admin().cluster().contents(b);
        Map<String, String> quota = Map.of("+quota.messagesPerSecond", "1000");
        contents.updateTopics(
                IntStream.range(0, 10_000)
                        .mapToObj(
                                i ->
                                        TopicConfig.of("T%0126d".formatted(i), 1, 1, 6)
                                                .withAttributes(quota))
                        .toList());
        contents.updateGroups(
                IntStream.range(0, 5_000)
                        .mapToObj(
                                i ->
                                        SubscriptionGroupConfig.builder("G%0119d".formatted(i))
                                                .retryMaxTimes(3)
                                                .attributes(quota)
                                                .build())
                        .toList());

        List<Setting> all = cluster.admin().growth().settings(b);

        assertEquals(before + 10_000 + 2 * 5_000, all.size());
        int bytes = Setting.toJson(all).length;
        assertTrue(bytes < FrameDecoder.MAX_FRAME_BYTES / 2, () -> bytes + " bytes");
    }

    /** Counts what the command allocates, which a busy machine does not change. */
    @Test
    void aDrainDoesNotReadAllSettingsAndPlansForEachTopic() {
        long unused = bytesToDrainWith(1); // loads the classes
        long few = bytesToDrainWith(15);
        long many = bytesToDrainWith(100);

        assertTrue(many < 1.3 * few, () -> few + " bytes a topic with few, " + many + " with many");
    }

    private long bytesToDrainWith(int topics) {
        String broker = "has" + topics;
        cluster.start(broker);
        cluster.admin()
                .cluster()
                .contents(cluster.master(broker))
                .updateTopics(
                        IntStream.range(0, topics)
                                .mapToObj(i -> TopicConfig.of(broker + "_" + i, 1, 1, 6))
                                .toList());
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        cluster.run("brokerDrain --to b -b " + broker);
        return (threads.getCurrentThreadAllocatedBytes() - before) / topics;
    }

    private void setEverythingOn(String broker) {
        String at = " -b " + cluster.master(broker);
        admin("updateSubGroup -g G -r 3" + at);
        admin("updateQuota -g G --messages 20" + at);
        admin("updateQuota -t Orders --messages 5000" + at);
        admin("pauseGroup -g G -t Orders" + at);
        cluster.admin().groups().setConsumeMode(cluster.master(broker), POP);
    }

    private void assertEverythingOn(String broker) {
        String address = cluster.master(broker);
        var flow = cluster.admin().flowControl();
        assertAll(
                () -> assertEquals(3, group(broker).retryMaxTimes()),
                () -> assertEquals(List.of(POP), modes(broker)));
        assertEquals(20, flow.groupQuotas(address).get("G").messagesPerSecond());
        assertEquals(5000, flow.topicQuotas(address).get("Orders").messagesPerSecond());
        assertEquals(Set.of("Orders", "%RETRY%G"), flow.pausedTopics(address, "G"));
    }

    private SubscriptionGroupConfig group(String broker) {
        return cluster.admin().groups().config(cluster.master(broker), "G").orElseThrow();
    }

    private List<RequestMode> modes(String broker) {
        var request =
                RemotingCommand.request(
                        RequestCode.GET_ALL_MESSAGE_REQUEST_MODE, CommandHeader.EMPTY);
        RemotingCommand answer =
                cluster.admin()
                        .connections()
                        .call(cluster.master(broker), request, Deadline.LONG)
                        .join();
        try {
            return List.copyOf(WireJson.read(answer.bodyBytes(), RequestModes.class).all());
        } finally {
            answer.release();
        }
    }

    // ---- work

    @Test
    void aMoveKeepsItsSourceUntilAStoppedDivertIsComplete() {
        List<String> backlog = stopADivert();

        cluster.run(
                line -> {
                    if (line.contains("was stopped")) {
                        admin(DIVERT);
                    }
                },
                MOVE + " --finish");

        assertEquals(List.of(), cluster.consume("G", "Orders"));
        assertEquals(backlog, sorted(cluster.consume("Helpers", "Backlog")));
    }

    @Test
    void aStoppedDivertHoldsUpADrainAndAMoveOfItsTargetUntilItIsForgotten() {
        stopADivert();
        cluster.runUntil("Step 4", DRAIN);
        assertStatus(DRAIN, "was stopped");
        cluster.run(DRAIN + " --stop");
        cluster.start("c");
        cluster.run("topicMove -t Backlog --from a --to c");
        assertStatus("topicMove -t Backlog", "was stopped");

        admin("copyJobs --forget divert:G:Orders:Backlog -b " + cluster.master("a"));

        cluster.run("topicMove -t Backlog --finish");
    }

    private List<String> stopADivert() {
        List<String> backlog = cluster.send("Orders", 50);
        cluster.history("Orders"); // waits until all are visible
        cluster.createTopic("a", "Backlog", 2);
        var slowly = new DivertOrder("G", "Orders", "Helpers", "Backlog", 1, true, false);
        cluster.admin().copyJobs().divert(cluster.master("a"), slowly);
        admin(DIVERT + " --stop");
        return backlog;
    }

    @Test
    void aMovingTopicCountsOnceAsLagAndAsBacklog() {
        cluster.send("Orders", 10);
        cluster.consume("G", "Orders");
        cluster.send("Orders", 3);

        for (String step : List.of("Step 4", "Step 5")) {
            cluster.runUntil(step, MOVE);
            assertLag(6);
        }
        cluster.run(MOVE);
        assertLag(6);
        cluster.consume("G", "Orders");
        List<String> unread = cluster.send("Orders", 1);
        cluster.history("Orders");
        assertLag(2);

        admin(DIVERT);

        assertEquals(unread, sorted(cluster.consume("Helpers", "Backlog")));
    }

    @Test
    void lagIsNotHiddenWhereverTheCommandDiesInStep5() {
        cluster.send("Orders", 3);
        cluster.runUntil("Step 5", MOVE);
        cluster.send("Orders", 2);
        Deadline.await(() -> lag() == 10, () -> "the target's new messages count too: " + lag());

        assertTrue(cluster.isInterrupted(line -> line.contains("has recorded step 5"), MOVE));
        assertEquals(16, lag(), "the copies count on both brokers");

        cluster.run(MOVE);
        assertLag(10);
    }

    @Test
    void aDivertIsRefusedWhileOnlyOneBrokerHasRecordedStep5() {
        cluster.send("Orders", 3);
        assertTrue(cluster.isInterrupted(line -> line.contains("has recorded step 5"), MOVE));
        cluster.consume("G", "Orders");

        CommandLineRun refused = exactly(DIVERT);

        assertTrue(refused.err().contains("'mqadmin topicMove -t Orders'"), refused::toString);
        cluster.run(MOVE);
        List<String> unread = cluster.send("Orders", 1);
        cluster.history("Orders");
        admin(DIVERT);
        assertEquals(unread, sorted(cluster.consume("Helpers", "Backlog")));
    }

    private long lag() {
        return cluster.admin().groups().progress("G", "Orders").offsetTable().values().stream()
                .mapToLong(it -> it.brokerOffset() - it.consumerOffset())
                .sum();
    }

    private void assertLag(long expected) {
        for (String options : List.of("", " -t Orders")) {
            String progress = admin("consumerProgress -g G" + options);
            assertTrue(progress.contains("Consume Diff Total: " + expected + "\n"), progress);
        }
        assertEquals(expected, lag(), "as RocketMQ's tools ask");
    }

    @Test
    void aDrainPutsDeadLettersWhereTheyCanBeRedriven() {
        List<String> dead = cluster.makeDeadLetters(5, "a", "b");
        cluster.start("c");

        cluster.run(DRAIN + " --to c");

        admin("dlqRedrive -g Failing --all");
        assertEquals(dead, sorted(cluster.history("%RETRY%Failing")));
        admin("dlqRedrive -g Failing --all --toOrigin");
        assertEquals(dead, sorted(cluster.consume("Failing", "Poison")));
    }

    @Test
    void aDrainCarriesTheDeadLettersOfAGroupThatAlsoReadsASystemTopic() {
        List<String> dead = cluster.makeDeadLetters(2, "a");
        cluster.admin()
                .cluster()
                .contents(cluster.master("a"))
                .commit("Failing", "TRANS_CHECK_MAX_TIME_TOPIC", 0, 0);

        cluster.run(DRAIN);
        cluster.admin().topics().delete(cluster.master("a"), DEAD_LETTERS);

        assertEquals(dead, sorted(cluster.history(DEAD_LETTERS)));
    }

    @Test
    void aGroupThatPopsGetsItsDeadLettersWhereTheTopicHasMoved() {
        admin("updateSubGroup -g P -r 0 -b " + cluster.master("a"));
        cluster.send("Orders", 1);
        var group = new PoppingGroup(cluster.admin(), cluster.master("a"));
        group.expire(group.pop(2).get(0));
        Deadline.await(
                () ->
                        cluster.admin().topics().findRoute("%DLQ%P").isPresent()
                                && cluster.history("%DLQ%P").size() == 1,
                () -> "no dead letter");

        List<String> dead = cluster.history("%DLQ%P");

        cluster.run(MOVE);
        admin("dlqRedrive -g P --all");
        assertEquals(dead, cluster.history(PoppingGroup.RETRIES));
        cluster.run(MOVE + " --finish");
        String output = admin("dlqRedrive -g P --all");

        assertTrue(output.contains("1 of broker 'a' sent"), output);
        assertEquals(List.of(dead.get(0), dead.get(0)), cluster.history(PoppingGroup.RETRIES));
        assertTrue(admin("dlqRedrive -g P --status").contains("of broker 'a'"));
    }

    @Test
    void deadLettersGoBackToAnOriginThatHasMoved() {
        List<String> dead = cluster.makeDeadLetters(3, "a");
        cluster.run("topicMove -t Poison --to b --finish");

        admin("dlqRedrive -g Failing --all --toOrigin --dryRun");
        admin("dlqRedrive -g Failing --all --toOrigin");

        assertEquals(dead, sorted(cluster.consume("Failing", "Poison")));
    }

    @Test
    void aMoveSaysWhatStaysBehind() {
        cluster.makeDeadLetters(3, "a");

        String output = cluster.run("topicMove -t Poison --to b --finish");

        assertTrue(output.contains("3 dead letters of group 'Failing'"), output);
    }

    @Test
    void aTimerIsFoundBehindManyOfOtherTopics() {
        cluster.createTopic("a", "Other", 1);
        cluster.createTopic("a", "Idle", 1);
        try (Producer producer = cluster.producer()) {
            for (int minutes = 1;
                    minutes <= 450;
                    minutes++) { // more than two answers of LIST_TIMERS search
                producer.send(
                        Message.builder("Other")
                                .body("x")
                                .deliverAfter(Duration.ofMinutes(60 + minutes))
                                .build());
            }
            producer.send(
                    Message.builder("Orders").body("x").deliverAfter(Duration.ofHours(10)).build());
        }

        awaitWork("Orders", List.of("1 delayed messages or retries are not due yet"));
        awaitWork("Idle", List.of());
    }

    @Test
    void aTransactionThatWasGivenUpIsLeftBehindByItsOwnTopicOnly() {
        cluster.createTopic("a", "Idle", 1);
        cluster.stop("a");
        cluster.startWith(
                "a",
                "transactionTimeOut=100",
                "transactionCheckInterval=100",
                "transactionCheckMax=1");
        try (TransactionProducer transactions =
                TransactionProducer.builder()
                        .sending(Producer.builder().nameServers(cluster.nameServers()).group("T"))
                        .checker(half -> TransactionState.UNKNOWN)
                        .build()) {
            transactions.send(
                    Message.builder("Orders").body("x").build(), id -> TransactionState.UNKNOWN);

            awaitWork(
                    "Orders",
                    List.of("1 transactions that were given up, in TRANS_CHECK_MAX_TIME_TOPIC"));
        }

        awaitWork("Idle", List.of());
        assertTrue(cluster.run(MOVE + " --dryRun").contains("Broker 'a' keeps 1 transactions"));
        assertTrue(cluster.run(DRAIN).contains("Broker 'a' keeps 1 transactions"));
    }

    private void awaitWork(String topic, List<String> words) {
        Supplier<List<String>> work =
                () ->
                        cluster.admin().growth().unfinished(cluster.master("a"), topic).stream()
                                .map(Work::words)
                                .toList();
        Deadline.await(() -> work.get().equals(words), () -> work.get().toString());
    }

    private void assertStatus(String command, String words) {
        String status = cluster.run(command + " --status");
        assertTrue(status.contains(words), status);
    }

    private String doctor() {
        return exactly("doctor").out().replaceAll("\\s+", " ");
    }

    private String admin(String command) {
        CommandLineRun run = exactly(command);
        assertEquals(0, run.exitCode(), run::toString);
        return run.out();
    }

    private CommandLineRun exactly(String command) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", cluster.nameServers()), command.split(" "));
    }
}
