package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A named thread that runs one loop: it sleeps when there is no work, and is stopped and joined by
 * {@link #close}. A loop of {@link SharedThreads} gives its thread back for a long sleep.
 *
 * <p>Threads: {@link #wake} and {@link #close} may be called from any thread. Only the first call of
 * {@link #wake} in a turn costs more than a volatile read.
 *
 * <p>Errors: a turn that throws ends the loop; the cause is passed to the handler given at
 * construction.
 */
public final class LoopThread implements Loop {
    /** Heartbeats come more often, so they keep their threads. */
    private static final long LEAST_REST_NANOS = Duration.ofMillis(400).toNanos();

    /** A loop that was woken keeps its thread so long, since more work usually follows. */
    private static final long LINGER_NANOS = Duration.ofSeconds(2).toNanos();

    private final String name;
    private final Turn turn;
    private final Consumer<Throwable> onFailure;
    private final SharedThreads shared; // null: the thread is its own
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private volatile Thread thread; // null while it has none of the shared ones
    private volatile boolean isStarted;
    private volatile boolean isWoken; // since the present or last turn began
    private volatile boolean asleep;
    private volatile boolean stopping;
    private volatile long askedNanos; // by wakeWithin, since the last sleep; 0: not asked
    private volatile long longestNanos = UNTIL_WOKEN; // of the next or current sleep
    private long lingerEndNanos = System.nanoTime(); // confined to its present thread

    public LoopThread(String name, Turn turn, Consumer<Throwable> onFailure) {
        this(name, turn, onFailure, null);
        this.thread = new Thread(this::loop, name);
        this.thread.setDaemon(true);
    }

    LoopThread(String name, Turn turn, Consumer<Throwable> onFailure, SharedThreads shared) {
        this.name = name;
        this.turn = turn;
        this.onFailure = onFailure;
        this.shared = shared;
    }

    /** Sets whether this is a daemon thread; it is by default. Call before {@link #start}. */
    public LoopThread daemon(boolean isDaemon) {
        thread.setDaemon(isDaemon);
        return this;
    }

    @Override
    public LoopThread start() {
        if (shared == null) {
            thread.start();
        } else {
            isStarted = true;
            shared.begin(this);
        }
        return this;
    }

    @Override
    public void wake() {
        if (!isWoken) {
            isWoken = true;
            if (asleep) {
                rouse();
            }
        }
    }

    private void rouse() {
        Thread sleeper = thread;
        if (sleeper == null) {
            shared.resume(this);
        } else {
            LockSupport.unpark(sleeper);
        }
    }

    @Override
    public void wakeWithin(long nanos) {
        askedNanos = nanos;
        if (nanos < longestNanos) {
            wake();
        }
    }

    @Override
    public void doze(long nanos) {
        isWoken = true; // so that another turn follows
        LockSupport.parkNanos(this, nanos);
    }

    @Override
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void close() {
        stopping = true;
        rouse();
        if (isCurrent()) {
            return;
        }
        if (shared == null) {
            join();
        } else if (isStarted) {
            ended.join();
        }
    }

    private void join() {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    String name() {
        return name;
    }

    /** Whether it needs a thread at once, whatever its last turn has said. */
    boolean isCalled() {
        return isWoken || stopping;
    }

    /** Runs on the calling one of the shared threads, until it rests or ends. */
    void borrow() {
        thread = Thread.currentThread();
        long restNanos = 0;
        try {
            restNanos = loop();
        } finally {
            thread = null;
            if (restNanos > 0) {
                shared.rest(this, restNanos);
            } else {
                shared.end();
                ended.complete(null);
            }
        }
    }

    /** Returns for how long it needs no thread, or 0 at its end. */
    private long loop() {
        try {
            while (!stopping) {
                long waitNanos = takeTurns();
                // Work published before the last turn began was found by it. Later work has set
                // isWoken, or sees this flag. No wake-up is lost.
                asleep = true;
                if (shared != null && waitNanos >= LEAST_REST_NANOS) {
                    long lingerNanos = lingerEndNanos - System.nanoTime();
                    if (lingerNanos <= 0) {
                        return waitNanos;
                    }
                    waitNanos = Math.min(waitNanos, lingerNanos);
                }
                sleep(waitNanos);
            }
        } catch (Throwable e) {
            onFailure.accept(e);
        }
        return 0;
    }

    /** Returns for how long it may sleep after them. */
    private long takeTurns() throws Exception {
        asleep = false;
        if (isWoken && shared != null) {
            lingerEndNanos = System.nanoTime() + LINGER_NANOS;
        }
        long asked = askedNanos;
        askedNanos = 0;
        longestNanos = asked > 0 ? asked : UNTIL_WOKEN;
        long waitNanos;
        do {
            isWoken = false;
            waitNanos = turn.take();
        } while (waitNanos <= 0 && !stopping);
        return Math.min(waitNanos, longestNanos);
    }

    private void sleep(long nanos) {
        if (isCalled()) {
            return;
        }
        if (nanos == UNTIL_WOKEN) {
            LockSupport.park(this);
        } else {
            LockSupport.parkNanos(this, nanos);
        }
    }
}
