package io.apogeemq.admin.operations.migrate;

import io.apogeemq.admin.cluster.SettingValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The settings of Apache's brokers that nodes must take over, so that they keep and accept no less. Threads: pure functions. */
public final class CarriedSettings {
    /** A delay level would mean another time, or a group would pop here and pull there. */
    private static final List<String> EQUAL =
            List.of("messageDelayLevel", "defaultMessageRequestMode", "defaultPopShareQueueNum");

    private static final List<String> AT_LEAST =
            List.of(
                    "fileReservedTime",
                    "minInSyncReplicas",
                    "maxMessageSize",
                    "timerMaxDelaySec",
                    "transactionCheckMax");

    /** An open transaction is given up later with these. */
    private static final List<String> BETTER_AT_LEAST =
            List.of("transactionTimeOut", "transactionCheckInterval");

    private static final Map<String, String> STRICTER =
            Map.of("flushDiskType", "SYNC_FLUSH", "autoCreateSubscriptionGroup", "false");

    private static final String TRACE_TOPIC = "msgTraceTopicName";

    private CarriedSettings() {}

    /** The old broker's values without which no topic may leave it. */
    public static Map<String, String> required(Map<String, String> old, Map<String, String> nodes) {
        Map<String, String> lacking = higher(AT_LEAST, old, nodes);
        EQUAL.forEach(key -> addIfOther(key, old, nodes, lacking));
        return lacking;
    }

    /** Those, and the values that new nodes get as well. */
    public static Map<String, String> wanted(Map<String, String> old, Map<String, String> nodes) {
        Map<String, String> lacking = required(old, nodes);
        lacking.putAll(higher(BETTER_AT_LEAST, old, nodes));
        addIfOther(TRACE_TOPIC, old, nodes, lacking);
        STRICTER.forEach(
                (key, value) -> {
                    if (value.equals(old.get(key))) {
                        addIfOther(key, old, nodes, lacking);
                    }
                });
        return lacking;
    }

    private static void addIfOther(
            String key,
            Map<String, String> old,
            Map<String, String> nodes,
            Map<String, String> lacking) {
        if (old.containsKey(key) && !old.get(key).strip().equals(nodes.get(key))) {
            lacking.put(key, old.get(key).strip());
        }
    }

    /** A value beyond the range of our key counts as higher. */
    @SuppressWarnings({"unchecked", "rawtypes"})
    private static Map<String, String> higher(
            List<String> keys, Map<String, String> old, Map<String, String> nodes) {
        Map<String, String> found = new TreeMap<>();
        for (String key : keys.stream().filter(old::containsKey).toList()) {
            String value = old.get(key).strip();
            Object theirs = SettingValue.of(key, value);
            Object ours = SettingValue.of(key, nodes.get(key));
            if (theirs.getClass() != ours.getClass() || ((Comparable) theirs).compareTo(ours) > 0) {
                found.put(key, value);
            }
        }
        return found;
    }
}
