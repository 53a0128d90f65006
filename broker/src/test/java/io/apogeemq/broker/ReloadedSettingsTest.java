package io.apogeemq.broker;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static io.apogeemq.remoting.code.ResponseCode.SUCCESS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.metrics.Samples;
import io.apogeemq.broker.replication.PausingSlave;
import io.apogeemq.common.Live;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.file.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** Settings that are changed on a running broker, by what its clients see. */
@Live
class ReloadedSettingsTest {
    private static final String HALF = "TRAN_MSG\1true\2PGROUP\1P";
    private static final TroubledDisk DISK = new TroubledDisk(); // half full

    @TempDir private static Path directory;
    private static BrokerFixture broker;
    private static int names;

    @BeforeAll
    static void start() {
        broker =
                new BrokerFixture(
                        DISK,
                        directory,
                        "autoCreateTopicEnable=false",
                        "cleanResourceInterval=100");
        broker.createTopic("T", 1, 6);
        broker.createTopic("Empty", 1, 6);
        broker.send("T", 0, "", new byte[2000]);
        broker.send("T", 0, "", new byte[2000]);
        broker.send("T", 0, HALF);
        broker.awaitVisible("T", 0, 2);
        broker.call(RecordedFrames.request("009-j540-heartbeat-consumer"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @TestFactory
    Stream<DynamicTest> aChangeTakesEffectAndCanBeUndone() {
        Path reserve = new StoreLayout(directory.resolve("data/store"), directory).reserveFile();
        return Stream.of(
                row(
                        "autoCreateTopicEnable=true",
                        () -> broker.send("New" + names++, 0).code() == SUCCESS),
                row("brokerPermission=2", () -> broker.pull("T", 0, 0).code() != SUCCESS),
                row(
                        "maxMessageSize=1m",
                        () -> broker.send("T", 0, "", new byte[600_000]).code() == SUCCESS),
                row("maxLmqConsumeQueueNum=0", () -> refuses("__LITE_TOPIC\1c" + names++)),
                row("timerMaxDelaySec=60", () -> refuses("TIMER_DELAY_SEC\1" + 3600)),
                row(
                        "startDeliverTime=LENIENT",
                        () -> !refuses("__STARTDELIVERTIME\1" + Long.MAX_VALUE)),
                row("rejectTransactionMessage=true", () -> refuses(HALF)),
                row("diskSpaceWarningLevelRatio=40", () -> refuses("")),
                row("diskSpaceReserve=128k", () -> reserve.toFile().length() == 128 << 10),
                row("diskSpaceReserve=0", () -> !Files.exists(reserve)),
                row(
                        "maxTransferBytesOnMessageInMemory=1k",
                        () -> pulled(RequestCode.PULL_MESSAGE) == 1),
                row(
                        "maxTransferCountOnMessageInMemory=1",
                        () -> pulled(RequestCode.PULL_MESSAGE) == 1),
                row(
                        "litePullMessageEnable=false",
                        () -> pulled(RequestCode.LITE_PULL_MESSAGE) == 0),
                row("enableStatsMetrics=false", () -> lacks("rocketmq_topic_number")),
                row("enableRequestMetrics=false", () -> lacks("rocketmq_messages_in_total")),
                row("enableConnectionMetrics=false", () -> lacks("rocketmq_consumer_connections")),
                row("enableTransactionMetrics=false", () -> lacks("rocketmq_half_messages")),
                row(
                        "enableRemotingMetrics=false",
                        () -> lacks("rocketmq_rpc_latency_milliseconds")),
                row("enableMessageStoreMetrics=false", () -> lacks("rocketmq_storage_size_bytes")));
    }

    private static DynamicTest row(String setting, Callable<Boolean> hasEffect) {
        return DynamicTest.dynamicTest(setting, () -> changeAndUndo(broker, setting, hasEffect));
    }

    private static void changeAndUndo(
            BrokerFixture at, String setting, Callable<Boolean> hasEffect) {
        String key = setting.substring(0, setting.indexOf('='));
        String before = at.broker().settings().text(BrokerConfigKeys.SCHEMA.key(key).orElseThrow());
        until("before " + setting, () -> !hasEffect.call());
        try {
            at.set(setting);
            until(setting, hasEffect);
        } finally {
            at.set(key + '=' + before);
        }
        until("after " + setting, () -> !hasEffect.call());
    }

    @Test
    void pullsWaitAsLongAsTheSettingsSayNow() {
        broker.set("longPollingEnable=false", "shortPollingTimeMills=1h");
        var held = broker.pullWaiting("Empty", 0, 0, 1, "*");
        until("a pull waits", () -> broker.parkedPulls() == 1);

        broker.set("shortPollingTimeMills=1");
        assertEquals(
                ResponseCode.PULL_NOT_FOUND,
                broker.pullWaiting("Empty", 0, 0, 60_000, "*").join().code());
        broker.set("longPollingEnable=true", "shortPollingTimeMills=1h");
        assertEquals(
                ResponseCode.PULL_NOT_FOUND,
                broker.pullWaiting("Empty", 0, 0, 1, "*").join().code());

        broker.send("Empty", 0);
        assertEquals(SUCCESS, held.join().code());
    }

    @Test
    void aMasterWaitsForItsSlavesAsTheSettingsSayNow(@TempDir Path own) throws IOException {
        try (var master =
                        new BrokerFixture(
                                (StoreConfig it) -> it.toBuilder().hotBytes(1).build(),
                                own,
                                "brokerRole=SYNC_MASTER",
                                "haMaxTimeSlaveNotCatchup=1h",
                                "slaveTimeout=1h");
                var slave = new PausingSlave(master)) {
            Callable<Integer> sent = () -> master.send("T", 0).code();
            changeAndUndo(master, "minInSyncReplicas=3", () -> sent.call() != SUCCESS);
            changeAndUndo(master, "inSyncReplicas=3", () -> sent.call() != SUCCESS);
            changeAndUndo(
                    master,
                    "slaveReadEnable=true",
                    () -> master.pull("T", 0, 0).number("suggestWhichBrokerId") == 1);
            master.set("inSyncReplicas=3");
            changeAndUndo(master, "enableAutoInSyncReplicas=true", () -> sent.call() == SUCCESS);

            slave.pause();
            master.set("inSyncReplicas=2", "slaveTimeout=1");
            until("a timeout", () -> sent.call() == ResponseCode.FLUSH_SLAVE_TIMEOUT);
            master.set("haMaxTimeSlaveNotCatchup=100");
            until("the slave is left out", () -> sent.call() == ResponseCode.SLAVE_NOT_AVAILABLE);
        }
    }

    @Test
    void aSendWaitsForTheFlushAsTheSettingsSayNow(@TempDir Path own) {
        var disk = new TroubledDisk();
        try (var slow =
                new BrokerFixture(disk, own, "flushDiskType=SYNC_FLUSH", "syncFlushTimeout=1h")) {
            slow.createTopic("T", 1, 6);
            slow.set("syncFlushTimeout=1");
            disk.holdFlushes();
            try {
                assertEquals(ResponseCode.FLUSH_DISK_TIMEOUT, slow.send("T", 0).code());
            } finally {
                disk.heal();
            }
        }
    }

    @Test
    void logFilesAreDeletedAsTheSettingsSayNow(@TempDir Path own) {
        try (var log =
                new BrokerFixture(
                        it -> it.toBuilder().checkpointInterval(Duration.ofMillis(20)).build(),
                        new TroubledDisk(),
                        own,
                        "mappedFileSizeCommitLog=1m",
                        "cleanResourceInterval=24h",
                        "deleteCommitLogFilesInterval=1m",
                        "deleteFileBatchMax=1",
                        "cleanFileForciblyEnable=false",
                        "deleteWhen=" + (LocalTime.now().getHour() + 12) % 24)) {
            addFiles(log);
            log.skip(Duration.ofHours(2));
            log.setAndDrop(
                    "fileReservedTime=1",
                    "diskMaxUsedSpaceRatio=10",
                    "cleanResourceInterval=100",
                    "deleteCommitLogFilesInterval=0");
            until("expired files go", () -> log.broker().logBytes() <= 1 << 20);

            addFiles(log);
            log.set("cleanFileForciblyEnable=true", "diskSpaceCleanForciblyRatio=30");
            until("others go", () -> log.broker().logBytes() <= 1 << 20);
        }
    }

    @Test
    void aRoundDeletesAsManyFilesAsTheSettingsSayNow(@TempDir Path own) {
        try (var log =
                new BrokerFixture(
                        new TroubledDisk(),
                        own,
                        "mappedFileSizeCommitLog=1m",
                        "cleanResourceInterval=24h",
                        "deleteFileBatchMax=1")) {
            addFiles(log);
            log.restart(); // writes the checkpoint

            log.set(
                    "deleteFileBatchMax=3",
                    "cleanFileForciblyEnable=true",
                    "diskSpaceCleanForciblyRatio=30",
                    "cleanResourceInterval=23h");

            until("three files go", () -> log.broker().logBytes() <= 1 << 20);
        }
    }

    private static void addFiles(BrokerFixture to) {
        for (int i = 0; i < 7; i++) {
            assertEquals(SUCCESS, to.send("T", 0, "", new byte[400_000]).code());
        }
    }

    private static boolean refuses(String properties) {
        return broker.send("T", 0, properties).code() != SUCCESS;
    }

    private static int pulled(int code) {
        return broker.call(code, BrokerFixture.pullHeader("T", 0, 0, "TAG", "*")).messages().size();
    }

    private static boolean lacks(String metric) {
        return new Samples(broker.broker()).values(metric).isEmpty();
    }

    private static void until(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }
}
