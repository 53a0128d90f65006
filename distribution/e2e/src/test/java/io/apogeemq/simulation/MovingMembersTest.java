package io.apogeemq.simulation;

import static io.apogeemq.simulation.MovingSet.SET;
import static io.apogeemq.simulation.MovingSet.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.protocol.pop.PopMessageRequestHeader;
import io.apogeemq.remoting.protocol.pop.PoppedMessage;
import io.apogeemq.simulation.MovingSet.Node;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the brokers of nodes join and leave a replica set when the plan changes. */
class MovingMembersTest {
    private static final List<Integer> THREE = List.of(1, 2, 3);

    private static final Map<String, String> PADDING = Map.of("padding", "x".repeat(2000));

    @TempDir Path folder;

    private final List<String> sent = new ArrayList<>();

    private void send(MovingSet set, int count) {
        for (int i = 0; i < count; i++) {
            sent.add("N" + (100_000 + sent.size()));
            assertTrue(set.send(sent.get(sent.size() - 1), PADDING).isPresent());
        }
    }

    private static List<String> read(MovingSet set, Node master) {
        set.pass(2); // a new master serves reads when its log is confirmed
        List<String> names = new ArrayList<>();
        for (long offset = 0, before = -1; offset != before; ) {
            before = offset;
            var answer =
                    set.client
                            .call(
                                    master.address(),
                                    Reader.request(GroupName.TOOLS_CONSUMER, TOPIC, offset, 0))
                            .orElseThrow();
            RecordDecoder.decodeAll(answer.bodyBytes()).forEach(it -> names.add(Reader.nameOf(it)));
            offset = answer.fields().longOr("nextBeginOffset", offset);
        }
        return names;
    }

    private static List<String> pop(MovingSet set, Node master) {
        var header =
                new PopMessageRequestHeader(
                        "poppers",
                        TOPIC,
                        PopMessageRequestHeader.ANY_QUEUE,
                        PopMessageRequestHeader.MAX_MESSAGES,
                        120_000,
                        0,
                        set.client.millis(),
                        PopMessageRequestHeader.FROM_FIRST,
                        "",
                        "",
                        false,
                        "",
                        false);
        return set
                .client
                .call(master.address(), RequestCode.POP_MESSAGE, header)
                .filter(RoutedClient::isSuccess)
                .stream()
                .flatMap(it -> PoppedMessage.allOf(it, SET).stream())
                .map(it -> Reader.nameOf(it.message()))
                .toList();
    }

    private static void join(MovingSet set) {
        set.plan(1, 2, 3, 4);
        set.awaitInSync(List.of(4));
    }

    private static boolean isReady(Node node) {
        return node.brokers.health().orElseThrow().isReady();
    }

    /** Meanwhile it hears of no master, as if the whole cluster were stopping. */
    @Test
    void aMasterThatLeavesServesOldRoutesAfterAStall() throws IOException {
        Path data = Files.createDirectories(folder.resolve("127.0.1.1/data"));
        Files.writeString(data.resolve(SET + ".conf"), "clientRouteInterval=15s");
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node leaver = set.node(1);
                    join(set);
                    send(set, 1);
                    set.plan(2, 3, 4);
                    set.await("the lead moves", set.node(2)::leads);
                    set.pass(3);

                    long stall = 4500 * Timeline.MILLISECOND;
                    set.network.cut(set.node(2).name, leaver.name, stall);
                    ControllerGroup.HOSTS.forEach(it -> set.network.cut(it, leaver.name, stall));
                    set.pass(12);

                    assertEquals(sent, read(set, leaver));
                    set.await("it has left", leaver::hasLeft);
                });
    }

    @Test
    void aNodeIsNotReadyWhileItIsInSyncNowhere() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node third = set.node(3);
                    set.network.cut(third.name, set.node(1).name, 600 * Timeline.SECOND);
                    set.await("sends go on", () -> set.send("first", PADDING).isPresent());
                    set.pass(20);
                    assertTrue(isReady(third));

                    set.pass(15);
                    assertFalse(isReady(third));
                    assertTrue(isReady(set.node(1)) && isReady(set.node(2)));

                    set.network.mendAll();
                    set.await("it is ready again", () -> isReady(third));
                });
    }

    @Test
    void aNodeStaysReadyWhileItCopiesAFurtherSet() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node third = set.node(3);
                    set.addSetOn(third);
                    set.await(
                            "the new member serves",
                            () -> {
                                var health = third.brokers.health().orElseThrow();
                                assertTrue(health.isReady(), health::reason);
                                return health.reason().contains("broker-b");
                            });
                });
    }

    @Test
    void aNewMasterHasTheTimersTransactionsAndLeasesOfALogWhoseBeginningHasExpired() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    send(set, 50);
                    String expire = "deleteExpiredCommitLog -b " + set.node(1).address();
                    set.await(
                            "files expire",
                            () ->
                                    set.run(expire).hasSucceeded()
                                            && read(set, set.node(1)).size() < 50);
                    set.require("updateSubGroup -c Cluster -g poppers");
                    List<String> leased = pop(set, set.node(1));
                    assertTrue(set.send("T100000", Map.of("TIMER_DELAY_MS", "100000")).isPresent());
                    HeaderFields half =
                            set.send(
                                            "C100000",
                                            Map.of("TRAN_MSG", "true", "PGROUP", Producers.GROUP))
                                    .orElseThrow();
                    List<String> kept = read(set, set.node(1));

                    join(set);
                    set.plan(4, 2, 3);
                    set.await("the old master leaves", set.node(1)::hasLeft);

                    assertTrue(set.node(4).leads());
                    assertEquals(kept, read(set, set.node(4)));
                    assertFalse(leased.isEmpty());
                    for (List<String> more; !(more = pop(set, set.node(4))).isEmpty(); ) {
                        assertTrue(more.stream().noneMatch(leased::contains), more.toString());
                    }
                    long offset = Long.parseLong(half.requireString("msgId").substring(16), 16);
                    set.client.oneway(
                            set.node(4).address(),
                            Producers.end(
                                    TOPIC,
                                    half.requireLong("queueOffset"),
                                    offset,
                                    "C100000",
                                    false));
                    set.pass(125);
                    kept.addAll(List.of("C100000", "T100000"));
                    assertEquals(kept, read(set, set.node(4)));
                    // A pop that has found cached messages leaves the others to the next one.
                    List<String> again = new ArrayList<>(pop(set, set.node(4)));
                    again.addAll(pop(set, set.node(4)));
                    assertTrue(again.containsAll(leased), again.toString());
                });
    }

    @Test
    void aNewMasterServesWhatOnlyTheArchiveHasThoughNoNodeConfNamesIt() throws IOException {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        for (int node : THREE) {
            Path data = Files.createDirectories(folder.resolve("127.0.1." + node).resolve("data"));
            Files.writeString(
                    data.resolve(SET + ".conf"), "archiveMaxDelay=1s\narchiveLocation=" + archive);
        }
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node old = set.node(1);
                    set.require("updateTopic -c Cluster -t orders -r 1 -w 1 -a +retention=400d");
                    send(set, 50);
                    long whole = old.brokers.logBytes().get(SET);
                    set.await(
                            "files expire",
                            () ->
                                    set.run("deleteExpiredCommitLog -b " + old.address())
                                                    .hasSucceeded()
                                            && old.brokers.logBytes().get(SET) < whole);

                    join(set);
                    set.plan(4, 2, 3);
                    set.await("the old master leaves", old::hasLeft);

                    assertTrue(set.node(4).brokers.logBytes().get(SET) < whole);
                    assertEquals(sent, read(set, set.node(4)));
                });
    }

    @Test
    void aMemberTakesItsStoreAndItsSettingsWithItAndMayComeBack() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node old = set.node(3);
                    send(set, 40);
                    set.require(
                            "updateBrokerConfig -b "
                                    + old.address()
                                    + " -k slaveReadEnable -v true");
                    join(set);
                    send(set, 1);
                    assertEquals(set.node(1).brokers.logBytes(), set.node(4).brokers.logBytes());

                    set.plan(1, 2, 4);
                    set.await("it leaves", old::hasLeft);

                    assertEquals(List.of(), old.folders());
                    assertEquals("", old.ownSettings());
                    send(set, 1);
                    set.plan(3, 1, 2, 4);
                    set.await("it leads", old::leads);
                    assertEquals(sent, read(set, old));
                });
    }

    @Test
    void oneMemberBecomesThreeAndThenNeedsTwoUnlessAnOperatorHasChosen() {
        MovingSet.play(
                folder,
                List.of(1),
                set -> {
                    send(set, 40);
                    for (List<Integer> members : List.of(List.of(1, 2), THREE)) {
                        set.plan(false, members);
                        set.awaitInSync(members);
                        send(set, 1);
                    }
                    set.require(
                            "updateBrokerConfig -b "
                                    + set.node(3).address()
                                    + " -k minInSyncReplicas -v 1");

                    set.plan(1, 2, 3);
                    set.pass(3);

                    assertEquals(
                            List.of(2, 2, 1),
                            THREE.stream()
                                    .map(it -> set.node(it).broker().orElseThrow().settings())
                                    .map(it -> it.intOf(ReplicationKeys.MIN_IN_SYNC_REPLICAS))
                                    .toList());
                    assertEquals("", set.node(1).ownSettings());
                    set.node(1).kill();
                    set.await("another leads", () -> set.node(2).leads() || set.node(3).leads());
                    assertEquals(sent, read(set, set.node(set.node(2).leads() ? 2 : 3)));
                });
    }

    @Test
    void aBrokerGivesUpAPartOfItsReserveWhenItsNodeGetsAnother() {
        MovingSet.play(
                folder,
                List.of(1),
                set -> {
                    Node node = set.node(1);
                    Path reserve = new StoreLayout(node.store, node.store).reserveFile();
                    assertEquals(4096, node.disk.bytesOf(reserve).length);

                    set.addSetOn(node);

                    set.await(
                            "the reserve is halved",
                            () -> node.disk.bytesOf(reserve).length == 2048);
                    assertEquals(Set.of(SET, "broker-b"), node.brokers.logEnds().keySet());
                    // The disk is half full, and files go early at 85 %.
                    assertEquals(
                            0.35,
                            node.brokers.roomBytes() / (double) node.disk.totalBytes(reserve),
                            0.001);
                });
    }

    @Test
    void aMemberStaysUntilAllOthersAreInSyncAlsoAfterItsRestart() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node old = set.node(3);
                    join(set);
                    List.of(2, 3, 4).forEach(it -> set.node(it).kill());
                    set.plan(1, 2, 4);
                    old.start();
                    assertEquals(Optional.empty(), old.brokers.health());
                    set.pass(30);

                    send(set, 1);
                    assertTrue(old.brokers.isLeaving());
                    set.node(4).start();
                    set.pass(30);
                    assertTrue(old.brokers.isLeaving());
                    set.node(2).start();
                    set.await("it leaves", old::hasLeft);
                    send(set, 1);
                });
    }

    @Test
    void aNewMemberThatHasNotCaughtUpLeavesWhenThePlanIsStopped() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node newcomer = set.node(4);
                    send(set, 40);
                    set.plan(1, 2, 3, 4);
                    set.await(
                            "it has a part",
                            () -> newcomer.brokers.logBytes().getOrDefault(SET, 0L) > 0);
                    newcomer.disk.setFull(true);
                    // It may be in sync already. Then a send times out before the master drops it.
                    for (int i = 0; i < 40; i++) {
                        set.send("filler", PADDING);
                    }
                    set.pass(5);
                    send(set, 40);

                    set.plan(1, 2, 3);
                    set.await("it leaves", newcomer::hasLeft);

                    assertEquals(List.of(), newcomer.folders());
                });
    }

    @Test
    void aClosedMemberStartsAgainIfNobodyConfirmsThatTheSetHasItsLog() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node old = set.node(3);
                    send(set, 10);
                    join(set);
                    set.plan(1, 2, 4);
                    set.await("it closes", () -> old.broker().isEmpty());

                    set.controllers.changeLeader(30 * Timeline.SECOND);
                    set.pass(25);

                    assertTrue(old.broker().isPresent());
                    set.await("it leaves", old::hasLeft);
                });
    }

    @Test
    void aMasterGoesOnServingIfThePlanTakesItBackWhileItWithdraws() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    send(set, 10);
                    join(set);
                    String option = " -k preferredMaster -v false"; // so that the lead stays
                    set.require("updateBrokerConfig -b " + set.node(4).address() + option);
                    set.plan(4, 2, 3);
                    set.await("it hands over", () -> !set.node(1).leads());

                    set.plan(1, 2, 3);

                    set.await("it leads again", set.node(1)::leads);
                    assertEquals(sent, read(set, set.node(1)));
                });
    }

    @Test
    void aMemberWithMessagesThatTheSetLacksStaysUntilTheyAreSalvagedAndItsStoreIsKept() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    send(set, 10);
                    SimulatedDisk second = set.node(2).disk.afterKill(2);
                    SimulatedDisk third = set.node(3).disk.afterKill(3);
                    send(set, 10);
                    set.pass(2);
                    THREE.forEach(it -> set.node(it).kill());
                    set.node(2).disk = second;
                    set.node(3).disk = third;
                    set.plan(2, 3, 4);
                    List.of(2, 3).forEach(it -> set.node(it).start());
                    set.pass(15);
                    String elect =
                            "electMaster -a %s -c Cluster --brokerName broker-a -b "
                                    .formatted(set.controllers.leaderAddress().orElseThrow());
                    assertTrue(THREE.stream().anyMatch(id -> set.run(elect + id).hasSucceeded()));
                    set.awaitInSync(List.of(2, 3, 4));

                    set.node(1).start();
                    set.pass(60);

                    assertTrue(set.node(1).broker().isPresent());
                    set.require("salvage -c Cluster");
                    set.await("it leaves", set.node(1)::hasLeft);
                    assertEquals(sent, read(set, set.node(set.node(2).leads() ? 2 : 3)));
                    assertTrue(
                            set.node(1).folders().toString().matches("\\[broker-a\\.kept-\\d+]"));
                });
    }

    @ParameterizedTest
    @CsvSource({"1, false", "12, false", "12, true"})
    void aPowerCutDuringTheDeletionLeavesNoHalfStore(int operations, boolean isMountPoint) {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    Node old = set.node(3);
                    send(set, 40);
                    join(set);
                    old.beforeRemoval =
                            () -> {
                                old.disk.cutPowerAfter(operations);
                                if (isMountPoint) {
                                    throw new IOException("Device or resource busy");
                                }
                            };
                    set.plan(1, 2, 4);
                    set.await("the power fails", old.disk::isOff);
                    old.kill();
                    old.beforeRemoval = () -> {};

                    old.start();

                    set.await("it leaves", old::hasLeft);
                    assertEquals(List.of(), old.disk.filesBelow(old.store.getParent()));
                    assertEquals(List.of(), old.brokers.awaitStart());
                });
    }

    @Test
    void aNewMemberDoesNotReopenASetThatIsClosedToSends() {
        MovingSet.play(
                folder,
                THREE,
                set -> {
                    send(set, 1);
                    set.require("updateBrokerConfig -c Cluster -k brokerPermission -v 4");

                    join(set);
                    set.plan(4, 2, 3);
                    set.await("the new member leads", set.node(4)::leads);
                    set.pass(2);

                    assertEquals(Optional.empty(), set.send("N200000", Map.of()));
                });
    }
}
