package io.apogeemq.namesrv.route;

import io.apogeemq.common.concurrent.Daemons;
import io.apogeemq.common.concurrent.FailingTasks;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that changes the registry. Requests wait in a bounded FIFO queue; further ones are
 * rejected, so that a flood of registrations does not slow down route requests.
 *
 * <p>Threads: safe for any thread; {@link #close} completes the queued work and joins the thread.
 */
public final class RegistryThread implements Executor, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(RegistryThread.class);
    private static final String NAME = "registry";
    private static final int MAX_QUEUED = 3_000; // as in RocketMQ
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    private final AtomicInteger queued = new AtomicInteger();
    private final ScheduledExecutorService thread;
    private final Consumer<Throwable> onFailure;

    /** The thread starts with the first task. */
    public RegistryThread() {
        this(newThread());
    }

    /** The same, and listed among these while its tasks throw. */
    public RegistryThread(FailingTasks tasks) {
        this(newThread(), e -> tasks.failedOnce(NAME, e));
    }

    /** Runs on the single thread of this executor, and closes it. */
    public RegistryThread(ScheduledExecutorService thread) {
        this(thread, logged -> {});
    }

    private RegistryThread(ScheduledExecutorService thread, Consumer<Throwable> onFailure) {
        this.thread = thread;
        this.onFailure = onFailure;
    }

    private static ScheduledExecutorService newThread() {
        var thread = new ScheduledThreadPoolExecutor(1, Daemons.named(NAME));
        thread.setContinueExistingPeriodicTasksAfterShutdownPolicy(false);
        return thread;
    }

    /**
     * Runs the task after all queued ones.
     *
     * @throws RejectedExecutionException if the queue is full, or after close
     */
    @Override
    public void execute(Runnable task) {
        if (queued.incrementAndGet() > MAX_QUEUED) {
            queued.decrementAndGet();
            throw new RejectedExecutionException("the registry's queue is full");
        }
        try {
            thread.execute(
                    () -> {
                        queued.decrementAndGet();
                        runLogged(task);
                    });
        } catch (RejectedExecutionException e) {
            queued.decrementAndGet();
            throw e;
        }
    }

    /** Runs a task even if the queue is full; ignored after close. */
    void executeAlways(Runnable task) {
        later(Duration.ZERO, task);
    }

    /** The same after a while. */
    void later(Duration delay, Runnable task) {
        try {
            thread.schedule(() -> runLogged(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            log.debug("ignoring a task, the registry is closed");
        }
    }

    /** Runs the task repeatedly, with this delay between runs. */
    void every(Duration pause, Runnable task) {
        thread.scheduleWithFixedDelay(
                () -> runLogged(task), pause.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn("the registry thread did not stop in time thread={}", NAME);
                thread.shutdownNow();
            }
        } catch (InterruptedException e) {
            thread.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private void runLogged(Runnable task) {
        try {
            task.run();
        } catch (Throwable t) { // the boundary of the registry thread
            log.error("changing the registry failed", t);
            onFailure.accept(t);
        }
    }
}
