package io.apogeemq.store;

import static io.apogeemq.store.StoreFixture.awaitDispatched;
import static io.apogeemq.store.StoreFixture.config;
import static io.apogeemq.store.StoreFixture.copyTree;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.LightTargets;
import io.apogeemq.store.closed.ClosedStore;
import io.apogeemq.store.dispatch.ArrivalListener;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.read.TimeBoundary;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Store times and searches by time when the machine's clock is set. */
class StoreTimesTest {

    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final String LIGHT = "%LMQ%a";

    @TempDir Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neverFallWhenTheClockStepsBackALittle(boolean isKilled) throws IOException {
        ManualClock clock = new ManualClock();
        Path root = directory.resolve("first");
        Path next = directory.resolve("next");
        try (MessageStore store = open(root, clock)) {
            appendSome(store, clock);
            clock.setMillis(clock.millis() - 20_000);
            appendSome(store, clock);
            if (isKilled) {
                copyTree(root, next);
            }
        }
        clock.setMillis(clock.millis() - 20_000);

        try (MessageStore store = open(isKilled ? next : root, clock)) {
            appendSome(store, clock);
        }
        try (MessageStore store = open(isKilled ? next : root, clock)) { // nothing is new
            assertEquals(30, store.maxOffset("t", 0));
        }
        try (MessageStore store = open(isKilled ? next : root, clock)) {
            appendSome(store, clock);
            long last = 0;
            for (int i = 0; i < 40; i++) {
                long time = store.storeTimestamp("t", 0, i);
                assertTrue(time >= last, "message " + i + " is older than the one before");
                last = time;
            }
            assertEquals(40, store.offsetByTime("t", 0, last + 1, TimeBoundary.LOWER));
        }
    }

    @Test
    void goOnATenthSlowerUntilTheClockHasCaughtUp() {
        ManualClock clock = new ManualClock();
        try (MessageStore store = open(directory, clock)) {
            long before = store.now();
            clock.setMillis(clock.millis() - 60_000);

            assertEquals(before, store.now());
            clock.advanceMillis(10_000);
            assertEquals(before + 9_000, store.now());
            clock.advanceMillis(590_000);
            assertEquals(clock.millis(), store.now());
            clock.advanceMillis(5);
            assertEquals(clock.millis(), store.now());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"running", "stopped", "killed", "rebuilt"})
    void areRightAtOnceAfterAClockThatWasAhead(String state) throws IOException {
        ManualClock clock = new ManualClock();
        Path root = directory.resolve("first");
        Path copy = directory.resolve("copy");
        long start = clock.millis();
        try (MessageStore store = open(root, clock)) {
            jump(clock, 8 * HOUR);
            appendSome(store, clock);
            appendSome(store, clock);
            jump(clock, -8 * HOUR);
            appendSome(store, clock);
            assertEquals(clock.millis(), store.storeTimestamp("t", 0, 29));
            if (state.equals("running")) {
                clock.advanceMillis(20 * HOUR); // an idle night is no step forward
                appendSome(store, clock);
                assertFinds(25, store, start + 26);
                return;
            }
            copyTree(root, copy);
        }
        if (state.equals("rebuilt")) {
            copy = directory.resolve("rebuilt");
            copyTree(root.resolve("commitlog"), Files.createDirectory(copy).resolve("commitlog"));
        }
        try (MessageStore store = open(state.equals("stopped") ? root : copy, clock)) {
            assertFinds(25, store, start + 26);
            assertEquals(0, store.offsetByTime("t", 0, start + 5, TimeBoundary.LOWER));
        }
    }

    @Test
    void aStepIsFoundAcrossAStopAndForgottenWithItsRecords() throws IOException {
        ManualClock clock = new ManualClock();
        long start = clock.millis();
        long end;
        try (MessageStore store = open(directory, clock)) {
            appendSome(store, clock);
            appendSome(store, clock);
            end = store.offsets().max();
        }
        jump(clock, -8 * HOUR);
        try (MessageStore store = open(directory, clock)) {
            appendSome(store, clock);
            assertFinds(29, store, clock.millis());
        }
        new ClosedStore(config(directory), StoreFiles.onDisk()).truncate(end);
        try (MessageStore store = open(directory, clock)) {
            assertFinds(5, store, start + 6);
        }
    }

    @Test
    void aSearchIsExactAgainAfterAClockThatWasBehind() {
        ManualClock clock = new ManualClock();
        long start = clock.millis();
        try (MessageStore store = open(directory, clock)) {
            for (long hours : new long[] {0, -10_000, -5, 5_000, 5_005}) {
                jump(clock, hours * HOUR);
                for (int i = 0; i < 3; i++) {
                    clock.advanceMillis(HOUR);
                    appendOne(store);
                    awaitDispatched(store);
                }
            }
            for (int i = 0; i < 15; i++) {
                long found = store.offsetByTime("t", 0, start + (i + 1) * HOUR, TimeBoundary.LOWER);
                assertEquals(
                        i / 3 == 2 ? 6 : i, found, "the earlier offset where two steps add up");
            }
        }
    }

    private static void assertFinds(long offset, MessageStore store, long millis) {
        for (TimeBoundary boundary : TimeBoundary.values()) {
            assertEquals(offset, store.offsetByTime("t", 0, millis, boundary));
            assertEquals(offset, store.offsetByTime(LIGHT, 0, millis, boundary));
        }
    }

    private static void jump(ManualClock clock, long millis) {
        clock.setMillis(clock.millis() + millis);
    }

    private static void appendOne(MessageStore store) {
        var targets = new LightTargets(List.of(LIGHT), Set.of(), Integer.MAX_VALUE);
        store.lightQueues().stage(StoreFixture.message("t", 0, "m"), targets, new AppendReceipt());
        store.publish();
    }

    private static void appendSome(MessageStore store, ManualClock clock) {
        for (int i = 0; i < 10; i++) {
            clock.advanceMillis(1);
            appendOne(store);
        }
        awaitDispatched(store);
    }

    private static MessageStore open(Path root, ManualClock clock) {
        return MessageStore.open(config(root), ArrivalListener.NONE, clock).start();
    }
}
