package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads on which the loops of a process run. A loop has one while it works, and none during a long
 * sleep. A turn may block as long as it likes, because each loop that is due gets a thread.
 *
 * <p>No timer hands the turns over, which would take two wake-ups. Instead the idle threads wait for
 * the next deadlines, one each, and take those turns themselves. So while one works, another is already waiting.
 *
 * <p>Threads: safe for any thread; guarded by its monitor. The threads end with the last loop.
 *
 * <p>Errors: if the process can start no thread, that is logged, and tried again until it can.
 */
public final class SharedThreads implements Loops {
    private static final Logger log = LoggerFactory.getLogger(SharedThreads.class);
    private static final String IDLE_NAME = "loops";

    /** So many idle threads wait for deadlines. The others end unless they are needed in time. */
    private static final int WATCHERS = 2;

    private static final long NEVER = Long.MAX_VALUE;
    private static final Executor LATER =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final long startNanos = System.nanoTime(); // all times count from here
    private final long idleLifeNanos;
    private final ThreadFactory factory;
    private final Map<LoopThread, Long> dueNanos = new HashMap<>(); // of the resting loops
    private final Deque<Carrier> idle = new ArrayDeque<>(); // the latest first
    private int loops;
    private boolean lacksThread; // the last one could not be started
    private boolean isRetryPlanned;

    public SharedThreads() {
        this(Duration.ofMinutes(1), Thread::new);
    }

    SharedThreads(Duration idleLife, ThreadFactory factory) {
        this.factory = factory;
        this.idleLifeNanos = idleLife.toNanos();
    }

    @Override
    public Loop loop(String name, Loop.Turn turn, Consumer<Throwable> onFailure) {
        return new LoopThread(name, turn, onFailure, this);
    }

    synchronized void begin(LoopThread loop) {
        if (loops++ == 0) {
            planRetry(); // starts the JDK's timer thread while that is possible
        }
        dueNanos.put(loop, 0L);
        provide();
    }

    /** Called by the loop's thread, which looks for its next deadline afterwards. */
    synchronized void rest(LoopThread loop, long nanos) {
        long now = now();
        dueNanos.put(loop, loop.isCalled() ? 0 : now + Math.min(nanos, NEVER - now));
    }

    /** Ends a loop's rest. One that is about to rest notices by itself that it is called. */
    synchronized void resume(LoopThread loop) {
        if (dueNanos.replace(loop, 0L) != null) {
            provide();
        }
    }

    synchronized void end() {
        if (--loops == 0) {
            idle.forEach(Carrier::rouse);
        }
    }

    private long now() {
        return System.nanoTime() - startNanos;
    }

    /** Sees to it that a thread is on its way to each loop that is due, or else waits for the first deadline. */
    private void provide() {
        long by = Math.max(now(), firstDueAfter(-1));
        int lacking = by > now() ? 1 : dueBy(by);
        Carrier spare = null;
        for (Carrier carrier : idle) {
            if (carrier.untilNanos <= by) {
                lacking--;
            } else if (spare == null || carrier.untilNanos > spare.untilNanos) {
                spare = carrier;
            }
        }
        if (lacking <= 0) {
            return;
        }
        if (spare == null) {
            startThread();
        } else {
            spare.rouse();
        }
    }

    private int dueBy(long nanos) {
        int count = 0;
        for (long due : dueNanos.values()) {
            count += due <= nanos ? 1 : 0;
        }
        return count;
    }

    private long firstDueAfter(long nanos) {
        long first = NEVER;
        for (long due : dueNanos.values()) {
            first = due > nanos ? Math.min(first, due) : first;
        }
        return first;
    }

    private void startThread() {
        try {
            Carrier carrier = new Carrier();
            carrier.thread.start();
            idle.push(carrier);
            lacksThread = false;
        } catch (OutOfMemoryError e) {
            if (!lacksThread) {
                log.error("no thread can be started, so background work waits; raise the limit", e);
            }
            lacksThread = true;
            planRetry();
        }
    }

    private void planRetry() {
        if (!isRetryPlanned) {
            LATER.execute(this::retry);
            isRetryPlanned = true;
        }
    }

    private synchronized void retry() {
        isRetryPlanned = false;
        if (!dueNanos.isEmpty()) {
            provide();
        }
    }

    /** One of the threads. */
    private final class Carrier {
        private final Thread thread = factory.newThread(this::run);
        private long untilNanos; // when it looks next, while it is idle; NEVER: it is spare

        Carrier() {
            thread.setName(IDLE_NAME);
            thread.setDaemon(true);
        }

        void rouse() {
            untilNanos = 0;
            LockSupport.unpark(thread);
        }

        private void run() {
            while (carryNext()) {
                thread.setName(IDLE_NAME);
            }
        }

        /** In a frame of its own, or a waiting thread would keep its last loop and all that this refers to. */
        private boolean carryNext() {
            LoopThread loop = awaitLoop();
            if (loop == null) {
                return false;
            }
            thread.setName(loop.name()); // logs and thread dumps tell the loops apart by it
            loop.borrow();
            return true;
        }

        /** Returns null when this thread is not needed any more. */
        private LoopThread awaitLoop() {
            long endNanos = now() + idleLifeNanos;
            while (true) {
                Thread.interrupted(); // it was meant for a turn, and would end each sleep
                long wakeNanos;
                synchronized (SharedThreads.this) {
                    idle.remove(this);
                    LoopThread due = takeDue();
                    if (due != null) {
                        provide();
                        return due;
                    }
                    untilNanos = unwatchedDeadline();
                    boolean isSpare = untilNanos == NEVER && !idle.isEmpty();
                    if (loops == 0 || (isSpare && now() >= endNanos)) {
                        return null;
                    }
                    wakeNanos = isSpare ? endNanos : untilNanos;
                    idle.push(this);
                }
                LockSupport.parkNanos(this, wakeNanos - now());
            }
        }
    }

    /** Returns null if no loop is due. */
    private LoopThread takeDue() {
        long first = firstDueAfter(-1);
        if (first <= now()) {
            for (Map.Entry<LoopThread, Long> entry : dueNanos.entrySet()) {
                if (entry.getValue() == first) {
                    LoopThread loop = entry.getKey();
                    dueNanos.remove(loop);
                    return loop;
                }
            }
        }
        return null;
    }

    /** The first of the next deadlines for which no thread waits. */
    private long unwatchedDeadline() {
        long due = -1;
        for (int i = 0; i < WATCHERS; i++) {
            due = firstDueAfter(due);
            if (!isWatched(due)) {
                return due;
            }
        }
        return NEVER;
    }

    private boolean isWatched(long due) {
        for (Carrier carrier : idle) {
            if (carrier.untilNanos == due) {
                return true;
            }
        }
        return false;
    }
}
