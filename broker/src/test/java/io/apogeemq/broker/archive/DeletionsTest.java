package io.apogeemq.broker.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.json.WireJson;
import org.junit.jupiter.api.Test;

class DeletionsTest {

    private static final long DELAY = 240;

    @Test
    void eachObjectWaitsForTheDelayAndTheListStaysShort() {
        Deletions deletions = Deletions.NONE;
        for (long now = 1; now < 5 * DELAY; now++) { // an object expires in each millisecond
            deletions = Deletions.read(WireJson.object(deletions.after(1, now, DELAY).toJson()), 0);

            assertTrue(deletions.dueBelow(DELAY) <= Math.max(0, now - DELAY));
            assertTrue(deletions.dueBelow(DELAY) >= now - DELAY - DELAY / Deletions.STEPS);
            assertTrue(deletions.waits().size() <= Deletions.STEPS + 2);
        }
    }

    @Test
    void anObjectThatCameBackWaitsAnew() {
        Deletions nearlyDue = Deletions.NONE.after(0, 10, DELAY).after(DELAY - 1, 10, DELAY);

        Deletions again = nearlyDue.within(0, 4).after(1, 10, DELAY);

        assertEquals(4, again.after(DELAY - 1, 10, DELAY).dueBelow(DELAY));
        assertEquals(10, again.after(DELAY, 10, DELAY).dueBelow(DELAY));
    }
}
