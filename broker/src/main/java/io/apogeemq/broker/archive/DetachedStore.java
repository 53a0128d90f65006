package io.apogeemq.broker.archive;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Daemons;
import io.apogeemq.store.archive.ArchiveLocation;
import io.apogeemq.store.archive.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Opens the archive on first use, and makes its calls on threads that nobody has to wait for. A call to a
 * server or a mount that hangs can't be interrupted, and must not delay a failover or a stop.
 *
 * <p>Threads: safe for any thread. Owns {@code archive-io}, one for each caller that waits.
 */
final class DetachedStore implements ObjectStore {

    /** Enough for a local write to end, so that a stop rarely leaves an unfinished file. */
    private static final long CLOSE_MILLIS = 200;

    private static final Duration MAX_SILENCE = Duration.ofSeconds(10);

    private interface Call<T> {
        T on(ObjectStore store) throws IOException;
    }

    private interface Action {
        void on(ObjectStore store) throws IOException;
    }

    private final ArchiveLocation location;
    private final Clock clock;
    private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
    private final Map<Thread, Long> askedNanos = new ConcurrentHashMap<>(); // without uploads
    private volatile long answeredNanos;
    private final LongAdder bytesRead = new LongAdder();
    private final ExecutorService threads =
            Executors.newCachedThreadPool(Daemons.named("archive-io"));
    private final Object openLock = new Object();
    private volatile ObjectStore opened; // null until the first call; written under openLock

    DetachedStore(ArchiveLocation location, Clock clock) {
        this.location = location;
        this.clock = clock;
        this.answeredNanos = clock.nanoTime();
    }

    /** The problem, if a call waits and the archive answers none. The call itself fails much later, or never. */
    Optional<String> silence() {
        long since = clock.nanoTime() - MAX_SILENCE.toNanos();
        boolean isSilent =
                answeredNanos - since < 0
                        && askedNanos.values().stream().anyMatch(it -> it - since < 0);
        return isSilent
                ? Optional.of(
                        "the archive '%s' has not answered for %d seconds: check its server or mount, and archiveEndpoint"
                                .formatted(location.place(), MAX_SILENCE.toSeconds()))
                : Optional.empty();
    }

    long bytesRead() {
        return bytesRead.sum();
    }

    @Override
    public void put(String name, List<byte[]> parts) throws IOException {
        run(
                store -> {
                    askedNanos.remove(Thread.currentThread()); // a large upload takes its time
                    store.put(name, parts);
                });
    }

    @Override
    public byte[] read(String name, long position, int length) throws IOException {
        byte[] bytes = call(store -> store.read(name, position, length));
        bytesRead.add(bytes.length);
        return bytes;
    }

    @Override
    public void list(String prefix, Consumer<Listed> each) throws IOException {
        run(store -> store.list(prefix, each.andThen(it -> answeredNanos = clock.nanoTime())));
    }

    @Override
    public void delete(String name) throws IOException {
        run(store -> store.delete(name));
    }

    @Override
    public void check() throws IOException {
        run(ObjectStore::check);
    }

    @Override
    public void checkWritable(String name) throws IOException {
        run(store -> store.checkWritable(name));
    }

    private void run(Action action) throws IOException {
        call(
                store -> {
                    action.on(store);
                    return true;
                });
    }

    private <T> T call(Call<T> call) throws IOException {
        var result = new CompletableFuture<T>();
        waiting.add(result);
        try {
            threads.execute(() -> complete(result, call));
            return result.get();
        } catch (RejectedExecutionException e) {
            throw closed();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the wait for the archive was interrupted");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io
                    ? io
                    : new IOException(
                            "the archive '" + location.place() + "' fails: " + e.getCause(),
                            e.getCause());
        } finally {
            waiting.remove(result);
        }
    }

    private <T> void complete(CompletableFuture<T> result, Call<T> call) {
        try {
            ObjectStore store = opened();
            askedNanos.put(Thread.currentThread(), clock.nanoTime());
            T value = call.on(store);
            answeredNanos = clock.nanoTime();
            result.complete(value);
        } catch (
                Throwable e) { // also a missing class of the SDK: the caller must not wait for ever
            result.completeExceptionally(e);
        } finally {
            askedNanos.remove(Thread.currentThread());
        }
    }

    private ObjectStore opened() throws IOException {
        synchronized (openLock) {
            if (opened == null) {
                opened = location.open();
            }
            return opened;
        }
    }

    boolean isClosed() {
        return threads.isShutdown();
    }

    private static IOException closed() {
        return new IOException("the archive is closed, since the broker stops or changes its role");
    }

    /** Fails the calls that wait, and all later ones. */
    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(CLOSE_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        waiting.forEach(it -> it.completeExceptionally(closed()));
        if (opened != null) {
            opened.close();
        }
    }
}
