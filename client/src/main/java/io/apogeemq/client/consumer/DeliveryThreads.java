package io.apogeemq.client.consumer;

import io.apogeemq.common.concurrent.Daemons;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that listeners run on: {@code consume-<group>-<n>}, started on demand, stopped after
 * an idle minute. The flow limits bound the queue of tasks.
 *
 * <p>Threads: safe for any thread.
 */
final class DeliveryThreads implements Executor {
    private static final Logger log = LoggerFactory.getLogger(DeliveryThreads.class);
    private static final Duration IDLE_LIFE = Duration.ofMinutes(1);
    private static final Duration INTERRUPT_WAIT = Duration.ofSeconds(1);

    private final String group;
    private final ThreadPoolExecutor pool;
    private volatile boolean closing;

    DeliveryThreads(String group, int threads) {
        this.group = group;
        AtomicInteger next = new AtomicInteger();
        this.pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        IDLE_LIFE.toMillis(),
                        TimeUnit.MILLISECONDS,
                        new LinkedBlockingQueue<>(),
                        task ->
                                Daemons.thread(
                                        "consume-" + group + "-" + next.getAndIncrement(), task));
        pool.allowCoreThreadTimeOut(true);
    }

    /** Runs the task, or drops it while closing. */
    @Override
    public void execute(Runnable task) {
        try {
            pool.execute(() -> run(task));
        } catch (RejectedExecutionException e) {
            log.debug("not run, the consumer is closing group={}", group);
        }
    }

    /** Stops new tasks and waits for running ones; interrupts them after the timeout. */
    void close(Duration timeout) {
        closing = true;
        pool.shutdown();
        try {
            if (pool.awaitTermination(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return;
            }
            log.warn(
                    "listeners still running, interrupting them; their messages will be redelivered"
                            + " group={} running={} waitedMillis={}",
                    group,
                    pool.getActiveCount(),
                    timeout.toMillis());
            pool.shutdownNow();
            if (!pool.awaitTermination(INTERRUPT_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
                log.warn(
                        "listeners ignore the interrupt, their threads keep running group={}",
                        group);
            }
        } catch (InterruptedException e) {
            pool.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private void run(Runnable task) {
        if (closing) {
            return;
        }
        try {
            task.run();
        } catch (Throwable t) { // the boundary of the delivery threads
            log.error("delivery ended with an exception group={}", group, t);
        }
    }
}
