package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.remoting.protocol.controller.MemberLog;
import io.apogeemq.remoting.protocol.controller.Undecided;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Accidents of three nodes, as operators have them. After each, {@link NodeScenario} checks that all can be read. */
class ScriptedNodesTest {
    private static final NodeScenario.Shape THREE = new NodeScenario.Shape(3, 3, MASTER_FLUSH);
    private static final NodeScenario.Shape ONE_SET = new NodeScenario.Shape(3, 1, MASTER_FLUSH);

    @Test
    void nodesWithoutTheirVolumesWaitAndSayWhy() {
        NodeScenario.play(
                THREE,
                it -> {
                    send(it);
                    it.accidents.unmount(it.cluster.hosts);
                    it.startAll();

                    requireWaiting(it, "mounted");

                    it.accidents.mount(it.cluster.hosts);
                    requireWholeByItself(it);
                });
    }

    @Test
    void twoEmptiedNodesWaitForTheThird() {
        NodeScenario.play(
                THREE,
                it -> {
                    send(it);
                    it.accidents.shutDown(it.cluster.hosts);
                    it.accidents.replace(nodes(it, 1, 2));
                    nodes(it, 1, 2).forEach(NodeHost::start);

                    requireWaiting(it, "127.0.1.3");

                    requireWholeByItself(it);
                });
    }

    @Test
    void aNodeThatHasRunWithoutItsVolumeRejoinsWithIt() {
        NodeScenario.play(
                THREE,
                it -> {
                    send(it);
                    it.accidents.unmount(nodes(it, 2));
                    it.startAll();
                    it.pass(20);
                    for (int set = 0; set < 3; set++) {
                        it.operator.follow(it.cluster.findings(), false);
                    }
                    send(it);

                    it.accidents.mount(it.cluster.hosts);

                    requireWholeByItself(it);
                    assertEquals(List.of(), it.operator.commands());
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBackupOnOneOfThreeEmptyMachinesLeads(boolean areMachinesNew) {
        NodeScenario.play(
                THREE,
                it -> {
                    send(it);
                    it.accidents.backUp();
                    it.accidents.shutDown(it.cluster.hosts);
                    it.accidents.restore(nodes(it, 3));
                    nodes(it, 3).get(0).disk().remove(NodeHost.DATA.resolve("controller"));
                    if (areMachinesNew) {
                        it.accidents.replace(nodes(it, 1, 2));
                    } else {
                        it.accidents.empty(nodes(it, 1, 2));
                    }
                    nodes(it, 1, 2).forEach(NodeHost::start);
                    it.pass(20);

                    requireWholeByItself(it);
                });
    }

    @Test
    void aWrongElectionCostsOneMoreAndNoPerson() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    send(it);
                    NodeHost behind = nodes(it, 3).get(0);
                    it.cluster.controllers.moveLead(nodes(it, 2).get(0));
                    cutFromFirst(it, behind, ScriptedCluster.FOR_GOOD);
                    it.pass(5);
                    assertEquals(10, it.ledger.send(10));
                    it.cluster.controllers.electWrongly("broker-a", behind);
                    it.pass(1);
                    cutFromFirst(it, behind, 0);
                    it.pass(15);

                    assertEquals(Set.of(), it.ledger.unreadable());
                    send(it);
                    requireWholeByItself(it);
                });
    }

    @Test
    void whatOnlyTheThirdNodeHasIsSalvaged() {
        NodeScenario.play(
                THREE,
                it -> {
                    partHistories(it);
                    it.startAll();
                    it.pass(20);
                    assertEquals(30, it.ledger.unreadable().size());

                    it.operator.follow(it.cluster.findings(), false);

                    assertEquals(1, it.operator.commands().size());
                    assertTrue(it.operator.commands().get(0).startsWith("salvage"));
                    requireWholeByItself(it);
                });
    }

    @Test
    void aTailIsSalvagedThoughAPowerCutHasTakenTheNoteOfItsConfirmation() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    partHistories(it);
                    Path note = NodeHost.DATA.resolve("broker-a/confirmedOffset");
                    nodes(it, 3).get(0).disk().damage(note, 0, new byte[Long.BYTES]);
                    it.accidents.replace(
                            nodes(it, 1)); // the other one must know of the restart too
                    nodes(it, 1).forEach(NodeHost::start);
                });
    }

    @Test
    void whatAStartWithoutTheVolumeHasLeftBehindDoesNotLead() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    send(it);
                    it.accidents.unmount(nodes(it, 2));
                    requireWholeByItself(it);
                    nodes(it, 2).forEach(NodeHost::kill);
                    it.accidents.mount(nodes(it, 2));
                    requireWholeByItself(it);
                    send(it);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    it.accidents.unmount(it.cluster.hosts);
                    it.startAll();

                    requireWaiting(it, "mounted");

                    it.accidents.mount(it.cluster.hosts);
                    requireWholeByItself(it);
                });
    }

    @Test
    void aNodeThatHasMissedMessagesDoesNotLeadTwoWithoutTheirVolumes() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    send(it);
                    nodes(it, 3).forEach(NodeHost::kill);
                    it.pass(15);
                    send(it);
                    nodes(it, 1, 2).forEach(NodeHost::kill);
                    it.accidents.unmount(nodes(it, 1, 2));
                    it.startAll();

                    requireWaiting(it, "mounted");

                    it.accidents.mount(it.cluster.hosts);
                    requireWholeByItself(it);
                });
    }

    @Test
    void whatAPowerCutOfAllHasLeftBehindAHoleIsSalvaged() {
        NodeScenario.play(
                new NodeScenario.Shape(3, 1, ASYNC_FLUSH),
                it -> {
                    send(it);
                    assertEquals(5, it.ledger.send(5));
                    it.ledger.excuse(
                            () ->
                                    it.cluster.hosts.forEach(
                                            host -> host.cutPowerLosing("broker-a", "N000012")));
                    it.startAll();
                    assertTrue(it.operator.awaitWhole(60));

                    assertEquals(3, it.ledger.unreadable().size());
                });
    }

    @Test
    void theLongestLogLeadsIfItsNodeStartsALittleLater() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    it.accidents.takeSnapshots();
                    send(it);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    it.accidents.rollBack(nodes(it, 1, 2));
                    nodes(it, 1, 2).forEach(NodeHost::start);
                    it.pass(8);

                    requireWholeByItself(it);
                });
    }

    @Test
    void logsThatDifferWaitForAChoiceAndShowTheirCounts() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    partHistories(it);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    it.cluster.hosts.forEach(
                            host -> host.disk().remove(NodeHost.DATA.resolve("controller")));
                    it.startAll();

                    requireWaiting(it, "differ in confirmed messages");

                    String listed = it.cluster.run("foundCluster --force").output();
                    assertTrue(
                            listed.matches(
                                    "(?s).*127.0.1.3:10911 \\(id \\d\\): 10, 2027-.*The cluster waits.*"),
                            listed);
                });
    }

    /** The best log is shorter than a node remembers, but {@code foundCluster --force} can't choose among logs that differ. */
    @Test
    void doctorAdvisesNoCommandThatIsRefused() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    partHistories(it);
                    nodes(it, 2).forEach(NodeHost::kill); // so that its snapshot lacks nothing
                    it.accidents.takeSnapshots();
                    nodes(it, 2).forEach(NodeHost::start);
                    for (int seconds = 0; it.ledger.send(1) == 0; seconds++) {
                        assertTrue(seconds < 60, "the replica set takes no sends");
                        it.pass(1);
                    }
                    send(it);
                    send(it);
                    it.cluster.hosts.forEach(NodeHost::kill);
                    it.accidents.empty(nodes(it, 1));
                    it.accidents.rollBack(nodes(it, 2));
                    it.startAll();
                    List<MemberLog> logs = awaitComparedLogs(it);
                    MemberLog best = logs.get(0);
                    assertTrue(
                            logs.stream().anyMatch(log -> log.confirmedElsewhere() > best.logEnd()),
                            "a node remembers more than the best log has");
                    assertTrue(
                            logs.stream()
                                    .anyMatch(
                                            log ->
                                                    !log.isEmpty()
                                                            && !best.contains(
                                                                    log, log.confirmed())),
                            "another log differs from it: " + logs);

                    it.operator.follow(it.cluster.findings(), true);

                    assertEquals(
                            List.of("electMaster"),
                            it.operator.commands().stream()
                                    .map(line -> line.split(" ", 2)[0])
                                    .toList());
                });
    }

    @ParameterizedTest
    @CsvSource({"--restored, 10", "--longest, 0"})
    void aRestoredStoreBesideLongerLogsWaitsForAChoice(String choice, int setAside) {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    send(it);
                    it.accidents.backUp();
                    send(it);
                    it.accidents.shutDown(it.cluster.hosts);
                    it.accidents.restore(nodes(it, 2));
                    it.startAll();
                    requireWaiting(it, "restored store");

                    assertTrue(it.cluster.run("foundCluster " + choice).hasSucceeded());

                    assertTrue(it.operator.awaitWhole(60));
                    assertEquals(setAside, it.ledger.unreadable().size());
                });
    }

    @Test
    void oneCommandGivesUpWhatARestoreHasSetAside() {
        NodeScenario.play(
                THREE,
                it -> {
                    it.accidents.backUp();
                    send(it);
                    it.accidents.restore(nodes(it, 2));
                    it.startAll();
                    it.pass(5);
                    assertTrue(it.cluster.run("foundCluster --restored").hasSucceeded());
                    assertTrue(it.operator.awaitWhole(60));

                    assertTrue(
                            it.cluster
                                    .run("acknowledgeLoss -c " + NodeHost.CLUSTER)
                                    .hasSucceeded());

                    it.pass(10);
                    assertEquals(List.of(), it.cluster.findings());
                    assertEquals(30, it.ledger.unreadable().size());
                    assertTrue(
                            it.cluster
                                    .run("salvage --includeDiscarded -c " + NodeHost.CLUSTER)
                                    .hasSucceeded());
                });
    }

    @Test
    void nodesThatAreAllRestoredNeedNoFurtherCommand() {
        NodeScenario.play(
                ONE_SET,
                it -> {
                    send(it);
                    it.accidents.backUp();
                    it.accidents.restore(it.cluster.hosts);

                    requireWholeByItself(it);
                });
    }

    private static void cutFromFirst(NodeScenario it, NodeHost host, long nanos) {
        it.cluster.network.cut(host.name(), NodeCluster.nameOf(1), nanos);
        it.cluster.network.cut(NodeCluster.nameOf(1), host.name(), nanos);
    }

    /** The third node has 10 messages of each set that the others lack, and is down. They have 10 newer ones. */
    private static void partHistories(NodeScenario it) {
        it.cluster.hosts.forEach(NodeHost::kill);
        it.accidents.takeSnapshots();
        requireWholeByItself(it);
        send(it);
        it.cluster.hosts.forEach(NodeHost::kill);
        it.accidents.rollBack(nodes(it, 1, 2));
        nodes(it, 1, 2).forEach(NodeHost::start);
        it.pass(40);
        send(it);
    }

    /** Waits until the controllers have heard all members and elect none. The best log comes first. */
    private static List<MemberLog> awaitComparedLogs(NodeScenario it) {
        for (int seconds = 0; seconds < 60; seconds++) {
            it.pass(1);
            if (!it.cluster.controllers.hasLeader()) {
                continue;
            }
            Undecided set =
                    it.cluster
                            .admin()
                            .controllers()
                            .groups(it.cluster.plan.controllers(), List.of("broker-a"))
                            .undecided()
                            .get("broker-a");
            if (set != null
                    && set.absent().isEmpty()
                    && set.obstacle() != Undecided.Obstacle.COMPARING) {
                return set.logs();
            }
        }
        return fail("the replica set does not wait for a choice");
    }

    private static List<NodeHost> nodes(NodeScenario it, int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> it.cluster.hosts.get(number - 1)).toList();
    }

    private static void send(NodeScenario it) {
        assertEquals(10 * it.cluster.sets().size(), it.ledger.send(10));
        it.pass(2);
    }

    private static void requireWaiting(NodeScenario it, String why) {
        it.pass(40);
        it.operator.createTopic();
        assertEquals(0, it.ledger.send(1));
        Terminal check = it.cluster.run("checkNodes -a " + it.cluster.plan.controllers());
        assertTrue(!check.hasSucceeded() && check.output().contains(why), check.output());
        List<Finding> findings = it.cluster.findings();
        assertTrue(
                findings.stream()
                        .filter(one -> one.severity() == Severity.CRITICAL)
                        .map(one -> one.evidence(Locale.ENGLISH) + one.remedy(Locale.ENGLISH))
                        .anyMatch(text -> text.contains(why)),
                findings::toString);
    }

    private static void requireWholeByItself(NodeScenario it) {
        it.startAll();
        assertTrue(it.operator.awaitWhole(60), () -> "not whole: " + it.cluster.findings());
        assertEquals(Set.of(), it.ledger.unreadable());
        if (it.cluster.findings().stream().anyMatch(one -> one.variant().equals("task"))) {
            it.pass(10); // a task stays listed so long after its last failure
        }
        assertEquals(List.of(), it.cluster.findings());
    }
}
