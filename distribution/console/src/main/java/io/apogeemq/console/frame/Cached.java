package io.apogeemq.console.frame;

import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.http.HttpError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * A value that is read from the cluster once for all visitors, and only when one asks.
 *
 * <p>When it is too old, a visitor waits a moment for the next one, and otherwise gets the last. So
 * pages are current in a small cluster, and still quick in a large or ailing one. Nobody waits for a
 * large value that took longer than that moment last time. Such a value is also kept longer, and its
 * readings never overlap. A failure is kept like a value.
 *
 * <p>Threads: safe for any thread.
 */
public final class Cached<T> {
    private static final Duration MOMENT = Duration.ofMillis(60);
    private static final Duration MAX_STALENESS = Duration.ofSeconds(60);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /** A slow value is kept for so many times as long as its reading took, up to a limit. */
    private static final int REST_FACTOR = 20;

    private static final Duration MAX_REST = Duration.ofSeconds(60);

    private final Duration maxAge;
    private final Supplier<T> read;
    private final Predicate<T> isLarge;
    private final Workers workers;

    private CompletableFuture<T> last; // guarded by this; complete, or null
    private long lastNanos; // guarded by this
    private CompletableFuture<T> next; // guarded by this; being read, or null
    private long nextNanos; // guarded by this; when that began
    private boolean isSlow; // guarded by this
    private Duration rest = Duration.ZERO; // guarded by this; adds to maxAge
    private int running; // guarded by this
    private boolean isNextWaiting; // guarded by this; for a reading that is outdated

    Cached(Duration maxAge, Supplier<T> read, Predicate<T> isLarge, Workers workers) {
        this.isLarge = isLarge;
        this.maxAge = maxAge;
        this.read = read;
        this.workers = workers;
    }

    /** The value; throws what reading it threw. */
    public T get() {
        return soon().orElseGet(this::current);
    }

    /** The value; if it lacks what is looked for, which may be new, one that is read from now on. */
    public T having(Predicate<T> hasIt) {
        T value = get();
        if (hasIt.test(value)) {
            return value;
        }
        amend(same -> same);
        return current();
    }

    /** The value if there is one in a moment, for pages that can do without it at first. */
    public Optional<T> soon() {
        CompletableFuture<T> usable;
        CompletableFuture<T> coming;
        long restOfMomentNanos;
        synchronized (this) {
            coming = reading();
            usable = isYoungerThan(maxAge.plus(rest).plus(MAX_STALENESS)) ? last : coming;
            restOfMomentNanos = isSlow ? 0 : nextNanos + MOMENT.toNanos() - System.nanoTime();
        }
        return await(coming, restOfMomentNanos).or(() -> await(usable, 0));
    }

    /** The value, however long it takes to read one that is not too old. */
    public T current() {
        synchronized (this) {
            rest = Duration.ZERO;
        }
        return recent();
    }

    /** The same for those who keep asking: a slow value may be older. */
    public T recent() {
        return await(reading(), MAX_WAIT.toNanos())
                .orElseThrow(
                        () -> new HttpError(504, "the cluster takes long to answer; try again"));
    }

    /** Starts reading if the value is too old, so that several can be read at once. */
    public void prepare() {
        synchronized (this) {
            if (!isYoungerThan(maxAge.plus(rest))) {
                startReading();
            }
        }
    }

    /** Starts reading if the value is older than this, even if it is slow to read. */
    public synchronized void renew(Duration age) {
        if (!isYoungerThan(age)) {
            startReading();
        }
    }

    public synchronized boolean isBeingRead() {
        return next != null;
    }

    /** Shows a change at once, without the wait for a reading. One from before the change is dropped. */
    public void amend(UnaryOperator<T> change) {
        synchronized (this) {
            last =
                    last == null || last.isCompletedExceptionally()
                            ? null
                            : CompletableFuture.completedFuture(change.apply(last.join()));
            lastNanos = Math.min(lastNanos, System.nanoTime() - maxAge.toNanos());
            outdate();
        }
    }

    /** Makes the next visitor wait for a value that is read from now on. */
    public void forget() {
        synchronized (this) {
            last = null;
            outdate();
        }
    }

    private void outdate() {
        rest = Duration.ZERO;
        if (!isNextWaiting) {
            next = null;
        }
    }

    private synchronized CompletableFuture<T> reading() {
        prepare();
        return next == null ? last : next;
    }

    private boolean isYoungerThan(Duration age) {
        return last != null && System.nanoTime() - lastNanos < age.toNanos();
    }

    private static <T> Optional<T> await(CompletableFuture<T> value, long nanos) {
        if (nanos <= 0 && !value.isDone()) {
            return Optional.empty();
        }
        try {
            return Optional.of(value.get(nanos, TimeUnit.NANOSECONDS));
        } catch (TimeoutException slow) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    private void startReading() {
        if (next == null) {
            var reading = new CompletableFuture<T>();
            isNextWaiting = isSlow && running > 0;
            if (!isNextWaiting) {
                if (!workers.tryExecute(() -> readFrom(reading))) {
                    throw stopping();
                }
                running++;
            }
            next = reading;
            nextNanos = System.nanoTime();
        }
    }

    private void readFrom(CompletableFuture<T> first) {
        CompletableFuture<T> reading = first;
        while (true) {
            readInto(reading);
            synchronized (this) {
                if (!isNextWaiting) {
                    running--;
                    return;
                }
                isNextWaiting = false;
                nextNanos = System.nanoTime();
                reading = next;
            }
        }
    }

    private void readInto(CompletableFuture<T> reading) {
        try {
            reading.complete(read.get());
        } catch (Throwable t) { // passed to the visitors
            reading.completeExceptionally(t);
        }
        synchronized (this) {
            if (reading.equals(next)) {
                last = reading;
                lastNanos = System.nanoTime();
                isSlow =
                        lastNanos - nextNanos > MOMENT.toNanos()
                                && !reading.isCompletedExceptionally()
                                && isLarge.test(reading.join());
                long restNanos = isSlow ? REST_FACTOR * (lastNanos - nextNanos) : 0;
                rest = Duration.ofNanos(Math.min(restNanos, MAX_REST.toNanos()));
                next = null;
            }
        }
    }

    private static HttpError stopping() {
        return new HttpError(503, "the console is busy or stopping; try again");
    }
}
