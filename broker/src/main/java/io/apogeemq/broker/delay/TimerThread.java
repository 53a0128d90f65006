package io.apogeemq.broker.delay;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.concurrent.Loop;
import io.apogeemq.common.concurrent.Loops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread {@code timer}: runs each task when its time has come, and sleeps in between. When
 * it finds that the time of day was set forward, it runs them all.
 *
 * <p>Threads: tasks are added before {@link #start} and run on the thread {@code timer}.
 *
 * <p>Errors: a task that throws is logged, listed as failing, and runs again after a second; the
 * others go on.
 */
public final class TimerThread implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(TimerThread.class);
    private static final long RETRY_MILLIS = 1000;
    private static final long CLOCK_STEP_MILLIS = 50; // less may be a pause between two readings
    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration LOG_INTERVAL = Duration.ofMinutes(1);

    private final Clock clock;
    private final long startNanos;
    private final List<Task> tasks = new ArrayList<>(); // complete before start
    private final LogThrottle failures;
    private final FailingTasks failing;
    private final Loop loop;
    private volatile BooleanSupplier isPaused = () -> false;

    /** Time of day at the start, by the clock's present setting; confined to the thread. */
    private long startMillis;

    public TimerThread(Clock clock, Loops loops, FailingTasks failing) {
        this.failing = failing;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.startMillis = clock.millis();
        this.failures = new LogThrottle(LOG_INTERVAL, clock);
        this.loop =
                failing.watching(loops)
                        .loop(
                                "timer",
                                this::turn,
                                e ->
                                        log.error(
                                                "delayed messages are no longer delivered, restart",
                                                e));
    }

    /** Adds a task, which first runs at the start. */
    public Task add(String name, TimedWork work) {
        Task task = new Task(name, work);
        tasks.add(task);
        return task;
    }

    public void start() {
        loop.start();
    }

    /** Runs no task while this holds. Call before the start. */
    void pauseWhile(BooleanSupplier condition) {
        isPaused = condition;
    }

    private long turn() {
        if (isPaused.getAsBoolean()) {
            return PAUSE.toNanos();
        }
        long next = Loop.UNTIL_WOKEN;
        boolean allAreDue = wasClockSetForward();
        for (Task task : tasks) {
            if (allAreDue || task.atNanos.get() <= sinceStart()) {
                task.run();
            }
            next = Math.min(next, task.atNanos.get());
        }
        return next == Loop.UNTIL_WOKEN ? next : Math.max(0, next - sinceStart());
    }

    private boolean wasClockSetForward() {
        long step = clock.millis() - TimeUnit.NANOSECONDS.toMillis(sinceStart()) - startMillis;
        if (Math.abs(step) >= CLOCK_STEP_MILLIS) {
            startMillis += step;
        }
        return step >= CLOCK_STEP_MILLIS;
    }

    private long sinceStart() {
        return clock.nanoTime() - startNanos;
    }

    /** Waits for the current task; no other is begun. */
    @Override
    public void close() {
        loop.close();
    }

    /** One piece of work and its next time. Threads: {@link #runWithin} comes from any. */
    public final class Task {
        private final String name;
        private final TimedWork work;
        private final AtomicLong atNanos = new AtomicLong(); // since the start

        private Task(String name, TimedWork work) {
            this.name = name.replace(' ', '-'); // it is part of a key in the broker's status
            this.work = work;
        }

        /** Runs the work after this time at the latest. Cheap unless that is a change. */
        public void runWithin(long millis) {
            long at = sinceStart() + TimeUnit.MILLISECONDS.toNanos(millis);
            if (at < atNanos.get()) {
                atNanos.accumulateAndGet(at, Math::min);
                loop.wake();
            }
        }

        private void run() {
            atNanos.set(Loop.UNTIL_WOKEN); // a call of runWithin from now on counts
            long wait;
            try {
                wait = work.run();
                failing.succeeded(name);
            } catch (Exception | VirtualMachineError e) { // the boundary: the others must go on
                wait = RETRY_MILLIS;
                failing.failed(name, e);
                failures.warn(log, "will retry task={}", name, e);
            }
            if (wait != TimedWork.UNTIL_WOKEN) {
                long at = sinceStart() + TimeUnit.MILLISECONDS.toNanos(wait);
                atNanos.accumulateAndGet(at, Math::min);
            }
        }
    }
}
