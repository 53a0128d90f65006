package io.apogeemq.console.frame;

import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.http.HttpError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A value that is read from the cluster once for all visitors, and only when one asks.
 *
 * <p>When it is too old, a visitor waits a moment for the next one, and otherwise gets the last. So
 * pages are current in a small cluster, and still quick in a large or ailing one. A failure is kept
 * like a value.
 *
 * <p>Threads: safe for any thread.
 */
public final class Cached<T> {
    private static final Duration MOMENT = Duration.ofMillis(60);
    private static final Duration MAX_STALENESS = Duration.ofSeconds(60);
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    private final Duration maxAge;
    private final Supplier<T> read;
    private final Workers workers;

    private CompletableFuture<T> last; // guarded by this; complete, or null
    private long lastNanos; // guarded by this
    private CompletableFuture<T> next; // guarded by this; being read, or null
    private long nextNanos; // guarded by this; when that began

    Cached(Duration maxAge, Supplier<T> read, Workers workers) {
        this.maxAge = maxAge;
        this.read = read;
        this.workers = workers;
    }

    /** The value; throws what reading it threw. */
    public T get() {
        return get(MAX_WAIT)
                .orElseThrow(
                        () -> new HttpError(504, "the cluster takes long to answer; try again"));
    }

    /** The value if there is one in a moment, for pages that can do without it at first. */
    public Optional<T> soon() {
        return get(Duration.ZERO);
    }

    /** Starts reading if the value is too old, so that several can be read at once. */
    public void prepare() {
        synchronized (this) {
            if (last == null || System.nanoTime() - lastNanos >= maxAge.toNanos()) {
                startReading();
            }
        }
    }

    private Optional<T> get(Duration patience) {
        CompletableFuture<T> usable;
        CompletableFuture<T> coming;
        long restOfMomentNanos;
        synchronized (this) {
            prepare();
            long ageNanos = System.nanoTime() - lastNanos;
            usable = ageNanos < maxAge.plus(MAX_STALENESS).toNanos() ? last : null;
            coming = next == null ? last : next;
            restOfMomentNanos = nextNanos + MOMENT.toNanos() - System.nanoTime();
        }
        try {
            try {
                long waitNanos =
                        Math.max(restOfMomentNanos, usable == null ? patience.toNanos() : 0);
                return Optional.of(coming.get(waitNanos, TimeUnit.NANOSECONDS));
            } catch (TimeoutException slow) {
                return usable == null ? Optional.empty() : Optional.of(usable.get());
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure
                    ? failure
                    : new IllegalStateException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw stopping();
        }
    }

    /** Makes the next visitor wait for a value that is read from now on. */
    public void forget() {
        synchronized (this) {
            last = null;
            next = null;
        }
    }

    private void startReading() {
        if (next == null) {
            var reading = new CompletableFuture<T>();
            if (!workers.tryExecute(() -> readInto(reading))) {
                throw stopping();
            }
            next = reading;
            nextNanos = System.nanoTime();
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
                next = null;
            }
        }
    }

    private static HttpError stopping() {
        return new HttpError(503, "the console is busy or stopping; try again");
    }
}
