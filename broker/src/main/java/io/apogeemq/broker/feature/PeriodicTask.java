package io.apogeemq.broker.feature;

import io.apogeemq.common.concurrent.FailingTasks;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Work that is repeated, and listed under its name while it fails. */
record PeriodicTask(String name, Duration interval, Executor executor, Runnable work) {
    private static final Logger log = LoggerFactory.getLogger(PeriodicTask.class);

    void schedule(ScheduledExecutorService scheduler, FailingTasks failing) {
        long millis = interval.toMillis();
        scheduler.scheduleWithFixedDelay(
                () -> submit(failing), millis, millis, TimeUnit.MILLISECONDS);
    }

    private void submit(FailingTasks failing) {
        try {
            executor.execute(() -> run(failing));
        } catch (RejectedExecutionException e) {
            log.debug("skipping periodic work, the executor is busy or closed task={}", name);
        } catch (Throwable t) { // the boundary of the scheduler, which never runs again what throws
            log.error("periodic work failed task={}", name, t);
        }
    }

    private void run(FailingTasks failing) {
        try {
            work.run();
            failing.succeeded(name);
        } catch (RuntimeException | Error e) {
            failing.failed(name, e);
            throw e;
        }
    }
}
