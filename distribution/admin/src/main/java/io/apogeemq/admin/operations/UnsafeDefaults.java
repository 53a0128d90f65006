package io.apogeemq.admin.operations;

import java.util.Map;
import java.util.TreeMap;

/** Apache's broker and release 0.9.0 report these values whether anybody has chosen them or not, so no tool carries them over. */
public final class UnsafeDefaults {
    private static final Map<String, String> VALUES =
            Map.of(
                    "flushDiskType",
                    "ASYNC_FLUSH",
                    "cleanFileForciblyEnable",
                    "true",
                    "timerMaxDelaySec",
                    "259200");

    private UnsafeDefaults() {}

    public static boolean contains(String key, String value) {
        return value.equals(VALUES.get(key));
    }

    /** A broker that knows {@code clientAddresses} reports such a value only if it was chosen. */
    public static boolean isChosen(String key, Map<String, String> settings) {
        return settings.containsKey("clientAddresses") || !contains(key, settings.get(key));
    }

    public static Map<String, String> removedFrom(Map<String, String> settings) {
        Map<String, String> chosen = new TreeMap<>(settings);
        chosen.keySet().removeIf(key -> !isChosen(key, settings));
        return chosen;
    }
}
