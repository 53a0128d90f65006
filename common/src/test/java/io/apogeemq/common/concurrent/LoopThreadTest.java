package io.apogeemq.common.concurrent;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

@ParameterizedClass
@ValueSource(booleans = {false, true})
@Live
class LoopThreadTest {
    private final Loops loops;

    LoopThreadTest(boolean sharesThreads) {
        loops = sharesThreads ? new SharedThreads() : Loops.threads();
    }

    @Test
    void losesNoWakeUp() throws Exception {
        int count = 20_000;
        AtomicLong published = new AtomicLong();
        AtomicLong done = new AtomicLong();
        CountDownLatch all = new CountDownLatch(1);
        LoopThread.Turn turn =
                () -> {
                    if (done.get() == published.get()) {
                        return LoopThread.UNTIL_WOKEN;
                    }
                    if (done.incrementAndGet() == count) {
                        all.countDown();
                    }
                    return 0;
                };
        try (Loop thread = loops.loop("test-loop", turn, e -> {}).start()) {
            for (int i = 0; i < count; i++) {
                published.incrementAndGet();
                thread.wake();
            }

            assertTrue(all.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        }
    }

    @Test
    void losesNoWorkThatMayWait() {
        AtomicLong published = new AtomicLong();
        OffsetWatermark done = new OffsetWatermark("done", 0);
        LoopThread.Turn turn =
                () -> {
                    done.advance(published.get());
                    return LoopThread.UNTIL_WOKEN;
                };
        try (Loop thread = loops.loop("test-loop", turn, e -> {}).start()) {
            for (int i = 0; i < 200; i++) {
                long work = published.incrementAndGet();
                thread.wakeWithin(10_000);

                done.reach(work).orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
                assertEquals(work, done.value());
            }
        }
    }

    @Test
    void shortensItsSleepForWorkThatMayWaitLess() {
        AtomicLong published = new AtomicLong();
        OffsetWatermark done = new OffsetWatermark("done", 0);
        LoopThread.Turn turn =
                () -> {
                    done.advance(published.get());
                    return LoopThread.UNTIL_WOKEN;
                };
        try (Loop thread = loops.loop("test-loop", turn, e -> {}).start()) {
            for (int i = 0; i < 200; i++) {
                thread.wakeWithin(TimeUnit.HOURS.toNanos(1));
                Thread.yield();
                long work = published.incrementAndGet();
                thread.wakeWithin(10_000);

                done.reach(work).orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
                assertEquals(work, done.value());
            }
        }
    }

    @Test
    void takesFewTurnsForMuchWorkThatMayWait() {
        AtomicInteger turns = new AtomicInteger();
        LoopThread.Turn turn =
                () -> {
                    turns.incrementAndGet();
                    return LoopThread.UNTIL_WOKEN;
                };
        try (Loop thread = loops.loop("test-loop", turn, e -> {}).start()) {
            for (int i = 0; i < 100; i++) {
                thread.wakeWithin(TimeUnit.HOURS.toNanos(1));
                Thread.yield();
            }
        }

        assertTrue(turns.get() < 20, turns + " turns");
    }

    @Test
    void findsWorkThatCameWhileItDozed() {
        AtomicInteger turns = new AtomicInteger();
        CompletableFuture<Loop> self = new CompletableFuture<>();
        CompletableFuture<Void> turnedAgain = new CompletableFuture<>();
        LoopThread.Turn turn =
                () -> {
                    int number = turns.incrementAndGet();
                    if (number == 1) {
                        self.join().doze(1);
                    } else if (number == 2) {
                        turnedAgain.complete(null);
                    }
                    return LoopThread.UNTIL_WOKEN;
                };
        try (Loop thread = loops.loop("test-loop", turn, e -> {})) {
            self.complete(thread);
            thread.start();

            turnedAgain.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
            assertTrue(turns.get() >= 2);
        }
    }

    @Test
    void takesOneTurnBeforeItSleeps() {
        AtomicInteger turns = new AtomicInteger();
        LoopThread.Turn turn =
                () -> {
                    turns.incrementAndGet();
                    return TimeUnit.HOURS.toNanos(1);
                };

        try (Loop thread = loops.loop("test-loop", turn, e -> {})) {
            thread.start();
            await().until(() -> turns.get() > 0);
        }

        assertEquals(1, turns.get());
    }

    @Test
    void reportsTheCauseOfAFailedTurn() {
        CompletableFuture<Throwable> cause = new CompletableFuture<>();
        LoopThread.Turn turn =
                () -> {
                    throw new IllegalStateException("broken");
                };

        Loop thread = loops.loop("test-loop", turn, cause::complete).start();

        assertEquals(
                "broken",
                cause.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join().getMessage());
        thread.close();
    }
}
