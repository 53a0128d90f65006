package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small pool of named threads with a bounded queue; rejects tasks when the queue is full.
 *
 * <p>A task goes to the thread that became idle last, so the others end after a minute. {@link #close} rejects new
 * tasks, runs the queued ones, and interrupts what is still running after five seconds.
 *
 * <p>Threads: safe for any thread. Errors: a rejected task makes {@link #tryExecute} return false
 * and {@link #execute} throw {@link RejectedExecutionException}; a task that throws is logged.
 */
public final class BoundedExecutor implements Workers {
    private static final Logger log = LoggerFactory.getLogger(BoundedExecutor.class);
    private static final Duration IDLE_THREAD_LIFE = Duration.ofMinutes(1);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    private final String name;
    private final ThreadPoolExecutor pool;
    private final Consumer<Throwable> onFailure;
    private final int maxRunning;
    private final int queueCapacity;
    private final Queue<Runnable> queue = new ArrayDeque<>(); // guarded by this
    private int running; // guarded by this

    /** Threads are named {@code name-0}, {@code name-1} and so on. */
    public BoundedExecutor(String name, int threads, int queueCapacity) {
        this(name, threads, queueCapacity, logged -> {});
    }

    /** The same with a listener for what tasks throw. */
    public BoundedExecutor(
            String name, int threads, int queueCapacity, Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
        this.name = name;
        this.maxRunning = threads;
        this.queueCapacity = queueCapacity;
        AtomicInteger nextNumber = new AtomicInteger();
        this.pool =
                new ThreadPoolExecutor(
                        0,
                        Integer.MAX_VALUE,
                        IDLE_THREAD_LIFE.toMillis(),
                        TimeUnit.MILLISECONDS,
                        new SynchronousQueue<>(),
                        task -> Daemons.thread(name + "-" + nextNumber.getAndIncrement(), task));
    }

    @Override
    public synchronized boolean tryExecute(Runnable task) {
        if (running >= maxRunning) {
            return !pool.isShutdown() && queue.size() < queueCapacity && queue.add(task);
        }
        try {
            pool.execute(() -> runFrom(task));
            running++;
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    @Override
    public void execute(Runnable task) {
        if (!tryExecute(task)) {
            throw new RejectedExecutionException(
                    "executor '" + name + "' is full or closed queued=" + queued());
        }
    }

    /** Number of queued tasks, for metrics. */
    @Override
    public synchronized int queued() {
        return queue.size();
    }

    /** Approximate number of running tasks, for metrics. */
    public synchronized int active() {
        return running;
    }

    @Override
    public boolean isClosed() {
        return pool.isShutdown();
    }

    @Override
    public void close() {
        pool.shutdown();
        try {
            if (!pool.awaitTermination(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("tasks interrupted, they did not finish in time executor={}", name);
                abort();
            }
        } catch (InterruptedException e) {
            abort();
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void abort() {
        queue.clear();
        pool.shutdownNow();
    }

    private void runFrom(Runnable first) {
        for (Runnable next = first; next != null; next = takeNext()) {
            Runnable task = next;
            new FutureTask<>(() -> runLogged(task), null).run(); // survives a failing listener
        }
    }

    private synchronized Runnable takeNext() {
        Thread.interrupted(); // it was meant for the last task
        running -= queue.isEmpty() ? 1 : 0;
        return queue.poll();
    }

    private void runLogged(Runnable task) {
        try {
            task.run();
        } catch (Throwable t) { // the boundary of the pool's threads
            log.error("task failed executor={}", name, t);
            onFailure.accept(t);
        }
    }
}
