package io.apogeemq.broker.config;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.Quick;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigResolver;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of settings at run time. */
@Live
@Quick
class LiveConfigTest {
    @TempDir Path directory;
    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("broker.conf");
    }

    private LiveConfig started(String... words) {
        ConfigResolver resolver = BrokerConfigKeys.SCHEMA.resolver().words(List.of(words));
        if (Files.exists(file)) {
            resolver.file(ConfigFile.read(file));
        }
        return new LiveConfig(resolver.resolve(), Optional.of(file), Clock.SYSTEM);
    }

    @Test
    void closingTheBrokerGivesSendsLessThanAMinuteUnlessItIsAStandby() {
        var clock = new ManualClock();
        var live = new LiveConfig(started().values(), Optional.of(file), clock);

        live.update(Map.of("brokerPermission", "4"));
        clock.advanceMillis(45_000);
        live.update(Map.of("brokerPermission", "0"));
        live.replace(live.values());
        assertTrue(live.isInSendGrace());
        clock.advanceMillis(15_000);
        assertFalse(live.isInSendGrace());

        live.update(Map.of("brokerPermission", "6"));
        live.update(Map.of("brokerPermission", "4"));
        assertTrue(live.isInSendGrace());
        assertFalse(started().isInSendGrace());
        live.setStandby(true);
        assertFalse(live.isInSendGrace());
    }

    @Test
    void aChangeSurvivesARestartEvenWithoutAFile() {
        LiveConfig first = started();
        assertEquals(List.of(), first.update(Map.of("autoCreateTopicEnable", "false")));
        first.update(Map.of("autoCreateSubscriptionGroup", "false"));

        LiveConfig second = started();

        assertFalse(second.autoCreateTopics());
        assertFalse(second.autoCreateGroups());
    }

    @Test
    void aRemovedSettingNoLongerCountsAsSet() {
        LiveConfig live = started();
        ConfigValues usual = live.values();
        live.update(Map.of("subscriptionWaitTime", "600000"));
        assertTrue(live.values().isSet(BrokerConfigKeys.SUBSCRIPTION_WAIT_TIME));

        live.unset(BrokerConfigKeys.SUBSCRIPTION_WAIT_TIME, usual);

        assertFalse(live.values().isSet(BrokerConfigKeys.SUBSCRIPTION_WAIT_TIME));
    }

    @Test
    void doesNotSaveKeysWithoutEffect() {
        started().update(Map.of("flushDelayOffsetInterval", "1", "autoCreateTopicEnable", "false"));

        assertEquals(
                List.of("autoCreateTopicEnable"),
                ConfigFile.read(file).entries().stream().map(ConfigFile.Entry::key).toList());
    }

    @Test
    void namesKeysThatTheCommandLineWillOverride() {
        LiveConfig live = started("autoCreateTopicEnable=true");

        for (int i = 0; i < 2; i++) {
            assertEquals(
                    List.of(
                            "only until the next start, because the command line or the environment"
                                    + " also sets: autoCreateTopicEnable"),
                    live.update(Map.of("autoCreateTopicEnable", "false", "brokerPermission", "4")));
        }
        assertFalse(live.autoCreateTopics());
    }

    @Test
    void changesNothingWhenTheFileHasDisappeared() throws IOException {
        Files.writeString(file, "storePathRootDir=/data\n");
        LiveConfig live = started();
        Files.delete(file);

        assertThrows(
                ConfigException.class, () -> live.update(Map.of("autoCreateTopicEnable", "false")));

        assertFalse(Files.exists(file), "a file without the other settings");
    }

    /** Comparing a megabyte of unknown names with the known ones took half a minute. */
    @Test
    void refusesAHugeUpdateAtOnce() {
        LiveConfig live = started();
        Map<String, String> oneHugeKey = Map.of("x".repeat(1 << 20), "1");
        Map<String, String> manyKeys = new HashMap<>();
        for (int i = 0; i < 50_000; i++) {
            manyKeys.put("listenPort" + "x".repeat(10) + i, "1");
        }

        for (Map<String, String> changes : List.of(oneHugeKey, manyKeys)) {
            ConfigException e =
                    assertFasterThan(
                            Duration.ofSeconds(30),
                            () -> assertThrows(ConfigException.class, () -> live.update(changes)));
            assertTrue(e.getMessage().length() < 100_000, "echoes what was sent");
        }
    }

    @Test
    void savesWhatNeedsARestartAndSaysSo() {
        LiveConfig live = started();

        List<String> warnings =
                live.update(Map.of("flushDiskType", "SYNC_FLUSH", "brokerPermission", "4"));

        assertEquals(List.of("takes effect after a restart: [flushDiskType]"), warnings);
        assertEquals(4, live.brokerPermission());
        assertEquals("", live.values().text(BrokerConfigKeys.FLUSH_DISK_TYPE));
        assertEquals("SYNC_FLUSH", started().values().text(BrokerConfigKeys.FLUSH_DISK_TYPE));
    }

    @Test
    void anElectedBrokerKeepsTheAddressThatItsControllerKnows() {
        LiveConfig live = started("enableControllerMode=true", "controllerAddr=127.0.0.1:9878");

        assertEquals(
                List.of("takes effect after a restart: [listenPort]"),
                live.update(Map.of("listenPort", "20911")));
    }

    @Test
    void appliesWhatCannotBeSavedButRefusesWhatWouldBeDropped() throws IOException {
        Files.writeString(file, "brokerName=a\n");
        Files.createDirectories(directory.resolve("broker.conf.bak/stops-even-root"));
        LiveConfig live = started();

        String warning = live.update(Map.of("brokerPermission", "4")).get(0);
        assertThrows(
                MqException.class,
                () -> live.update(Map.of("flushDiskType", "SYNC_FLUSH", "brokerPermission", "2")));

        assertTrue(warning.contains("not saved"), warning);
        assertEquals(4, live.brokerPermission());
        assertEquals("brokerName=a\n", Files.readString(file));
    }

    @ParameterizedTest
    @CsvSource({
        "storePathRootDir,/other",
        "storePathCommitLog,/other",
        "mapedFileSizeCommitLog,64m",
        "mappedFileSizeTimerLog,1m",
        "maxMessageSize,10m",
        "enableControllerMode,true",
        "listenPort,1",
        "brokerIP1,[::x]"
    })
    void refusesPathsAndWhatWouldStopTheNextStart(String key, String value) {
        LiveConfig live = started("mappedFileSizeCommitLog=8m");

        assertThrows(ConfigException.class, () -> live.update(Map.of(key, value)));

        assertFalse(Files.exists(file));
    }

    @Test
    void checksAChangeTogetherWithThoseThatWaitForTheRestart() {
        LiveConfig live = started();

        live.update(Map.of("controllerAddr", "127.0.0.1:9878"));
        live.update(Map.of("enableControllerMode", "true"));

        assertThrows(ConfigException.class, () -> live.update(Map.of("controllerAddr", "")));
    }

    @Test
    void saysThatAKeyHasNoEffect() {
        assertEquals(
                List.of("without effect here: [sendMessageThreadPoolNums]"),
                started().update(Map.of("sendMessageThreadPoolNums", "4")));
    }

    @Test
    void refusesStrictnessThatTheFileWouldNotPass() throws IOException {
        Files.writeString(file, "somethingElse=1\n");
        LiveConfig live = started();

        assertThrows(ConfigException.class, () -> live.update(Map.of("strictConfig", "true")));
    }
}
