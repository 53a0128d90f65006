package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.diagnosis.finding.Severity;
import io.apogeemq.admin.operations.UnsafeDefaults;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.common.config.ConfigKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What becomes of the settings of Apache's broker on ours. Threads: stateless. */
final class SettingChanges {
    /** A store can't be opened, or its delays change, without these. */
    private static final List<String> OF_THE_STORE =
            List.of(
                    "mappedFileSizeCommitLog",
                    "mappedFileSizeConsumeQueue",
                    "mappedFileSizeTimerLog",
                    "messageDelayLevel");

    /** {@link Survey} has more to say about these. */
    private static final Set<String> SURVEYED =
            Set.of(
                    "storeType",
                    "configManagerVersion",
                    "timerRocksDBEnable",
                    "transRocksDBEnable",
                    "popConsumerKVServiceEnable",
                    "storePathEpochFile",
                    "storePathBrokerIdentity",
                    "storePathDLedgerCommitLog");

    private SettingChanges() {}

    /** @param settings all that the broker reports, whether its file sets them or not */
    static List<Advice> of(Map<String, String> settings) {
        List<Advice> found = new ArrayList<>();
        PeerSettings.ignored(settings)
                .forEach(
                        (key, instead) -> {
                            if (!SURVEYED.contains(key)) {
                                found.add(
                                        Advice.setting(
                                                Severity.WARNING,
                                                "ignored",
                                                Map.of("key", key, "instead", instead)));
                            }
                        });
        boolean isElected = "true".equals(settings.get("enableControllerMode"));
        if (isElected && !"true".equals(settings.get("allAckInSyncStateSet"))) {
            found.add(Advice.setting(Severity.WARNING, "all-ack", Map.of()));
        } else if (!isElected
                && !"true".equals(settings.get("enableDLegerCommitLog"))
                && "SYNC_MASTER".equals(settings.get("brokerRole"))
                && "1".equals(settings.get("inSyncReplicas"))) {
            found.add(Advice.setting(Severity.WARNING, "sync-master", Map.of()));
        }
        Map<String, String> compared = new TreeMap<>(settings);
        compared.keySet()
                .retainAll(
                        Stream.concat(OF_THE_STORE.stream(), SettingsCheck.SETTINGS.stream())
                                .toList());
        compared.forEach(
                (name, value) ->
                        BrokerConfigKeys.SCHEMA
                                .key(name)
                                .filter(ConfigKey::hasEffect)
                                .ifPresent(key -> compare(key, value, found)));
        return found;
    }

    private static void compare(ConfigKey key, String value, List<Advice> found) {
        if (key.problemWith(value).isEmpty()
                && !UnsafeDefaults.contains(key.name(), value)
                && !SettingValue.of(key.name(), value)
                        .equals(SettingValue.of(key.name(), key.defaultText()))) {
            found.add(
                    Advice.setting(
                            Severity.NOTE,
                            "default",
                            Map.of("key", key.name(), "value", value, "ours", key.shownDefault())));
        }
    }
}
