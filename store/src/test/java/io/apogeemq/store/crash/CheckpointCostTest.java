package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.store.crash.DiskMeter.Work;
import io.apogeemq.store.crash.OldStore.Kind;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The checkpoint keeps up with many queues, and neither it nor retention searches their history. */
class CheckpointCostTest {

    @ParameterizedTest
    @ValueSource(ints = {30, 300})
    void slowFlushesLeaveOnlyAnEighthOfALogFileToReplay(int queues) throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, queues)) {
            old.slowDownFlushes(20);
            for (int i = 0; i < 5; i++) {
                old.send(600, 0, queues);
                old.checkpoint();
            }

            old.kill();
            old.start();

            long scanned = old.store.recordsScannedAtOpen();
            assertTrue(scanned * 300 <= OldStore.LOG_FILE_BYTES / 8, "records scanned: " + scanned);
            old.assertHasEveryMessage();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "PACKED"})
    void aCheckpointReadsOnlyTheEndOfAQueue(Kind kind) throws IOException {
        try (OldStore old = new OldStore(kind, 5)) {
            old.send(5 * 850, 0, 5);
            old.rest();
            old.send(10, 0, 5);
            old.slowDownFlushes(200);

            old.disk.emptyCache();
            old.disk.meter().start();
            old.checkpoint();
            old.checkpoint();

            long pages = old.disk.meter().count(Work.PAGES_MISSED, old.queueFolder());
            assertTrue(pages <= 5, "pages: " + pages);
        }
    }

    @Test
    void newQueuesShareTheFlushesOfTheirFolders() throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, 96)) {
            old.disk.meter().start();
            old.send(96, 0, 96);
            old.rest();

            long flushes = old.disk.meter().count(Work.FOLDER_FLUSHES, old.queueFolder());
            assertEquals(96 + 2 * 3, flushes);
            old.cutPower(1);
            old.start();
            assertEquals(0, old.store.recordsScannedAtOpen());
            old.assertHasEveryMessage();
        }
    }

    @Test
    void lightTrafficOverManyQueuesCostsAboutOneFlushASecond() throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, 200, 32 << 20)) {
            old.disk.meter().start();
            for (int round = 0; round < 50; round++) {
                old.send(50, round % 4 * 50, round % 4 * 50 + 50);
                old.checkpoint();
            }

            assertEquals(200, old.disk.meter().count(Work.FLUSHES, old.queueFolder()));
            old.cutPower(1);
            old.start();
            old.assertHasEveryMessage();
        }
    }

    @Test
    void aScrubOfManyQueuesOpensNoFileForEachRecord() throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, 1500, 8 << 20)) {
            old.send(8 * 1500, 0, 1500);
            old.rest();
            old.disk.meter().start();

            old.store.scrub().verifyNow(Long.MAX_VALUE);
            old.rest();

            assertTrue(old.store.scrub().status().isComplete());
            assertEquals(0, old.store.scrub().status().damages());
            long opens = old.disk.meter().count(Work.OPENS, old.queueFolder());
            assertTrue(opens <= 1500, "opens: " + opens);
        }
    }

    @Test
    void retentionReadsOnlyTheFrontOfAQueueThatLosesMessages() throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, 3)) {
            old.send(5, 0, 1);
            while (old.store.offsets().max() < OldStore.LOG_FILE_BYTES) {
                old.send(1, 2, 3);
            }
            old.send(250, 0, 1);
            old.send(50, 1, 2);
            old.rest();

            old.disk.emptyCache();
            old.disk.meter().start();
            old.expire();

            assertEquals(5, old.store.minOffset("t", 0));
            assertEquals(0, old.store.minOffset("t", 1));
            assertEquals(1, old.disk.meter().count(Work.PAGES_MISSED, "t/0"));
            assertEquals(0, old.disk.meter().count(Work.PAGES_MISSED, "t/1"));
        }
    }
}
