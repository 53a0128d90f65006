package io.apogeemq.simulation;

import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.common.error.MqException;
import io.apogeemq.store.StoreException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs tasks in a simulated process; those without a delay begin in their order. */
final class SimulatedExecutor extends AbstractExecutorService
        implements ScheduledExecutorService, Workers {
    private final SimulatedProcess process;
    private final Supplier<SimulatedThread> thread;
    private final Deque<Runnable> queued = new ArrayDeque<>();
    private boolean isShutdown;

    SimulatedExecutor(SimulatedProcess process, Supplier<SimulatedThread> thread) {
        this.process = process;
        this.thread = thread;
    }

    @Override
    public boolean tryExecute(Runnable task) {
        if (!isShutdown) {
            queued.add(task);
            process.after(0, thread.get(), this::runNext);
        }
        return !isShutdown;
    }

    private void runNext() {
        try {
            Optional.ofNullable(queued.poll()).ifPresent(Runnable::run);
        } catch (MqException | StoreException | UncheckedIOException e) {
            // The disk has failed: a pool only logs that.
        }
    }

    @Override
    public void execute(Runnable task) {
        if (!tryExecute(task)) {
            throw new RejectedExecutionException("closed");
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> task, long delay, TimeUnit unit) {
        return new Timed<>(task, 0).plan(unit.toNanos(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
            Runnable task, long first, long period, TimeUnit unit) {
        return scheduleWithFixedDelay(task, first, period, unit);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
            Runnable task, long first, long delay, TimeUnit unit) {
        return new Timed<>(Executors.callable(task), unit.toNanos(delay)).plan(unit.toNanos(first));
    }

    private final class Timed<V> extends FutureTask<V> implements ScheduledFuture<V> {
        private final long periodNanos; // 0: once
        private long dueNanos;

        Timed(Callable<V> task, long periodNanos) {
            super(task);
            this.periodNanos = periodNanos;
        }

        Timed<V> plan(long nanos) {
            dueNanos = process.nanoTime() + nanos;
            process.after(nanos, thread.get(), this);
            return this;
        }

        @Override
        public void run() {
            if (isShutdown) {
                cancel(false);
            } else if (periodNanos == 0) {
                super.run();
            } else if (runAndReset()) {
                plan(periodNanos);
            }
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return unit.convert(dueNanos - process.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(
                    getDelay(TimeUnit.NANOSECONDS), other.getDelay(TimeUnit.NANOSECONDS));
        }
    }

    @Override
    public void shutdown() {
        isShutdown = true;
        while (!queued.isEmpty()) {
            runNext();
        }
    }

    @Override
    public List<Runnable> shutdownNow() {
        List<Runnable> dropped = List.copyOf(queued);
        queued.clear();
        shutdown();
        return dropped;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }

    @Override
    public void close() {
        shutdown();
    }
}
