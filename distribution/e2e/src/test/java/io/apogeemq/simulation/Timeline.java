package io.apogeemq.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Simulated time: runs tasks one at a time, in the order of their times. A task that waits keeps its
 * thread, and another thread goes on with the next task. Never two of them run, so a seed always has
 * the same history.
 */
final class Timeline {
    static final long MILLISECOND = 1_000_000;
    static final long SECOND = 1000 * MILLISECOND;

    private record Event(long time, long number, Runnable task) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time
                    ? Long.compare(number, other.number)
                    : Long.compare(time, other.time);
        }
    }

    /** Ends the tasks that still wait when the simulation is over. */
    private static final class Over extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final long seed;
    private final SplittableRandom random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private final List<Carrier> carriers = new ArrayList<>();
    private final Deque<Carrier> idle = new ArrayDeque<>();
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();
    private final Semaphore ended = new Semaphore(0);
    private Carrier resumed; // goes on after the current task; null: none
    private long now;
    private long eventCount;
    private String actor = "";

    Timeline(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    long now() {
        return now;
    }

    SplittableRandom random() {
        return random;
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** A random time below a limit; short ones are more likely. */
    long upTo(long nanos) {
        return random.nextLong(1 + random.nextLong(nanos));
    }

    long seed() {
        return seed;
    }

    /** Differs between any two histories, for all practical purposes. */
    long fingerprint() {
        return now ^ eventCount << 40;
    }

    void setActor(String name) {
        actor = name;
    }

    /** The time, and who acts: for the log. */
    String position() {
        return String.format(Locale.ROOT, "%8.4f %-10s", (double) now / SECOND, actor);
    }

    void after(long nanos, Runnable task) {
        events.add(new Event(now + nanos, eventCount++, task));
    }

    /** Completes after this time, and at once if that is 0. */
    CompletableFuture<Void> delay(long nanos) {
        var over = new CompletableFuture<Void>();
        if (nanos == 0) {
            over.complete(null);
        } else {
            after(nanos, () -> over.complete(null));
        }
        return over;
    }

    /** Makes the current task wait. The argument gets what a later task runs, last, to resume it. */
    void suspend(Consumer<Runnable> withResume) {
        if (!outcome.isDone()) {
            Carrier current = (Carrier) Thread.currentThread();
            withResume.accept(() -> resumed = current);
            goOnElsewhere();
            current.turn.acquireUninterruptibly();
        }
        if (outcome.isDone()) {
            throw new Over();
        }
    }

    void sleep(long nanos) {
        suspend(resume -> after(nanos, resume));
    }

    /** Repeats an attempt until it does not throw. After a minute it passes on the last failure. */
    void retry(Runnable attempt) {
        long deadline = now + 60 * SECOND;
        while (true) {
            try {
                attempt.run();
                return;
            } catch (AssertionError | RuntimeException e) {
                if (now >= deadline) {
                    throw e;
                }
            }
            sleep(50 * MILLISECOND);
        }
    }

    /** Ends the simulation unless something holds; nobody can catch that. */
    void check(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            outcome.completeExceptionally(new AssertionError(otherwise.get()));
        }
    }

    /**
     * Runs until this task ends.
     *
     * @throws CompletionException with the first failure of any task
     */
    void run(Runnable main) {
        after(
                0,
                () -> {
                    main.run();
                    outcome.complete(null);
                });
        goOnElsewhere();
        try {
            ended.acquire();
        } catch (InterruptedException e) { // a time limit: the current task may never end
            outcome.completeExceptionally(e);
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
        for (Carrier carrier : carriers) {
            if (!carrier.hasEnded) {
                carrier.turn.release();
                ended.acquireUninterruptibly();
            }
        }
        outcome.join();
    }

    private void goOnElsewhere() {
        if (idle.isEmpty()) {
            Carrier added = new Carrier();
            carriers.add(added);
            added.setDaemon(true);
            added.start();
        } else {
            idle.pop().turn.release();
        }
    }

    private final class Carrier extends Thread {
        private final Semaphore turn = new Semaphore(0);
        private boolean hasEnded;

        @Override
        public void run() {
            try {
                while (!outcome.isDone()) {
                    step();
                }
            } catch (Throwable e) { // the boundary of this thread
                outcome.completeExceptionally(e);
            }
            hasEnded = true;
            ended.release();
        }

        private void step() {
            Carrier next = resumed;
            if (next == null) {
                Event event = events.remove();
                now = event.time();
                actor = "";
                event.task().run();
            } else {
                resumed = null;
                idle.push(this);
                next.turn.release();
                turn.acquireUninterruptibly();
            }
        }
    }
}
