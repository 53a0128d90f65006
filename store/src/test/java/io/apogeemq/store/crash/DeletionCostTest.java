package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.crash.DiskMeter.Work;
import io.apogeemq.store.crash.OldStore.Kind;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Deleting a topic leaves the queues of other topics alone. */
class DeletionCostTest {
    private static final int QUEUES = 30;

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "PACKED"})
    void readsNoQueueOfAnotherTopic(Kind kind) throws IOException {
        try (OldStore old = filled(kind)) {
            old.disk.meter().start();
            old.delete("gone");

            assertEquals(0, old.disk.meter().count(Work.BYTES_READ, "t"));
            assertSurvivesAPowerCut(old);
        }
    }

    @Test
    void keepsUnflushedQueuesOfTheLastStopRecoverable() throws IOException {
        try (OldStore old = filled(Kind.PLAIN)) {
            old.stop();
            old.start();
            old.delete("gone");

            assertSurvivesAPowerCut(old);
        }
    }

    @Test
    void replacesADamagedListOfQueues() throws IOException {
        try (OldStore old = filled(Kind.PLAIN)) {
            old.disk.writeForced(CrashScenario.ROOT.resolve("queues"), new byte[100]);
            old.delete("gone");

            assertSurvivesAPowerCut(old);
        }
    }

    /** Each queue has grown since the list of queues was written. */
    private static OldStore filled(Kind kind) throws IOException {
        OldStore old = new OldStore(kind, QUEUES);
        StoreFixture.appendWithoutWaiting(old.store, "gone", 0, "body");
        old.send(3 * QUEUES, 0, QUEUES);
        old.rest();
        old.send(QUEUES, 0, QUEUES);
        return old;
    }

    private static void assertSurvivesAPowerCut(OldStore old) {
        old.cutPower(1);
        old.start();
        old.assertHasEveryMessage();
        assertFalse(old.store.queueCounts().containsKey("gone"));
        assertEquals(1, old.store.nextOffset("gone", 0));
    }
}
