package io.apogeemq.remoting.protocol.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.json.WireJson;
import org.junit.jupiter.api.Test;

class SiteSwitchOrderTest {
    @Test
    void switchesOfAnEarlierReleaseAreOrderedByTheirLogs() {
        assertTrue(stored("FORCED", "b", 0).isLaterThan(SiteSwitch.NONE));
        assertTrue(stored("TAKEN_OVER", "a", 200).isLaterThan(stored("FORCED", "b", 100)));
        assertTrue(stored("FORCED", "a", 100).isLaterThan(stored("TAKEN_OVER", "b", 100)));
    }

    @Test
    void aReplacementIsStoredAsAMarkedHandOver() {
        SiteSwitch forced = stored("FORCED", "b", 100);
        SiteSwitch replaced = forced.forReplacedSite(forced.nameServers());

        var written = WireJson.object(replaced.toJson());

        assertEquals("HANDED_OVER", written.requireString("step"));
        assertEquals(replaced, SiteSwitch.read(written));
        assertFalse(replaced.isHandedTo("b"));
    }

    private static SiteSwitch stored(String step, String site, long logEnd) {
        return SiteSwitch.read(
                WireJson.object(
                        "{\"step\":\""
                                + step
                                + "\",\"site\":\""
                                + site
                                + "\",\"logEnd\":"
                                + logEnd
                                + "}"));
    }
}
