package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.UsageProblem;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops a migration that would change what the broker keeps, acknowledges or allows, unless the
 * operator accepts each difference by name. Immutable.
 */
public final class SettingsCheck {
    /** Compared if both brokers have them. */
    static final List<String> SETTINGS =
            List.of(
                    // durability
                    "flushDiskType",
                    "flushIntervalCommitLog",
                    "inSyncReplicas",
                    "minInSyncReplicas",
                    "enableAutoInSyncReplicas",
                    // retention
                    "fileReservedTime",
                    "deleteWhen",
                    "diskMaxUsedSpaceRatio",
                    "diskSpaceCleanForciblyRatio",
                    "diskSpaceWarningLevelRatio",
                    "cleanFileForciblyEnable",
                    // what clients may do
                    "maxMessageSize",
                    "brokerPermission",
                    "autoCreateTopicEnable",
                    "autoCreateSubscriptionGroup",
                    "defaultTopicQueueNums",
                    "timerMaxDelaySec",
                    "transactionTimeOut",
                    "transactionCheckInterval",
                    "transactionCheckMax",
                    "rejectTransactionMessage",
                    "messageIndexEnable",
                    "traceTopicEnable",
                    "msgTraceTopicName");

    /** Off on a broker that does not have them. */
    private static final List<String> FEATURES =
            List.of("aclEnable", "authenticationEnabled", "authorizationEnabled");

    private static final List<String> KEYS =
            Stream.concat(SETTINGS.stream(), FEATURES.stream()).toList();

    private final List<String> accepted;

    public SettingsCheck(List<String> acceptedKeys) {
        accepted = acceptedKeys;
        for (String key : accepted) {
            if (!KEYS.contains(key)) {
                throw new UsageProblem(
                        "--accept '" + key + "' must be one of " + String.join(", ", KEYS));
            }
        }
    }

    /** Lists all differences, and fails if one is not accepted. */
    void run(Map<String, String> master, Map<String, String> slave, Progress progress) {
        Map<String, String> differing = new LinkedHashMap<>();
        for (String key : KEYS) {
            String absent = FEATURES.contains(key) ? "false" : null;
            String before = master.getOrDefault(key, absent);
            String after = slave.getOrDefault(key, absent);
            if (before != null
                    && after != null
                    && !SettingValue.of(key, before).equals(SettingValue.of(key, after))
                    && !isLongerDelay(key, before, after)) {
                if (SaferDefaults.areTheDefaults(key, before, after)
                        || (Member.isApache(slave)
                                && SaferDefaults.areTheDefaults(key, after, before))) {
                    progress.say(
                            "  changes: "
                                    + key
                                    + " gets the default of the new master; see migrateCheck");
                    continue;
                }
                differing.put(key, before);
                String verdict = accepted.contains(key) ? "accepted" : "differs";
                progress.say(
                        "  %s: %s is %s on the master, %s on the slave"
                                .formatted(verdict, key, before, after));
            }
        }
        String missing =
                differing.keySet().stream()
                        .filter(key -> !accepted.contains(key))
                        .map(
                                key ->
                                        key
                                                + (differing.get(key).isEmpty()
                                                        ? " (not set)"
                                                        : '=' + differing.get(key)))
                        .collect(Collectors.joining(" "));
        if (!missing.isEmpty()) {
            throw new CommandFailed(
                    "settings would change; start the slave with the master's "
                            + missing
                            + ", or keep its own with --accept "
                            + String.join(",", differing.keySet()));
        }
        progress.say("  ok: settings");
    }

    /** Our default is longer than Apache's, which refuses no message that was taken before. */
    private static boolean isLongerDelay(String key, String before, String after) {
        return key.equals("timerMaxDelaySec")
                && Stream.of(before, after).allMatch(it -> it.matches("\\d{1,18}"))
                && Long.parseLong(after) > Long.parseLong(before);
    }
}
