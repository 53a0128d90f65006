package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.simulation.Timeline.MILLISECOND;
import static io.apogeemq.simulation.Timeline.SECOND;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.ASYNC_FLUSH;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.diagnosis.finding.Finding;
import io.apogeemq.admin.diagnosis.finding.Kind;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.broker.state.RecentCut;
import io.apogeemq.store.flush.FlushConfig.FlushMode;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** By default a master flushes before it answers, and its slaves flush later. A power cut then costs nothing. */
class PowerCutsTest {
    private static final Path ABORT = BrokerHost.STORE.resolve("abort");
    private static final Path INCOMPLETE = BrokerHost.STORE.resolve("config/isIncomplete");
    private static final Path CUT = BrokerHost.STORE.resolve(RecentCut.NAME);

    private ScriptedCluster cluster;
    private BrokerHost master;

    @ParameterizedTest
    @CsvSource({"ASYNC_MASTER, 1", "ASYNC_MASTER, 2", "SYNC_MASTER, 2", "ELECTED, 2", "ELECTED, 3"})
    void aPowerCutOfAllLosesNothingAndSendsNoConsumerBack(Layout.Kind kind, int brokers) {
        play(
                kind,
                brokers,
                MASTER_FLUSH,
                screen -> {
                    cluster.send(master, 30);
                    screen.read(master);
                    cutAll();

                    cluster.awaitSync();
                    cluster.awaitMessages(cluster.leader(), 31);
                    assertFalse(cluster.leader().disk().has(CUT));
                    cluster.send(cluster.leader(), 5);
                    screen.read(cluster.leader());
                    screen.assertGotEachOnce(36);
                });
    }

    @Test
    void aSendWaitsForTheDiskOfTheMasterAlone() {
        playOnThree(
                screen -> {
                    slaves().forEach(it -> it.process().stall("flush", 20 * SECOND));
                    cluster.pass(1);
                    assertTrue(cluster.trySend(master).isPresent());

                    master.process().stall("flush", 2 * SECOND);
                    assertTrue(cluster.trySend(master).isEmpty());
                    assertEquals(2, cluster.queue(master).size(), "shown before the flush");
                });
    }

    /** The flush mode follows the role, in both directions. */
    @Test
    void aPromotedSlaveFlushesFirstAndItsPredecessorNoLonger() {
        playOnThree(
                screen -> {
                    BrokerHost former = master;
                    handOver();
                    former.process().stall("flush", FOR_GOOD);
                    cluster.pass(1);
                    cluster.send(master, 20);

                    cluster.brokers.forEach(it -> it.cutPower(it == master ? FOR_GOOD : SECOND));
                    cluster.pass(15);
                    assertTrue(former.disk().has(INCOMPLETE));
                    assertTrue(cluster.trySend(former).isEmpty(), "it leads without the end");

                    master.start();
                    cluster.awaitSync();
                    cluster.awaitMessages(cluster.leader(), 21);
                });
    }

    /** The master goes first, and the others so many milliseconds later. Their disks lack its last messages. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1400, 1600, 1800, 2000, 2300, 3000})
    void aPowerCutOfAllInTheMiddleOfAFailover(int millis) {
        playOnThree(
                screen -> {
                    slaves().forEach(it -> it.process().stall("flush", 2 * SECOND));
                    cluster.send(master, 20);
                    master.cutPower(8 * SECOND);
                    cluster.time.sleep(millis * MILLISECOND);
                    slaves().forEach(it -> it.cutPower(SECOND));

                    cluster.pass(10);
                    cluster.awaitSync();
                    cluster.awaitMessages(cluster.leader(), 21);
                });
    }

    /** Release 0.9.0 and Apache's broker write only their process id into the first line. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLaterRunOfAnotherProgramVoidsTheRecordOfTheMode(boolean hasRun) {
        playOnThree(
                screen -> {
                    master.cutPower(FOR_GOOD);
                    slaves().forEach(it -> it.kill(FOR_GOOD));
                    if (hasRun) {
                        master.disk()
                                .damage(
                                        ABORT,
                                        0,
                                        "4711\nanother boot".getBytes(StandardCharsets.US_ASCII));
                    }
                    cluster.separate(master, ControllerGroup.HOSTS, FOR_GOOD);
                    master.start();
                    cluster.pass(3);

                    assertEquals(hasRun, master.disk().has(INCOMPLETE));
                });
    }

    @Test
    void aMasterThatCannotAskItsSlaveWatchesItsConsumers() {
        play(
                Layout.Kind.ASYNC_MASTER,
                2,
                MASTER_FLUSH,
                screen -> {
                    slaves().get(0).kill(FOR_GOOD);
                    master.cutPower(SECOND);
                    cluster.send(master, 1);

                    assertTrue(master.disk().has(CUT));
                });
    }

    @Test
    void aRecoveryGoesByTheModeOfTheRunThatCrashed() {
        play(
                Layout.Kind.ASYNC_MASTER,
                1,
                ASYNC_FLUSH,
                screen -> {
                    master.process().stall("flush", FOR_GOOD);
                    cluster.pass(1);
                    cluster.send(master, 30);
                    screen.read(master);
                    master.cutPower(FOR_GOOD);
                    master.startWith("flushDiskType=SYNC_FLUSH");
                    cluster.send(master, 1);

                    assertTrue(master.disk().has(CUT));
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewMasterKnowsWhoHasFollowedItsRedirect(boolean isPlanned) {
        play(
                Layout.Kind.ELECTED,
                3,
                ASYNC_FLUSH,
                screen -> {
                    cutAll();
                    cluster.awaitSync();
                    master = cluster.leader();
                    assertTrue(master.disk().has(CUT));
                    screen.read(master);
                    screen.forgetRepeats();

                    for (int change = 0; change < 3; change++) {
                        cluster.send(master, 10);
                        screen.read(master);
                        cluster.pass(2);
                        BrokerHost former = master;
                        if (isPlanned) {
                            handOver();
                            screen.read(former);
                        } else {
                            former.kill(5 * SECOND);
                            cluster.await("another leads", () -> cluster.leader() != former);
                            master = cluster.leader();
                            cluster.awaitSync();
                        }
                    }
                    screen.read(master);
                    screen.assertGotEachOnce(31);
                });
    }

    @Test
    void aSecondCutSendsAConsumerBackThatHasFollowedTheFirst() {
        play(
                Layout.Kind.ELECTED,
                3,
                ASYNC_FLUSH,
                screen -> {
                    for (int cut = 0; cut < 2; cut++) {
                        cluster.pass(2);
                        cluster.brokers.forEach(it -> it.process().stall("flush", FOR_GOOD));
                        cluster.pass(1);
                        cluster.send(master, 20);
                        screen.read(master);
                        cutAll();
                        cluster.awaitSync();
                        master = cluster.leader();
                        cluster.send(master, 30);
                        handOver();
                        screen.read(master);

                        assertTrue(screen.received().containsAll(cluster.queue(master)));
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void doctorFindsNothingAfterAPowerCutOfAllNodes(int nodes) {
        NodeScenario.play(
                new NodeScenario.Shape(nodes, nodes, MASTER_FLUSH),
                it -> {
                    for (int cut = 0; cut < 3; cut++) {
                        assertNotEquals(0, it.ledger.send(40));
                        it.cluster.hosts.forEach(NodeHost::cutPower);
                        it.startAll();
                        it.pass(30);

                        assertEquals(Set.of(), it.ledger.unreadable());
                        assertEquals(List.of(), it.cluster.findings());
                    }
                });
    }

    @ParameterizedTest
    @EnumSource
    void doctorNotesOnlyAsyncFlush(FlushMode flush) {
        NodeScenario.play(
                new NodeScenario.Shape(3, 1, flush),
                it -> {
                    List<Finding> findings =
                            it.cluster.diagnosis(it.cluster.plan.nameServers()).findings().stream()
                                    .filter(one -> one.kind() == Kind.ASYNC_FLUSH)
                                    .toList();
                    assertEquals(
                            flush == ASYNC_FLUSH ? List.of(Kind.ASYNC_FLUSH) : List.of(),
                            findings.stream().map(Finding::kind).toList());
                    findings.forEach(one -> assertEquals(Severity.NOTE, one.severity()));
                });
    }

    private void playOnThree(Consumer<Screen> script) {
        play(Layout.Kind.ELECTED, 3, MASTER_FLUSH, script);
    }

    /** The script begins with one message, in a set that no longer counts as new. */
    private void play(Layout.Kind kind, int brokers, FlushMode flush, Consumer<Screen> script) {
        ScriptedCluster.play(
                new Layout(kind, brokers, 1, flush, false, false),
                started -> {
                    cluster = started;
                    master = cluster.leader();
                    cluster.send(master, 1);
                    master.disk().remove(BrokerHost.STORE.resolve("config/truncatedQueues.json"));
                    cluster.pass(6);
                    script.accept(new Screen(cluster));
                });
    }

    private void cutAll() {
        cluster.brokers.forEach(it -> it.cutPower(2 * SECOND));
        cluster.pass(4);
    }

    private void handOver() {
        BrokerHost next = slaves().get(0);
        cluster.elect(next);
        cluster.await("it leads", () -> cluster.isElected(next));
        master = next;
        cluster.awaitSync();
    }

    private List<BrokerHost> slaves() {
        return cluster.brokers.stream().filter(it -> it != master).toList();
    }
}
