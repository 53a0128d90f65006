package io.apogeemq.store.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreConfig;
import io.apogeemq.store.StoreFixture;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.crash.ManualLoops;
import io.apogeemq.store.crash.SimulatedDisk;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreLayout;
import io.apogeemq.store.index.IndexConfig;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The background verification of a store that is closed halfway through it. */
class ScrubResumeTest {
    private static final Path ROOT = Path.of("/store");
    private static final int FILE_BYTES = 128 * 1024;
    private static final int RECORDS = 1200;

    private final ManualClock clock = new ManualClock();
    private final ManualLoops loops = new ManualLoops(clock);
    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private MessageStore store = open();

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void goesOnWhereItWasAndThenBeginsAnew() {
        fill();
        reopenHalfway();

        ScrubStatus resumed = endOfRun(1);
        assertEquals(List.of(), resumed.findings());
        assertTrue(resumed.records() < RECORDS * 2 / 3, resumed::toString);
        assertEquals(store.offsets().max(), resumed.logBytes());

        clock.advance(Duration.ofDays(1));
        assertEquals(RECORDS, endOfRun(2).records());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void reportsDamageOnEitherSideOfTheBreak(int file) {
        fill();
        long offset = (long) file * FILE_BYTES;
        disk.damage(
                ROOT.resolve("commitlog").resolve(StoreLayout.segmentName(offset)),
                100,
                new byte[] {'y'});
        reopenHalfway();

        assertEquals(offset, endOfRun(1).findings().get(0).physicalOffset());
    }

    @Test
    void aRequestedOneReadsEverything() {
        fill();
        reopenHalfway();

        assertEquals(RECORDS, endOfRun(store.scrub().verifyNow(1 << 30)).records());
    }

    @ParameterizedTest
    @ValueSource(longs = {-FILE_BYTES, FILE_BYTES + 1, 100L * FILE_BYTES})
    void ignoresAPositionWhereNoFileBegins(long position) throws IOException {
        fill();
        disk.writeForced(
                ROOT.resolve("scrubPosition"),
                ByteBuffer.allocate(Long.BYTES).putLong(position).array());
        clock.advance(Duration.ofMinutes(10));

        assertEquals(RECORDS, endOfRun(1).records());
    }

    @Test
    void goesOnWithAFullDisk() {
        fill();
        clock.advance(Duration.ofMinutes(10));
        runUntil(ScrubStatus::isRunning);
        disk.setFull(true);

        assertEquals(RECORDS, endOfRun(1).records());
        disk.setFull(false);
    }

    private MessageStore open() {
        StoreConfig config =
                StoreFixture.config(ROOT).toBuilder()
                        .index(new IndexConfig(true, 16, 250))
                        .scrub(new ScrubConfig(true, 64 << 10, Duration.ofDays(1), any -> true))
                        .build();
        return MessageStore.open(config, ArrivalListener.NONE, clock, disk, loops).start();
    }

    private void fill() {
        for (int i = 0; i < RECORDS; i++) {
            store.lightQueues()
                    .stage(
                            StoreFixture.message(
                                    "t", i / 500, 0, "x".repeat(1000), "KEYS\1k" + i + "\2"),
                            new LightTargets(List.of("%LMQ%a"), Set.of(), 1),
                            new AppendReceipt());
            store.publish();
            loops.takeTurns(random);
        }
        runUntil(any -> store.dispatched().value() == store.offsets().max());
    }

    private void reopenHalfway() {
        clock.advance(Duration.ofMinutes(10));
        runUntil(it -> it.records() > RECORDS / 2);
        store.close();
        store = open();
        clock.advance(Duration.ofMinutes(10));
    }

    private ScrubStatus endOfRun(long run) {
        runUntil(it -> it.run() == run && !it.isRunning());
        ScrubStatus status = store.scrub().status();
        assertTrue(status.isComplete(), status.problem());
        return status;
    }

    private void runUntil(Predicate<ScrubStatus> isDone) {
        for (int i = 0; !isDone.test(store.scrub().status()); i++) {
            assertTrue(i < 10_000, () -> store.scrub().status().toString());
            clock.advanceMillis(100);
            loops.takeTurns(random);
        }
    }
}
