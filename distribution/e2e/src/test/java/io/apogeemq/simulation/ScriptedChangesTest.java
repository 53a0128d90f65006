package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.common.Quick;
import io.apogeemq.common.io.AtomicFile;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Settings of three nodes change while machines come and go. After each script, every broker must have what was confirmed. */
class ScriptedChangesTest {
    private static final NodeScenario.Shape ONE_SET = new NodeScenario.Shape(3, 1, MASTER_FLUSH);
    private static final String RETENTION = "fileReservedTime";

    @Quick
    @Test
    void aReplacedMachineLeadsWithTheRaisedRetention() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(it.changes.raiseRetention());

                    it.accidents.replace(List.of(node(it, 1)));
                });
    }

    @Test
    void aNodeThatWasDownGetsTheChange() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    stop(it, 3);

                    requireSuccess(it.changes.raiseRetention());
                });
    }

    @Test
    void aChangeAtOneMemberCountsForItsSetAndEntersEachFile() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, RETENTION, "7d"));
                    requireSuccess(update(it, 3, "deleteWhen", "02"));
                    stop(it, 1);
                    becomeWhole(it);

                    requireOnAll(it, RETENTION, "168");
                    requireOnAll(it, "deleteWhen", "02");
                    for (NodeHost host : it.cluster.hosts) {
                        assertTrue(host.ownFile("broker-a").contains("fileReservedTime=7d\n"));
                    }
                });
    }

    @Test
    void whatAnOlderReleaseHasSavedInTheFilesIsStored() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    for (String hours :
                            List.of("720", "1000")) { // upgraded, and again after going back
                        editFiles(it, it.cluster.hosts, "fileReservedTime=" + hours);
                        it.accidents.replace(List.of(node(it, 1)));
                        becomeWhole(it);

                        requireOnAll(it, RETENTION, hours);
                    }
                });
    }

    @Test
    void aMemberThatMissedARaiseUnderAnOlderReleaseDoesNotUndoItByLeadingFirst() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    editFiles(it, List.of(node(it, 2)), "fileReservedTime=96");
                    editFiles(it, List.of(node(it, 3)), "fileReservedTime=96");
                    node(it, 1).stop();
                    node(it, 1).writeOwnFile("broker-a", "fileReservedTime=720\n");
                    it.pass(10);
                    becomeWhole(it);
                    it.pass(30); // it leads again

                    requireOnAll(it, RETENTION, "720");
                    requireSuccess(update(it, 1, RETENTION, "96"));
                    requireOnAll(it, RETENTION, "96");
                });
    }

    /** A member that was upgraded after the change has an empty table, and gives it to the others when it leads. */
    @Test
    void aRowThatTheSetHasLostIsStoredAgain() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    node(it, 1).stop();
                    node(it, 1).writeOwnFile("broker-a", "fileReservedTime=720\n");
                    Path taken = NodeHost.DATA.resolve("broker-a/config/settingsTaken.json");
                    String rows =
                            "{\"settings\":{\"primary/fileReservedTime\":{\"changes\":1,\"value\":\"720\"}}}";
                    assertDoesNotThrow(
                            () ->
                                    new AtomicFile(node(it, 1).disk(), taken)
                                            .replace(rows.getBytes(UTF_8)));
                    becomeWhole(it);
                    it.pass(30); // it leads again

                    requireOnAll(it, RETENTION, "720");
                });
    }

    @Test
    void theFileOfOneMemberNeverShortensTheRetentionOfItsSet() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(it.changes.raiseRetention());
                    it.pass(2);

                    editFiles(it, List.of(node(it, 1)), "fileReservedTime=5");
                    it.pass(30); // it leads again
                });
    }

    @Test
    void aRemovalReachesAMemberThatWasDownAndNeedsConsentToShorten() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, RETENTION, "720"));
                    it.pass(2);
                    stop(it, 3);
                    String removal = "updateBrokerConfig -c Cluster -k fileReservedTime --unset";

                    Terminal refused = it.cluster.run(removal);
                    assertFalse(refused.hasSucceeded());
                    assertTrue(refused.output().contains("from 720 to 72"), refused.output());
                    requireSuccess(it.cluster.run(removal + " --dropUnconsumed"));
                    becomeWhole(it);

                    requireOnAll(it, RETENTION, "72");
                    it.cluster.hosts.forEach(host -> assertEquals("", host.ownFile("broker-a")));
                    assertTrue(it.cluster.run(removal).output().contains("there was no stored"));
                });
    }

    @Test
    void aRemovalWithoutConsentShortensTheRetentionOfNoMember() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, RETENTION, "720"));
                    stop(it, 1);
                    node(it, 1).configure("fileReservedTime=720");
                    becomeWhole(it);

                    requireSuccess(
                            it.cluster.run(
                                    "updateBrokerConfig -c Cluster -k fileReservedTime --unset"));

                    requireOnAll(it, RETENTION, "720");
                });
    }

    @Test
    void aKeyOfTheMachineGoesToEveryMemberOrTheCommandFails() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    String command = "updateBrokerConfig -c Cluster -k diskMaxUsedSpaceRatio -v 80";
                    stop(it, 3);

                    Terminal missed = it.cluster.run(command);
                    assertFalse(missed.hasSucceeded());
                    assertTrue(missed.output().contains("127.0.1.3:10911"), missed.output());
                    becomeWhole(it);
                    Terminal done = it.cluster.run(command);

                    requireSuccess(done);
                    assertTrue(done.output().contains("node.conf"), done.output());
                    requireOnAll(it, "diskMaxUsedSpaceRatio", "80");
                });
    }

    @Test
    void aStoredFlushModeCanBeRemoved() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, "flushDiskType", "ASYNC_FLUSH"));
                    restartEach(it);
                    requireOnAll(it, "flushDiskType", "ASYNC_FLUSH");

                    requireSuccess(
                            it.cluster.run(
                                    "updateBrokerConfig -c Cluster -k flushDiskType --unset"));
                    it.pass(2);
                    assertEquals(
                            Collections.nCopies(3, Kind.RESTART_NEEDED),
                            it.cluster.findings().stream().map(Finding::kind).toList());
                    restartEach(it);

                    requireOnAll(it, "flushDiskType", "");
                });
    }

    private static void restartEach(NodeScenario it) {
        for (int node = 3; node > 0; node--) {
            it.pass(2);
            stop(it, node);
            becomeWhole(it);
        }
    }

    @Test
    void theToolsListWhatWaitsForARestart() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, "flushDiskType", "SYNC_FLUSH"));
                    it.pass(2);

                    for (int left = 3; left > 0; left--) {
                        Terminal check =
                                it.cluster.run("checkNodes -a " + it.cluster.plan.controllers());
                        requireSuccess(check);
                        assertEquals(
                                left,
                                check.output().split("flushDiskType", -1).length - 1,
                                check.output());
                        assertEquals(
                                Collections.nCopies(left, Kind.RESTART_NEEDED),
                                it.cluster.findings().stream().map(Finding::kind).toList());
                        stop(it, left);
                        becomeWhole(it);
                        it.pass(30);
                    }

                    requireOnAll(it, "flushDiskType", "SYNC_FLUSH");
                });
    }

    @Test
    void aSetThatRefusesMessagesForItsDiskStoresAShorterRetention() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    it.cluster.hosts.forEach(host -> host.disk().setNearlyFull(true));
                    it.pass(12);

                    requireSuccess(update(it, 1, RETENTION, "5"));

                    requireOnAll(it, RETENTION, "5");
                    it.cluster.hosts.forEach(host -> host.disk().setNearlyFull(false));
                    it.pass(12);
                });
    }

    @Test
    void aSetThatCanConfirmNothingKeepsAChangeOnItsMasterAndSaysSo() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, "minInSyncReplicas", "3"));
                    stop(it, 3);

                    Terminal raised = update(it, 1, RETENTION, "720");
                    assertFalse(raised.hasSucceeded());
                    assertTrue(raised.output().contains("on this master alone"), raised.output());
                    assertEquals("720", setting(it, 1, RETENTION));
                    requireSuccess(update(it, 1, "minInSyncReplicas", "2"));
                    it.pass(5);
                    becomeWhole(it);

                    requireOnAll(it, RETENTION, "720");
                });
    }

    @Test
    void doctorGivesAllSetsTheLongestRetention() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 2, MASTER_FLUSH),
                it -> {
                    String other = it.cluster.plan.sets().get(1).address(node(it, 2).name());
                    requireSuccess(
                            it.cluster.run(
                                    "updateBrokerConfig -k fileReservedTime -v 720 -b " + other));
                    it.pass(2);

                    it.operator.follow(it.cluster.findings(), false);

                    requireOnAll(it, RETENTION, "720");
                });
    }

    @Test
    void doctorGivesAllMembersTheLongestRetentionOfTheirNodes() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    stop(it, 3);
                    node(it, 3).configure("fileReservedTime=30d");
                    becomeWhole(it);

                    it.operator.follow(it.cluster.findings(), false);

                    requireOnAll(it, RETENTION, "720");
                });
    }

    @Test
    void aBackupBringsTheSettingsBackButNoRetentionBelowTheRaisedOneOfTheNodes() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    requireSuccess(update(it, 1, RETENTION, "24"));
                    requireSuccess(update(it, 1, "deleteWhen", "02"));
                    it.accidents.backUp();
                    it.accidents.replace(it.cluster.hosts);
                    it.accidents.restore(List.of(node(it, 2)));
                    it.cluster.hosts.forEach(host -> host.configure("fileReservedTime=8760"));
                    becomeWhole(it);

                    requireOnAll(it, RETENTION, "8760");
                    requireOnAll(it, "deleteWhen", "02");
                });
    }

    private static NodeHost node(NodeScenario it, int number) {
        return it.cluster.hosts.get(number - 1);
    }

    private static String broker(NodeScenario it, int number) {
        return it.cluster.plan.sets().get(0).address(node(it, number).name());
    }

    private static void stop(NodeScenario it, int number) {
        node(it, number).stop();
        it.pass(5);
    }

    private static void editFiles(NodeScenario it, List<NodeHost> hosts, String line) {
        for (NodeHost host : hosts) {
            host.stop();
            host.writeOwnFile("broker-a", line + "\n");
            becomeWhole(it);
        }
    }

    private static void becomeWhole(NodeScenario it) {
        it.startAll();
        assertTrue(it.operator.awaitWhole(60), () -> "not whole: " + it.cluster.findings());
    }

    private static Terminal update(NodeScenario it, int node, String key, String value) {
        return it.cluster.run(
                "updateBrokerConfig -b %s -k %s -v %s".formatted(broker(it, node), key, value));
    }

    private static String setting(NodeScenario it, int node, String key) {
        return it.cluster.admin().cluster().brokerConfig(broker(it, node)).get(key);
    }

    private static void requireOnAll(NodeScenario it, String key, String value) {
        it.pass(2);
        for (int node = 1; node <= 3; node++) {
            assertEquals(value, setting(it, node, key), key + " on node " + node);
        }
    }

    private static void requireSuccess(Terminal command) {
        assertTrue(command.hasSucceeded(), command.output());
    }
}
