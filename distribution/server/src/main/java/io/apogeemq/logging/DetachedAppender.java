package io.apogeemq.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.apogeemq.common.concurrent.Daemons;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Writes lines on the thread {@code log}, so that a hung disk stops no thread that logs. Unlike Logback's
 * AsyncAppender, it says how many lines found the queue full, and its thread ends when it is idle.
 *
 * <p>Threads: safe for any thread.
 */
final class DetachedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    static final int MAX_QUEUED = 4096;
    private static final int IDLE_SECONDS = 5;

    private final LoggerContext loggers;
    private final Appender<ILoggingEvent> target;
    private final AtomicLong dropped = new AtomicLong();
    private final ThreadPoolExecutor writer;

    DetachedAppender(LoggerContext loggers, Appender<ILoggingEvent> target) {
        this.loggers = loggers;
        this.target = target;
        this.writer =
                new ThreadPoolExecutor(
                        0,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(MAX_QUEUED),
                        Daemons.named("log"),
                        (line, pool) -> dropped.incrementAndGet());
        setContext(loggers);
        start();
    }

    Appender<ILoggingEvent> target() {
        return target;
    }

    @Override
    protected void append(ILoggingEvent line) {
        line.prepareForDeferredProcessing();
        writer.execute(() -> write(line));
    }

    private void write(ILoggingEvent line) {
        target.doAppend(line);
        long lost = dropped.getAndSet(0);
        if (lost > 0) {
            String name = getClass().getName();
            String text =
                    "log lines were dropped, since they could not be written in time lines=" + lost;
            target.doAppend(
                    new LoggingEvent(name, loggers.getLogger(name), Level.WARN, text, null, null));
        }
    }

    /** Waits until the earlier lines are written, or the time is over. */
    void flush(Duration timeout) {
        try {
            writer.submit(() -> {}).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The disk hangs, so this can't be logged.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
