package io.apogeemq.broker.archive.read;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.FailingTasks;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.read.ArchiveNotReady;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Runs calls to the archive on threads of their own, and turns their failures into errors for clients.
 * Tenants take turns, so one with many calls delays another by a single call.
 *
 * <p>Threads: any.
 */
final class Fetches {
    static final String TASK = "archive-read";

    static final int QUEUED_PER_TENANT = 1024;

    /** Tools give up after three seconds. */
    static final Duration PATIENCE = Duration.ofMillis(2500);

    /** After a wait in vain, the next ones are short. Otherwise a silent archive would occupy all admin threads. */
    private static final Duration SHORT_PATIENCE = Duration.ofMillis(20);

    private static final Duration IMPATIENT_FOR = Duration.ofSeconds(5);

    /** A call to the archive. */
    interface Call<T> {
        T run() throws IOException;
    }

    private final Workers threads;
    private final FailingTasks failures;
    private final Clock clock;

    /** By tenant; the first one has the next turn. Guarded by this. */
    private final Map<String, Queue<Runnable>> waiting = new LinkedHashMap<>();

    private volatile long patientFromNanos;
    private volatile long optionalFromNanos;
    private volatile boolean isClosed;

    Fetches(Workers threads, FailingTasks failures, Clock clock) {
        this.threads = threads;
        this.failures = failures;
        this.clock = clock;
        this.patientFromNanos = clock.nanoTime();
        this.optionalFromNanos = patientFromNanos;
    }

    <T> CompletableFuture<T> start(String tenant, Call<T> call) {
        var result = new CompletableFuture<T>();
        if (!enqueue(tenant, () -> run(call, result))) {
            result.completeExceptionally(
                    busy("too many reads wait for the archive, try again later"));
        }
        return result;
    }

    private synchronized boolean enqueue(String tenant, Runnable task) {
        Queue<Runnable> own = waiting.get(tenant);
        return (own == null || own.size() < QUEUED_PER_TENANT)
                && threads.tryExecute(() -> takeTurn().run())
                && waiting.computeIfAbsent(tenant, it -> new ArrayDeque<>()).add(task);
    }

    private synchronized Runnable takeTurn() {
        String tenant = waiting.keySet().iterator().next();
        Queue<Runnable> own = waiting.remove(tenant);
        if (own.size() > 1) {
            waiting.put(tenant, own);
        }
        return own.remove();
    }

    private <T> void run(Call<T> call, CompletableFuture<T> result) {
        try {
            if (isClosed) {
                throw busy("the broker stops or changes its role, try again later");
            }
            result.complete(call.run());
        } catch (IOException e) {
            result.completeExceptionally(failed(e));
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        } finally {
            if (!result.isDone()) { // an Error: those who wait must not wait for ever
                result.completeExceptionally(
                        busy("a read of the archive ended with an internal error"));
            }
        }
    }

    /** Reports a failure to the operator, and returns the error for the client. */
    MqException failed(IOException cause) {
        failures.failed(TASK, cause);
        return busy("the archive can't be read, try again later: " + cause);
    }

    /** Waits for a result; the call goes on if that takes too long, and fills the caches. */
    <T> T await(CompletableFuture<T> result, Duration longest) {
        boolean isPatient = clock.nanoTime() - patientFromNanos >= 0;
        clock.awaitEnd(result, isPatient ? longest : SHORT_PATIENCE);
        if (result.isDone()) {
            return ArchiveNotReady.resultOf(result);
        }
        if (isPatient && longest.equals(PATIENCE)) {
            patientFromNanos = clock.nanoTime() + IMPATIENT_FOR.toNanos();
        }
        throw new ArchiveNotReady(result);
    }

    <T> T await(CompletableFuture<T> result) {
        return await(result, PATIENCE);
    }

    /**
     * For figures that do without the archive, since they are most needed when something is down. A request asks for one of
     * each queue. So after a wait in vain, it makes no call for a while.
     */
    <T> T callOr(T absent, String tenant, Call<T> call) {
        long began = clock.nanoTime();
        try {
            return began - optionalFromNanos < 0 ? absent : await(start(tenant, call));
        } catch (MqException e) {
            long now = clock.nanoTime();
            if (now - began >= SHORT_PATIENCE.toNanos()) {
                optionalFromNanos = now + IMPATIENT_FOR.toNanos();
            }
            return absent;
        }
    }

    private static MqException busy(String why) {
        return new MqException(ErrorCategory.BUSY, why);
    }

    void close() {
        isClosed = true;
        threads.close();
    }
}
