package io.apogeemq.admin.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

class UnsafeDefaultsTest {
    @Test
    void anOlderBrokersDefaultIsNoChoice() {
        var reported = Map.of("flushDiskType", "ASYNC_FLUSH", "cleanFileForciblyEnable", "false");

        assertEquals(
                Map.of("cleanFileForciblyEnable", "false"), UnsafeDefaults.removedFrom(reported));
    }

    @Test
    void ourBrokerReportsWhatWasChosen() {
        var reported = Map.of("flushDiskType", "ASYNC_FLUSH", "clientAddresses", "");

        assertEquals(reported, UnsafeDefaults.removedFrom(reported));
    }
}
