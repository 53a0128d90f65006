package io.apogeemq.simulation;

import static io.apogeemq.simulation.ScriptedCluster.FOR_GOOD;
import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.remoting.protocol.lag.GetLagRequestHeader;
import io.apogeemq.remoting.protocol.topic.TopicConfigList;
import io.apogeemq.store.crash.DiskMeter;
import io.apogeemq.store.crash.SimulatedDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Slaves keep a timer wheel, so a new master delivers each timer once without reading the old log. */
class ReplicaTimersTest {
    private static final Layout THREE =
            new Layout(Layout.Kind.ELECTED, 3, 2, MASTER_FLUSH, false, false);
    private static final int OLD_FILES = 16;
    private static final Predicate<String> OF_TIMERS =
            thread -> thread.contains("timer") || thread.contains("ha-tables");

    private final Map<String, Long> dueMillis = new HashMap<>(); // of all that must come
    private ScriptedCluster cluster;
    private SimulatedProcess clock;
    private BrokerHost first;
    private BrokerHost second;
    private BrokerHost third;
    private int sent;

    @Test
    void aPromotionReadsOnlyWhatWaits() {
        play(
                () -> {
                    timer(first, 60);
                    history(first, true);
                    second.disk().meter().start();

                    elect(second);

                    assertEachComesOnce(second);
                    assertReadsLittle(second, OF_TIMERS);
                });
    }

    @Test
    void aWaitingLevelCostsNoSearchOfTheOldLog() {
        play(
                () -> {
                    long due = first.process().millis() + 60_000; // the broker's clock counts
                    dueMillis.put(send(first, Map.of("DELAY", "5"), 0), due);
                    history(first, false);
                    second.disk().meter().start();

                    elect(second);

                    assertEachComesOnce(second);
                    assertReadsLittle(second, OF_TIMERS);
                });
    }

    @Test
    void aStartWithOneEarlyTimerSearchesLittle() {
        ScriptedCluster.play(
                Layout.Kind.SYNC_MASTER,
                2,
                started -> {
                    use(started);
                    timer(first, 60);
                    cluster.pass(7);
                    history(first, false);
                    first.kill(0);
                    first.disk().meter().start();
                    cluster.pass(5);

                    assertEachComesOnce(first);
                    assertReadsLittle(first, OF_TIMERS);
                });
    }

    /** The third member keeps the timer that the others have deleted. */
    @Test
    void aSecondPromotionAfterAllTimersExpiredSearchesLittle() {
        play(
                all -> all.get(0).addSetting("fileReservedTime=0"),
                () -> {
                    timer(first, 1);
                    history(first, false);
                    second.kill(FOR_GOOD);
                    first.disk().setNearlyFull(true);
                    cluster.await("it expires", () -> !first.disk().has(BrokerHost.logFile(0)));
                    first.disk().setNearlyFull(false);
                    cluster.pass(10);
                    second.disk().filesBelow(BrokerHost.STORE).stream()
                            .filter(it -> !it.toString().contains("Identity"))
                            .forEach(second.disk()::remove);
                    second.start();
                    awaitAll();
                    elect(second);
                    history(second, false);
                    assertTrue(third.disk().has(BrokerHost.logFile(0)));
                    timer(second, 10);
                    third.disk().meter().start();

                    elect(third);

                    assertEachComesOnce(third);
                    assertReadsLittle(third, OF_TIMERS);
                });
    }

    @Test
    void aTruncationKeepsTheWheelButNotItsUnconfirmedDeliveries() {
        play(
                () -> {
                    timer(first, 80);
                    history(first, true);
                    for (int seconds = 2; seconds < 8; seconds++) {
                        timer(first, seconds);
                    }
                    cluster.pass(1);
                    var others = new ArrayList<>(List.of(second.ip(), third.ip()));
                    others.addAll(ControllerGroup.HOSTS);
                    cluster.separate(first, others, 10 * Timeline.SECOND);
                    first.disk().meter().start();
                    cluster.pass(10);
                    awaitAll();
                    assertFalse(
                            first.disk()
                                    .filesBelow(BrokerHost.STORE.resolve("truncated"))
                                    .isEmpty());

                    elect(first);

                    assertEachComesOnce(first);
                    assertReadsLittle(first, OF_TIMERS);
                });
    }

    @Test
    void theFirstCountOfRetriesReadsNoOtherTimers() {
        play(
                () -> {
                    timer(first, 200);
                    history(first, true);
                    var retries = TopicConfig.of("%RETRY%" + Reader.GROUP, 1, 1, 6);
                    call(
                            first,
                            RemotingCommand.request(
                                    RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
                                    CommandHeader.EMPTY,
                                    new TopicConfigList(List.of(retries)).toJson()));
                    cluster.consume(first);
                    first.disk().meter().start();

                    var asked = new GetLagRequestHeader(Reader.GROUP, "", "", "");
                    call(first, RemotingCommand.request(RequestCode.GET_LAG, asked));

                    assertReadsLittle(first, thread -> !thread.contains("scrub"));
                });
    }

    @Test
    void timersAndRecallsOutlastMastersThatChangeAndLosePower() {
        play(
                () -> {
                    for (int round = 0; round < 6; round++) {
                        BrokerHost master = master();
                        for (int seconds = 1; seconds < 30; seconds += 2) {
                            timer(master, seconds);
                            recall(master, timer(master, seconds + 1));
                        }
                        cluster.pass(round);
                        if (round % 2 == 0) {
                            master.cutPower(4 * Timeline.SECOND);
                        } else {
                            elect(master.equals(first) ? second : first);
                        }
                        awaitAll();
                    }

                    assertEachComesOnce(master());
                });
    }

    @Test
    void theClockOfASlaveDoesNotCount() {
        play(
                () -> {
                    second.setClockError(Duration.ofDays(1));
                    timer(first, 60);
                    history(first, true);
                    second.setClockError(Duration.ZERO);
                    second.disk().meter().start();

                    elect(second);

                    assertEachComesOnce(second);
                    assertReadsLittle(second, OF_TIMERS);
                });
    }

    @Test
    void theLeadReturnsOnlyWhenALostWheelIsBuiltAgain() {
        play(
                BrokerHost::preferLast,
                () -> {
                    for (int i = 0; i < 1500; i++) {
                        timer(third, 90);
                    }
                    third.kill(3 * Timeline.SECOND);
                    SimulatedDisk disk = third.disk();
                    timerFiles(third).forEach(disk::remove);
                    disk.duringForce(this::slowDownWheel);
                    awaitAll();

                    cluster.pass(25);
                    assertFalse(cluster.isElected(third));

                    disk.duringForce(() -> {});
                    cluster.await("the lead returns", () -> cluster.isElected(third));
                    assertEachComesOnce(third);
                });
    }

    private void slowDownWheel() {
        if (third.process().currentThread().contains("ha-tables") && !timerFiles(third).isEmpty()) {
            third.process().await(cluster.time.delay(500 * Timeline.MILLISECOND));
        }
    }

    @Test
    void aStandbyAndItsSlaveKeepAWheel() {
        play(
                () -> {
                    Site standby = cluster.addStandby();
                    timer(first, 200);

                    Path units = BrokerHost.STORE.resolve("timerlog");
                    for (BrokerHost member : standby.brokers) {
                        cluster.await(
                                member + " has the timer",
                                () -> !member.disk().filesBelow(units).isEmpty());
                    }
                });
    }

    @Test
    void aSlaveWithoutTimersHasNoFilesForThem() {
        play(
                () -> {
                    history(first, false);

                    assertEquals(List.of(), timerFiles(second));
                });
    }

    private void play(Runnable script) {
        play(all -> {}, script);
    }

    private void play(Consumer<List<BrokerHost>> prepare, Runnable script) {
        ScriptedCluster.play(
                THREE,
                prepare,
                started -> {
                    started.pass(3);
                    third = started.brokers.get(2);
                    use(started);
                    script.run();
                });
    }

    private void use(ScriptedCluster started) {
        cluster = started;
        clock = cluster.process("127.0.4.3");
        first = cluster.brokers.get(0);
        second = cluster.brokers.get(1);
    }

    private BrokerHost master() {
        return cluster.brokers.stream().filter(cluster::isElected).findFirst().orElseThrow();
    }

    private void elect(BrokerHost broker) {
        long id = cluster.brokers.indexOf(broker) + 1L;
        cluster.tellController(
                RequestCode.CONTROLLER_ELECT_MASTER,
                new ElectMasterRequestHeader(BrokerHost.CLUSTER, BrokerHost.NAME, id, true));
        cluster.await(broker + " leads", () -> cluster.isElected(broker));
        cluster.send(broker, 1);
    }

    private void awaitAll() {
        cluster.pass(5);
        cluster.await("all are in sync", () -> cluster.group().inSync().size() == 3);
        cluster.pass(2);
    }

    /** Fills log files with finished work. */
    private void history(BrokerHost master, boolean hasTimers) {
        for (int i = 0; i < OLD_FILES * 22; i++) {
            send(master, Map.of(), 3000);
            if (hasTimers && i % 5 == 0) {
                timer(master, 3);
                cluster.time.sleep(100 * Timeline.MILLISECOND);
            }
        }
        cluster.pass(12);
    }

    private String timer(BrokerHost master, int seconds) {
        long due = clock.millis() + seconds * 1000L;
        String name = send(master, Map.of("TIMER_DELIVER_MS", Long.toString(due)), 0);
        dueMillis.put(name, due);
        return name;
    }

    private void recall(BrokerHost master, String name) {
        String due = Long.toString(dueMillis.remove(name));
        send(master, Map.of("TIMER_DELIVER_MS", due, "TIMER_DEL_UNIQKEY", name), 0);
    }

    private String send(BrokerHost master, Map<String, String> properties, int padding) {
        String name = (properties.isEmpty() ? "F" : "T") + (100_000 + sent++);
        var all = MessageProperties.of(properties).toBuilder().put("UNIQ_KEY", name);
        call(master, Producers.request(clock.millis(), 0, all, name + "x".repeat(padding)));
        return name;
    }

    private void call(BrokerHost broker, RemotingCommand request) {
        RemotingCommand response = cluster.call(broker.address(), request).orElseThrow();
        assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
    }

    /** None is early, and those that are still to come are on time. */
    private void assertEachComesOnce(BrokerHost master) {
        long now = clock.millis();
        cluster.pass((int) (Collections.max(dueMillis.values()) - now) / 1000 + 10);
        var left = new HashMap<>(dueMillis);
        for (MessageExt message : messages(master)) {
            String name = Reader.nameOf(message);
            if (name.startsWith("T")) {
                assertTrue(left.containsKey(name), name + " is repeated or recalled");
                long due = left.remove(name);
                long late = message.storeTimestamp() - due;
                assertTrue(late >= 0 && (due < now || late < 500), name + " is late by " + late);
            }
        }
        assertEquals(Map.of(), left, "missing");
    }

    private List<MessageExt> messages(BrokerHost master) {
        List<MessageExt> all = new ArrayList<>();
        byte[] more;
        do {
            var pull = Reader.request(GroupName.TOOLS_CONSUMER, all.size(), 0);
            more = cluster.call(master.address(), pull).orElseThrow().bodyBytes();
        } while (all.addAll(RecordDecoder.decodeAll(more)));
        return all;
    }

    private static void assertReadsLittle(BrokerHost broker, Predicate<String> threads) {
        List<Path> files =
                broker.disk().meter().counts().keySet().stream()
                        .filter(it -> it.isIn("commitlog") && threads.test(it.thread()))
                        .map(DiskMeter.Use::file)
                        .distinct()
                        .toList();
        assertTrue(files.size() <= OLD_FILES / 3, "it has used " + files.size() + " log files");
    }

    private static List<Path> timerFiles(BrokerHost broker) {
        return broker.disk().filesBelow(BrokerHost.STORE).stream()
                .filter(it -> it.toString().contains("timer") && !it.toString().contains("queue"))
                .toList();
    }
}
