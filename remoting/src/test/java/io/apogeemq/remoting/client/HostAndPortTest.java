package io.apogeemq.remoting.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

class HostAndPortTest {
    @Test
    void splitsAtTheLastColon() {
        assertEquals(new HostAndPort("::1", 9876), HostAndPort.parse("::1:9876"));
        assertEquals("[::1]:10909", HostAndPort.shifted("[::1]:10911", -2));
    }

    @Test
    void aNameWithoutAPortIsItsOwnHost() {
        assertEquals("node1", HostAndPort.hostOf("node1"));
        assertEquals("[::1]", HostAndPort.hostOf("[::1]"));
    }

    @Test
    void aPeerNeedsAHostAndAPortInRange() {
        for (String address : List.of("", "9876", ":9876", "a", "a:", "a:0", "a:65536")) {
            assertFalse(HostAndPort.isValid(address), address);
        }
    }
}
