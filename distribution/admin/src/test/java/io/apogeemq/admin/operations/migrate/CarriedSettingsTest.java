package io.apogeemq.admin.operations.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CarriedSettingsTest {
    @ParameterizedTest
    @CsvSource({
        "fileReservedTime, 168, 72, true, true",
        "fileReservedTime, 168, 30d, false, false",
        "fileReservedTime, 48, 72, false, false",
        "maxMessageSize, 999999999, 4m, true, true",
        "minInSyncReplicas, 1, 2, false, false",
        "minInSyncReplicas, 3, 2, true, true",
        "timerMaxDelaySec, 259200, 3456000, false, false",
        "messageDelayLevel, 1s, 1s 5s, true, true",
        "transactionCheckInterval, 60000, 30000, false, true",
        "flushDiskType, SYNC_FLUSH, '', false, true",
        "flushDiskType, ASYNC_FLUSH, '', false, false",
        "cleanFileForciblyEnable, true, '', false, false",
        "autoCreateSubscriptionGroup, false, true, false, true"
    })
    void takesOnlyWhatKeepsMore(
            String key, String old, String ours, boolean isRequired, boolean isWanted) {
        Map<String, String> theirs = Map.of(key, old);
        Map<String, String> nodes = new HashMap<>(Map.of(key, ours));

        assertEquals(isRequired ? theirs : Map.of(), CarriedSettings.required(theirs, nodes));
        assertEquals(isWanted ? theirs : Map.of(), CarriedSettings.wanted(theirs, nodes));
    }
}
