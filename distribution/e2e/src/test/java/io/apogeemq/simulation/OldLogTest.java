package io.apogeemq.simulation;

import static io.apogeemq.store.flush.FlushConfig.FlushMode.MASTER_FLUSH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.controller.ElectMasterRequestHeader;
import io.apogeemq.store.crash.DiskMeter.Use;
import io.apogeemq.store.crash.DiskMeter.Work;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Starts, stops, crashes, changes of role and scrapes cost only as much as the unfinished work. Two replica sets with the same
 * unfinished work play them with an empty page cache, and one has eight times the history. The disks count what that takes.
 */
class OldLogTest {
    private static final int YOUNG_FILES = 16;
    private static final int OLD_FILES = 8 * YOUNG_FILES;

    /** Equal for all, so that periodic work is too. */
    private static final long EVENT_NANOS = 20 * Timeline.SECOND;

    /** Of a master. Otherwise chance decides how often its slave prepares a comparison in vain. */
    private static final long HEAD_START = 500 * Timeline.MILLISECOND;

    /**
     * The old log may cost a fifth more, for binary searches, and this much for chance and for reads that span two pages.
     * One page of each old file is more.
     */
    private static final Map<Work, Long> LEEWAY =
            Map.of(
                    Work.BYTES_READ,
                    256L << 10,
                    Work.BYTES_WRITTEN,
                    256L << 10,
                    Work.PAGES_MISSED,
                    80L,
                    Work.OPENS,
                    32L,
                    Work.FOLDER_FLUSHES,
                    32L,
                    Work.FLUSHES,
                    32L,
                    Work.MAPS_USED,
                    24L,
                    Work.MAPS_FAULTED,
                    24L);

    /** Parts of names, topics that we never write or never read, and tables whose features never search the log. */
    private static final Set<String> NOT_IN_THE_HISTORY =
            Set.of(
                    """
            %DLQ% %RETRY% _REPLY_TOPIC rmq_sys_ rmq_sys_REDRIVE rmq_sys_REVIVE_LOG_ rmq_sys_SYNC_BROKER_MEMBER_
            BenchmarkTest CHECKPOINT_TOPIC OFFSET_MOVED_EVENT SELF_TEST_TOPIC TBW102 RMQ_SYS_TRACE_TOPIC
            RMQ_SYS_ROCKSDB_TRANS_HALF_TOPIC RMQ_SYS_ROCKSDB_TRANS_OP_HALF_TOPIC TRANS_CHECK_MAX_TIME_TOPIC
            broadcast-clients broadcasting-groups carried-letters consume-modes copyHolds different-subscriptions
            foreignObjects growth-plans released set-aside sites standby topic-deletions users
            """
                            .split("\\s+"));

    /** A start opens all files of these folders. Here they are tiny, but a real log has one for each GiB. */
    private static final Set<String> ALWAYS_OPEN = Set.of("commitlog", "lightqueues");

    private enum History {
        /** Each feature is used all the time, and has one early piece of work that still waits. */
        BUSY,
        /** Each feature was used at the beginning, and never since. */
        IDLE
    }

    private enum Event {
        SCRAPE,
        KILLED_MASTER,
        HAND_OVER,
        HAND_BACK,
        RESTART,
        KILL_AFTER_A_START,
        TRUNCATION,
        POWER_CUT
    }

    @TempDir Path archives;

    @ParameterizedTest
    @EnumSource
    void aLongHistoryMakesNoEventDearer(History history) throws IOException {
        Map<Event, Map<Use, Long>> young = costs(history, YOUNG_FILES);
        Map<Event, Map<Use, Long>> old = costs(history, OLD_FILES);

        List<String> faults = new ArrayList<>();
        for (Event event : Event.values()) {
            faults.addAll(excesses(event, young.get(event), old.get(event)));
            faults.addAll(missesOfIoThreads(event, old.get(event)));
        }
        assertTrue(faults.isEmpty(), () -> String.join("\n", faults));
    }

    /** So that a new feature can't keep state without being counted here. */
    @Test
    void theHistoryHasEveryTableAndInternalTopic() throws IOException, IllegalAccessException {
        Set<String> unused = new TreeSet<>();
        for (Field name : TopicName.class.getFields()) {
            if (name.get(null) instanceof String topic) {
                unused.add(topic);
            }
        }

        play(
                cluster -> {
                    aged(cluster, History.BUSY, 2);
                    unused.addAll(tables(cluster));
                    for (ByteBuffer file : cluster.leader().log().values()) {
                        String bytes = new String(file.array(), StandardCharsets.ISO_8859_1);
                        unused.removeIf(it -> bytes.contains((char) it.length() + it));
                    }
                });

        unused.removeAll(NOT_IN_THE_HISTORY);
        assertEquals(Set.of(), unused, "let the Shop use these");
    }

    private static List<String> tables(ScriptedCluster cluster) {
        var request =
                RemotingCommand.request(
                        RequestCode.FETCH_STATE, out -> out.put("withTables", "true"));
        byte[] state = cluster.call(cluster.leader().address(), request).orElseThrow().bodyBytes();
        List<String> names = new ArrayList<>();
        WireJson.object(state)
                .requireObject("tables")
                .entries()
                .forEach(it -> names.add(it.key().asString()));
        return names;
    }

    private static List<String> excesses(Event event, Map<Use, Long> young, Map<Use, Long> old) {
        List<String> found = new ArrayList<>();
        for (String folder :
                old.keySet().stream().map(OldLogTest::folder).distinct().sorted().toList()) {
            for (Work work : Work.values()) {
                Map<String, Long> usual = byThread(young, work, folder);
                Map<String, Long> now = byThread(old, work, folder);
                boolean isExempt = work == Work.OPENS && ALWAYS_OPEN.contains(folder);
                if (!isExempt && sum(now) > sum(usual) * 6 / 5 + LEEWAY.get(work)) {
                    found.add(
                            "%s: %s in %s grow from %s to %s"
                                    .formatted(event, work, folder, usual, now));
                }
            }
        }
        return found;
    }

    private static List<String> missesOfIoThreads(Event event, Map<Use, Long> costs) {
        return costs.keySet().stream()
                .filter(it -> it.thread().equals("io"))
                .filter(it -> it.work() == Work.PAGES_MISSED || it.work() == Work.MAPS_FAULTED)
                .map(it -> event + ": an io thread waits for " + it.file())
                .sorted()
                .toList();
    }

    private static Map<String, Long> byThread(Map<Use, Long> costs, Work work, String folder) {
        Map<String, Long> sums = new TreeMap<>();
        costs.forEach(
                (use, count) -> {
                    if (use.work() == work && folder(use).equals(folder)) {
                        sums.merge(use.thread(), count, Long::sum);
                    }
                });
        return sums;
    }

    private static long sum(Map<String, Long> counts) {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static String folder(Use use) {
        return BrokerHost.STORE.relativize(use.file()).getName(0).toString();
    }

    private Map<Event, Map<Use, Long>> costs(History history, int files) throws IOException {
        Map<Event, Map<Use, Long>> costs = new EnumMap<>(Event.class);
        play(
                cluster -> {
                    Shop shop = aged(cluster, history, files);
                    for (Event event : Event.values()) {
                        costs.put(event, cost(event, cluster, shop, history));
                    }
                });
        return costs;
    }

    private void play(Consumer<ScriptedCluster> script) throws IOException {
        List<String> settings =
                List.of(
                        "messageIndexEnable=true",
                        "maxHashSlotNum=4096",
                        "maxIndexNum=20000",
                        "mappedFileSizeConsumeQueue=200000",
                        "storeScrubEnable=false",
                        "archiveMaxDelay=2000",
                        "archiveLocation=" + Files.createTempDirectory(archives, "archive"));
        ScriptedCluster.play(
                new Layout(Layout.Kind.ELECTED, 2, 1, MASTER_FLUSH, false, false),
                brokers -> brokers.forEach(it -> settings.forEach(it::addSetting)),
                script);
    }

    private static Shop aged(ScriptedCluster cluster, History history, int files) {
        Shop shop = new Shop(cluster);
        if (history == History.BUSY) {
            shop.leaveUnfinished();
        }
        shop.round();
        shop.finishRounds();
        shop.redriveDeadLetters();
        cluster.pass(10);
        for (int i = 0; i < files; i++) {
            if (history == History.BUSY) {
                shop.round();
            }
            shop.fillFile();
        }
        // A start reads the rest of the last file, and each event adds half a file.
        // Near a file's end, a few bytes would decide whether that is nothing or all.
        shop.fillQuarterOfFile();
        shop.finishRounds();
        cluster.pass(70); // the locks end
        return shop;
    }

    private static Map<Use, Long> cost(
            Event event, ScriptedCluster cluster, Shop shop, History history) {
        if (event == Event.TRUNCATION) {
            // It reads the rest of the last file several times, and the ends have drifted apart.
            shop.fillFile();
            shop.fillQuarterOfFile();
        }
        long end = cluster.time.now() + EVENT_NANOS;
        for (BrokerHost broker : cluster.brokers) {
            broker.disk().emptyCache();
            broker.disk().meter().start();
        }

        strike(event, cluster);
        if (event != Event.SCRAPE) { // idle features must stay so until the first promotion
            long nanos = shop.nanosUntilAllFlows();
            assertTrue(
                    nanos < 3 * Timeline.SECOND,
                    history + " " + event + ": waited " + nanos + " ns");
            shop.round();
            shop.finishRounds();
        }
        shop.readOldMessages();
        cluster.awaitSync();
        cluster.brokers.forEach(BrokerHost::scrape);
        cluster.time.sleep(Math.max(5 * Timeline.SECOND, end - cluster.time.now()));

        Map<Use, Long> both = new HashMap<>();
        cluster.brokers.forEach(
                it ->
                        it.disk()
                                .meter()
                                .counts()
                                .forEach((use, count) -> both.merge(use, count, Long::sum)));
        return both;
    }

    private static void strike(Event event, ScriptedCluster cluster) {
        BrokerHost master = cluster.leader();
        BrokerHost slave = cluster.brokers.get(1 - cluster.brokers.indexOf(master));
        switch (event) {
            case SCRAPE -> {}
            case KILLED_MASTER -> replace(cluster, master, slave);
            case HAND_OVER, HAND_BACK -> {
                cluster.tellController(
                        RequestCode.CONTROLLER_ELECT_MASTER,
                        new ElectMasterRequestHeader(
                                BrokerHost.CLUSTER,
                                BrokerHost.NAME,
                                cluster.brokers.indexOf(slave) + 1,
                                true));
                cluster.await("the slave leads", () -> cluster.leader() == slave);
            }
            case RESTART -> {
                stop(cluster, slave, master);
                master.start();
                cluster.time.sleep(HEAD_START);
                slave.start();
            }
            case KILL_AFTER_A_START -> {
                stop(cluster, slave, master);
                cluster.brokers.forEach(BrokerHost::start);
                for (int millis = 0; !(master.isRunning() && slave.isRunning()); millis++) {
                    assertTrue(millis < 100, "the brokers don't start");
                    cluster.time.sleep(Timeline.MILLISECOND);
                }
                master.kill(0);
                slave.kill(HEAD_START);
            }
            case TRUNCATION -> {
                cluster.separate(master, List.of(slave.ip()), 2 * Timeline.SECOND);
                cluster.sendOneWay(master);
                cluster.time.sleep(100 * Timeline.MILLISECOND);
                replace(cluster, master, slave);
            }
            case POWER_CUT -> cluster.brokers.forEach(it -> it.cutPower(0));
        }
    }

    private static void replace(ScriptedCluster cluster, BrokerHost master, BrokerHost slave) {
        master.kill(5 * Timeline.SECOND);
        cluster.await("the slave leads", () -> cluster.leader() == slave);
    }

    private static void stop(ScriptedCluster cluster, BrokerHost... inOrder) {
        for (BrokerHost broker : inOrder) {
            broker.stop(ScriptedCluster.FOR_GOOD);
            cluster.pass(1);
        }
    }
}
