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

    /** A round of flushes takes half a log file. Flushing all queues for each sixteenth would be eight times as many. */
    @Test
    void manyBusyQueuesAreFlushedAtThePaceOfTheLog() throws IOException {
        int queues = 9000;
        int fileBytes = 16 << 20;
        try (OldStore old = new OldStore(Kind.PLAIN, queues, fileBytes)) {
            old.send(queues, 0, queues);
            old.checkpoint();
            old.disk.meter().start();
            long from = old.store.offsets().max();
            long mostAtOnce = 0;
            for (int round = 0; old.store.offsets().max() < from + fileBytes; round++) {
                long before = old.disk.meter().count(Work.FLUSHES, old.queueFolder());
                old.send(1000, round % 9 * 1000, round % 9 * 1000 + 1000);
                old.checkpoint();
                mostAtOnce =
                        Math.max(
                                mostAtOnce,
                                old.disk.meter().count(Work.FLUSHES, old.queueFolder()) - before);
            }

            long flushes = old.disk.meter().count(Work.FLUSHES, old.queueFolder());
            assertTrue(flushes > queues && flushes <= 2.1 * queues, "flushes: " + flushes);
            assertTrue(mostAtOnce <= queues / 20, "flushes for one checkpoint: " + mostAtOnce);
            old.cutPower(1);
            old.start();
            long scanned = old.store.recordsScannedAtOpen();
            assertTrue(scanned * 300 <= fileBytes / 16 * 11L, "records scanned: " + scanned);
            old.assertHasEveryMessage();
        }
    }

    @Test
    void aDiskThatFillsDoesNotWaitForTheLagOfManyQueues() throws IOException {
        int queues = 9000;
        int fileBytes = 4 << 20;
        try (OldStore old = new OldStore(Kind.PLAIN, queues, fileBytes)) {
            old.send(queues, 0, queues);
            old.fillDisk();
            for (int round = 0; old.store.offsets().min() == 0; round++) {
                assertTrue(
                        old.store.offsets().max() < fileBytes + fileBytes / 16,
                        "the first file stays");
                old.send(100, round % 90 * 100, round % 90 * 100 + 100);
                old.checkpoint();
            }
            old.cutPower(1);
            old.start();
            old.assertHasEveryMessage();
        }
    }

    /** A replica whose log is longer than that of the next master is needed at once. */
    @ParameterizedTest
    @EnumSource(Kind.class)
    void aTruncationAfterACleanStopReplaysNothing(Kind kind) throws IOException {
        try (OldStore old = OldStore.withIndex(kind, 30)) {
            old.send(300, 0, 30);
            old.rest();
            old.send(300, 0, 25);
            long end = old.store.offsets().max();
            old.send(20, 20, 30);
            old.stop();
            old.truncate(end);
            old.start();

            assertEquals(0, old.store.recordsScannedAtOpen());
            old.assertHasEveryMessage();
            old.send(30, 0, 30);
            old.cutPower(1);
            old.start();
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
