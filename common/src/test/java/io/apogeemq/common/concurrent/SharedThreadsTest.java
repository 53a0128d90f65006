package io.apogeemq.common.concurrent;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@Live
class SharedThreadsTest {
    /** Long enough for a loop to give its thread back. */
    private static final long REST_NANOS = Duration.ofMillis(400).toNanos();

    private static final int LOOPS = 12;

    private final AtomicInteger threadsToRefuse = new AtomicInteger();
    private final SharedThreads shared = new SharedThreads(Duration.ofMillis(50), this::newThread);
    private final List<Loop> loops = new ArrayList<>();
    private final Set<Thread> used = ConcurrentHashMap.newKeySet();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @AfterEach
    void theThreadsEndWithTheLastLoop() {
        loops.forEach(Loop::close);

        await().until(() -> livingThreads() == 0);
        assertEquals(List.of(), failures);
    }

    private Thread newThread(Runnable task) {
        if (threadsToRefuse.getAndDecrement() > 0) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        return new Thread(task);
    }

    private Loop start(String name, Loop.Turn turn) {
        Loop.Turn noted =
                () -> {
                    used.add(Thread.currentThread());
                    return turn.take();
                };
        Loop loop = shared.loop(name, noted, failures::add);
        loops.add(loop);
        return loop.start();
    }

    private long livingThreads() {
        return used.stream().filter(Thread::isAlive).count();
    }

    @Test
    void anIdleThreadDoesNotHoldOnToItsLastLoop() {
        SharedThreads lasting = new SharedThreads();
        loops.add(lasting.loop("resting", () -> Loop.UNTIL_WOKEN, failures::add).start());

        WeakReference<Loop> closed = startAndClose(lasting);

        await().until(
                        () -> {
                            System.gc();
                            return closed.refersTo(null);
                        });
    }

    private WeakReference<Loop> startAndClose(SharedThreads threads) {
        Loop loop = threads.loop("closed", () -> Loop.UNTIL_WOKEN, failures::add).start();
        loop.close();
        return new WeakReference<>(loop);
    }

    @Test
    void loopsThatSleepLongKeepNoThread() throws InterruptedException {
        CountDownLatch allRun = new CountDownLatch(LOOPS);
        for (int i = 0; i < LOOPS; i++) {
            start("loop" + i, () -> meet(allRun, Loop.UNTIL_WOKEN));
        }

        allRun.await();

        assertEquals(LOOPS, used.size());
        await().until(() -> livingThreads() <= 1);
    }

    private static long meet(CountDownLatch all, long thenNanos) throws InterruptedException {
        all.countDown();
        all.await();
        return thenNanos;
    }

    @Test
    void turnsThatBlockDelayNoDeadline() {
        CountDownLatch allAreBack = new CountDownLatch(LOOPS);
        for (int i = 0; i < LOOPS; i++) {
            AtomicBoolean hasRested = new AtomicBoolean();
            long restNanos = REST_NANOS + i / 2 * 20_000_000L;
            start(
                    "loop" + i,
                    () ->
                            hasRested.getAndSet(true)
                                    ? meet(allAreBack, Loop.UNTIL_WOKEN)
                                    : restNanos);
        }

        await().until(() -> allAreBack.getCount() == 0);
    }

    @Test
    void aTurnIsNotEarlyAndHasTheNameOfItsLoop() {
        List<Long> times = new CopyOnWriteArrayList<>();
        Set<String> names = ConcurrentHashMap.newKeySet();
        start("other", () -> REST_NANOS);
        start(
                "mine",
                () -> {
                    names.add(Thread.currentThread().getName());
                    times.add(System.nanoTime());
                    return REST_NANOS;
                });

        await().until(() -> times.size() >= 3);

        assertEquals(Set.of("mine"), names);
        assertTrue(times.get(2) - times.get(1) >= REST_NANOS, times.toString());
    }

    /** Each loop is new, since one that was woken keeps its thread for a while. */
    @Test
    void aLoopThatBeginsToRestLosesNoWakeUp() {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        start("bystander", () -> REST_NANOS);

        for (int i = 0; i < 1000; i++) {
            CompletableFuture<Void> began = new CompletableFuture<>();
            CompletableFuture<Void> done = new CompletableFuture<>();
            AtomicBoolean hasWork = new AtomicBoolean();
            int spins = random.nextInt(3000);
            Loop.Turn turn =
                    () -> {
                        (hasWork.get() ? done : began).complete(null);
                        for (int spin = 0; spin < spins; spin++) {
                            Thread.onSpinWait();
                        }
                        return Loop.UNTIL_WOKEN;
                    };
            try (Loop loop = start("raced", turn)) {
                began.join();
                hasWork.set(true);
                loop.wake();
                done.orTimeout(1, TimeUnit.MINUTES).join();
            }
        }
    }

    @Test
    void aCloseWaitsForTheTurnAndNoneFollows() {
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        AtomicInteger turns = new AtomicInteger();
        Loop loop =
                start(
                        "slow",
                        () -> {
                            turns.incrementAndGet();
                            mayEnd.join();
                            return REST_NANOS;
                        });
        await().until(() -> turns.get() == 1);

        Thread closer = new Thread(loop::close);
        closer.start();
        await().until(() -> closer.getState() == Thread.State.WAITING);
        loop.wake();
        mayEnd.complete(null);

        await().until(() -> !closer.isAlive());
        assertEquals(1, turns.get());
    }

    @Test
    void aLoopGetsItsThreadOnceOneCanBeStarted() {
        threadsToRefuse.set(3);

        start("waiting", () -> Loop.UNTIL_WOKEN);

        await().until(() -> used.size() == 1);
    }

    @Test
    void anInterruptStaysWithItsTurn() {
        List<Boolean> interrupts = new CopyOnWriteArrayList<>();
        start(
                "interrupting",
                () -> {
                    interrupts.add(Thread.currentThread().isInterrupted());
                    Thread.currentThread().interrupt();
                    return REST_NANOS;
                });

        await().until(() -> interrupts.size() >= 3);

        assertFalse(interrupts.contains(true));
    }
}
