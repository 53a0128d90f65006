package io.apogeemq.store.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.store.crash.DiskMeter.Work;
import io.apogeemq.store.crash.OldStore.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Stops, crashes and starts cost as much as the unfinished work, however long the log is. */
@Slow
class RecoveryCostTest {
    private static final int HISTORY = 1200; // messages
    private static final int UNFINISHED = 900;
    private static final QuietLog QUIET = new QuietLog();

    /** What happens before the last start. */
    enum Event {
        STOP,
        KILL,
        POWER_CUT,
        STOP_AND_REBOOT,
        STOP_AND_TRUNCATE,
        TRUNCATE_BELOW_CHECKPOINT,
        START_AND_KILL,
        START_AND_POWER_CUT;

        void play(OldStore old, long truncatedFrom) throws IOException {
            if (this == TRUNCATE_BELOW_CHECKPOINT) {
                old.rest();
            }
            if (this != KILL && this != POWER_CUT) {
                old.stop();
            }
            if (this == START_AND_KILL || this == START_AND_POWER_CUT) {
                old.start();
            }
            switch (this) {
                case STOP -> {}
                case KILL, START_AND_KILL -> old.kill();
                case POWER_CUT, STOP_AND_REBOOT, START_AND_POWER_CUT -> old.cutPower(ordinal());
                case STOP_AND_TRUNCATE, TRUNCATE_BELOW_CHECKPOINT -> old.truncate(truncatedFrom);
            }
        }
    }

    @BeforeAll
    static void quiet() {
        QUIET.begin();
    }

    @AfterAll
    static void loud() {
        QUIET.end();
    }

    static Stream<Arguments> kindsAndEvents() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Event.values()).map(it -> Arguments.of(kind, it)));
    }

    @ParameterizedTest
    @MethodSource("kindsAndEvents")
    void aHistoryThatIsEightTimesLongerCostsNoMore(Kind kind, Event event) throws IOException {
        for (int queues : List.of(30, 300)) {
            Map<String, Long> young = bytesOf(kind, event, queues, HISTORY);
            Map<String, Long> old = bytesOf(kind, event, queues, 8 * HISTORY);

            // The two logs end at other places of their last files.
            young.forEach(
                    (what, bytes) ->
                            assertTrue(
                                    old.get(what) <= bytes * 6 / 5 + 2L * OldStore.LOG_FILE_BYTES,
                                    queues + " queues: " + young + ", but " + old));
        }
    }

    private static Map<String, Long> bytesOf(Kind kind, Event event, int queues, int history)
            throws IOException {
        try (OldStore old = new OldStore(kind, queues)) {
            old.send(history, 0, queues);
            old.rest();
            old.send(UNFINISHED, 0, queues);
            long truncatedFrom = old.store.offsets().max();
            old.send(10, 0, queues);

            old.disk.meter().start();
            event.play(old, truncatedFrom);
            old.start();

            Map<String, Long> bytes = new LinkedHashMap<>();
            bytes.put("log read", old.disk.meter().count(Work.BYTES_READ, "commitlog"));
            // A known limit: a truncation below their snapshot reads all entries of light queues.
            if (event != Event.TRUNCATE_BELOW_CHECKPOINT) {
                bytes.put("entries read", old.disk.meter().count(Work.BYTES_READ, "lightqueues"));
            }
            bytes.put("written", old.disk.meter().count(Work.BYTES_WRITTEN, "store"));
            old.assertHasEveryMessage();
            return bytes;
        }
    }

    /** Some have a last entry that spans two sectors, and some get a message again. */
    @ParameterizedTest
    @MethodSource("kindsAndEvents")
    void queuesWhoseMessagesHaveExpiredNeedNoReplay(Kind kind, Event event) throws IOException {
        try (OldStore old = new OldStore(kind, 30)) {
            for (int id = 0; id < 12; id++) {
                old.send(25 + id % 2, id, id + 1);
            }
            old.send(500, 12, 30);
            old.expire();
            for (int id : List.of(0, 1, 4, 5, 8, 9)) {
                old.store.minOffset("t", id); // only now does the queue notice
            }
            old.send(HISTORY, 12, 30);
            old.rest();
            old.send(18, 12, 30);
            old.send(4, 0, 4);
            old.slowDownFlushes(60);
            old.checkpoint();
            old.checkpoint(); // gets through only a few queues
            long truncatedFrom = old.store.offsets().max();
            old.slowDownFlushes(0);
            old.send(4, 4, 8);

            event.play(old, truncatedFrom);

            startsWithin(26, old);
        }
    }

    @ParameterizedTest
    @EnumSource(Kind.class)
    void aPowerCutWhileQueuesBeginNewFilesDamagesNone(Kind kind) throws IOException {
        for (int seed = 0; seed < 10; seed++) {
            try (OldStore old = new OldStore(kind, 10)) {
                old.send(10 * (OldStore.ENTRIES_PER_FILE - 1), 0, 10);
                old.rest();
                old.send(30, 0, 10);
                old.stop();

                old.cutPower(seed);

                startsWithin(30, old);
            }
        }
    }

    @Test
    void theStartAfterATruncationMayBeInterruptedAnywhere() throws IOException {
        boolean hasStarted = false;
        for (int operations = 1; !hasStarted; operations += 3) {
            try (OldStore old = new OldStore(Kind.LIGHT, 5)) {
                old.send(500, 0, 5);
                old.rest();
                long truncatedFrom = old.store.offsets().max();
                old.send(10, 0, 5);
                Event.STOP_AND_TRUNCATE.play(old, truncatedFrom);

                old.disk.cutPowerAfter(operations);
                try {
                    old.start();
                    hasStarted = true;
                } catch (PowerCut cut) {
                    old.cutPower(operations);
                    startsWithin(10, old);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("kindsAndEvents")
    void aDamagedQueueIsReplayedOnlyFromItsFirstMessage(Kind kind, Event event) throws IOException {
        try (OldStore old = new OldStore(kind, 13)) {
            old.send(HISTORY, 0, 10);
            old.send(30, 10, 13);
            old.rest();
            old.send(13, 0, 13);
            long truncatedFrom = old.store.offsets().max();
            old.send(3, 10, 13);
            event.play(old, truncatedFrom);

            old.disk.remove(old.firstFile(10));
            old.disk.damage(old.firstFile(11), 0, old.disk.bytesOf(old.firstFile(12)));
            old.disk.truncate(old.firstFile(12), 100);

            startsWithin(46, old);
        }
    }

    @Test
    void anOlderCopyOfTheCheckpointIsNotBelieved() throws IOException {
        Path checkpoint = CrashScenario.ROOT.resolve("checkpoint");
        try (OldStore old = new OldStore(Kind.PLAIN, 10)) {
            old.send(100, 0, 10);
            old.rest();
            byte[] older = old.disk.bytesOf(checkpoint);
            old.send(100, 0, 10);
            Event.START_AND_KILL.play(old, 0);

            old.disk.damage(checkpoint, 0, older);
            old.start();

            assertEquals(200, old.store.recordsScannedAtOpen());
            old.assertHasEveryMessage();
        }
    }

    @Test
    void aFlushedLogIsNotWrittenAgainWhenTheQueuesLag() throws IOException {
        try (OldStore old = new OldStore(Kind.PLAIN, 30)) {
            old.send(UNFINISHED, 0, 30);
            Event.START_AND_KILL.play(old, 0);

            old.disk.meter().start();
            old.start();

            assertTrue(
                    old.disk.meter().count(Work.BYTES_WRITTEN, "commitlog")
                            <= DiskMeter.PAGE_BYTES);
        }
    }

    private static void startsWithin(int records, OldStore old) {
        old.start();
        long scanned = old.store.recordsScannedAtOpen();
        assertTrue(scanned <= records, "records scanned: " + scanned);
        old.assertHasEveryMessage();
    }
}
