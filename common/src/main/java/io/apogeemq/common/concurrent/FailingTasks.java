package io.apogeemq.common.concurrent;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;

/**
 * The background tasks that fail, for the status of a server. No request waits for such a task, so
 * its errors reach nobody else.
 *
 * <p>A task is listed from its first failure until it has succeeded and has not failed for ten
 * seconds. So one that fails every other time stays in the list.
 *
 * <p>Threads: safe for any thread.
 */
public final class FailingTasks {
    private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();
    private static final int MAX_CAUSES = 3;

    private final Clock clock;
    private final Map<String, Failures> failures = new ConcurrentHashMap<>();
    private final Map<String, Supplier<String>> watched = new ConcurrentHashMap<>();
    private final Set<String> ended = new ConcurrentSkipListSet<>();

    private record Failures(
            String problem,
            long count,
            long sinceMillis,
            long firstNanos,
            long lastNanos,
            boolean hasSucceeded) {
        Failures withSuccess() {
            return new Failures(problem, count, sinceMillis, firstNanos, lastNanos, true);
        }

        Failures followedBy(Failures next) {
            return isOver(next.lastNanos)
                    ? next
                    : new Failures(
                            next.problem,
                            count + 1,
                            sinceMillis,
                            firstNanos,
                            next.lastNanos,
                            false);
        }

        boolean isOver(long nowNanos) {
            return hasSucceeded && nowNanos - lastNanos >= QUIET_NANOS;
        }

        boolean hasLasted(Duration time, long nowNanos) {
            return (hasSucceeded ? lastNanos : nowNanos) - firstNanos >= time.toNanos();
        }

        String text() {
            return problem
                    + " (failures="
                    + count
                    + " since="
                    + Instant.ofEpochMilli(sinceMillis)
                    + ")";
        }
    }

    public FailingTasks(Clock clock) {
        this.clock = clock;
    }

    /** Notes a failed attempt. Names are kept for ever, so they must not come from a peer. */
    public void failed(String task, String problem) {
        failures.merge(
                task,
                new Failures(problem, 1, clock.millis(), clock.nanoTime(), clock.nanoTime(), false),
                Failures::followedBy);
    }

    public void failed(String task, Throwable cause) {
        failed(task, describe(cause));
    }

    /** Notes the failure of work that is not tried again. It stays listed while more follow. */
    public void failedOnce(String task, Throwable cause) {
        failed(task, cause);
        succeeded(task);
    }

    /** Notes a successful attempt, or that the task is not needed any more. Cheap. */
    public void succeeded(String task) {
        Failures known = failures.get(task);
        if (known != null && !known.hasSucceeded) {
            failures.replace(task, known, known.withSuccess());
        }
    }

    /** Notes the outcome of a future: {@code failure} is null after a success. */
    public void completed(String task, Throwable failure) {
        if (failure == null) {
            succeeded(task);
        } else {
            failed(task, failure);
        }
    }

    /** Lists a task that keeps its own state whenever {@code problem} is not empty. */
    public void watch(String task, Supplier<String> problem) {
        watched.put(task, problem);
    }

    /** Forgets the watched tasks and all failures, except for threads that have ended. */
    public void reset() {
        watched.clear();
        failures.keySet().retainAll(ended);
    }

    /** Creates loops that are listed if an error ends them. */
    public Loops watching(Loops loops) {
        return (name, turn, onFailure) ->
                loops.loop(
                        name,
                        turn,
                        cause -> {
                            onFailure.accept(cause);
                            ended(name, cause);
                        });
    }

    /** Notes that an error has ended a thread. */
    public void ended(String thread, Throwable cause) {
        failed(thread, "the thread has ended, restart the server: " + describe(cause));
        ended.add(thread);
    }

    /** The threads that an error has ended. */
    public List<String> endedThreads() {
        return List.copyOf(ended);
    }

    /** The problem of each failing task, by its name. */
    public SortedMap<String, String> problems() {
        return problemsLasting(Duration.ZERO);
    }

    /** The same without attempts that have been failing for a shorter time. */
    public SortedMap<String, String> problemsLasting(Duration time) {
        SortedMap<String, String> all = new TreeMap<>();
        watched.forEach((task, problem) -> all.put(task, problem.get()));
        all.values().removeIf(String::isEmpty);
        long now = clock.nanoTime();
        failures.forEach(
                (task, known) -> {
                    if (ended.contains(task)
                            || (!known.isOver(now) && known.hasLasted(time, now))) {
                        all.put(task, known.text());
                    }
                });
        return all;
    }

    private static String describe(Throwable failure) {
        String text = failure.toString();
        Throwable cause = failure.getCause();
        for (int i = 0; i < MAX_CAUSES && cause != null; i++, cause = cause.getCause()) {
            if (!text.contains(cause.toString())) {
                text += ": " + cause;
            }
        }
        return text;
    }
}
