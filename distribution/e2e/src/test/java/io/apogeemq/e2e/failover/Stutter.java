package io.apogeemq.e2e.failover;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.e2e.OsProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;

/** Halts something again and again, on a thread of its own. Safe for any thread. */
public final class Stutter implements AutoCloseable {
    private static final Duration SPELL = Duration.ofMillis(1500);

    private final CountDownLatch closed = new CountDownLatch(1);
    private final CompletableFuture<Void> ended;

    Stutter(Runnable halt, Duration halted, Runnable resume, Duration running) {
        Runnable repeat =
                () -> {
                    do {
                        halt.run();
                        closesWithin(halted);
                        resume.run();
                    } while (!closesWithin(running));
                };
        ended = CompletableFuture.runAsync(repeat, task -> new Thread(task, "stutter").start());
    }

    /** Stops a process for 1.5 s of every 3 s. */
    public static Stutter of(OsProcess process) {
        return of(process, SPELL, SPELL);
    }

    public static Stutter of(OsProcess process, Duration halted, Duration running) {
        return new Stutter(
                () -> process.signal("STOP"), halted, () -> process.signal("CONT"), running);
    }

    /** Lets only one of these processes run at a time, so that all that needs two of them is slow. */
    public static Stutter inTurns(List<OsProcess> processes, Duration turn) {
        var turns = new AtomicInteger();
        Runnable next =
                () -> {
                    List<OsProcess> others = new ArrayList<>(processes);
                    others.remove(turns.getAndIncrement() % processes.size());
                    OsProcess.signal("STOP", others);
                };
        return new Stutter(next, turn, () -> OsProcess.signal("CONT", processes), Duration.ZERO);
    }

    /** Stops these processes once, and returns when they run again. One that has ended is left out. */
    public static void halt(List<OsProcess> processes, Duration time) {
        OsProcess.signal("STOP", processes);
        try {
            pause(time);
        } finally {
            OsProcess.signal("CONT", processes);
        }
    }

    /** Lets a fault last. */
    public static void pause(Duration time) {
        Clock.SYSTEM.awaitEnd(new CompletableFuture<>(), time);
    }

    private boolean closesWithin(Duration time) {
        try {
            return closed.await(time.toMillis(), MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Returns when it runs again. */
    @Override
    public void close() {
        closed.countDown();
        ended.join();
    }
}
