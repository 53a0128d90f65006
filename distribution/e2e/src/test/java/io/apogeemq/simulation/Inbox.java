package io.apogeemq.simulation;

import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** What has arrived for one reader. */
final class Inbox<T> {
    private final Deque<T> items = new ArrayDeque<>();
    private Runnable onChange = () -> {};
    private boolean isClosed;

    Deque<T> items() {
        return items;
    }

    void onChange(Runnable listener) {
        onChange = listener;
    }

    void add(T item) {
        items.add(item);
        onChange.run();
    }

    /** Waits until there is an item. */
    void await(SimulatedProcess reader) throws ClosedChannelException {
        if (items.isEmpty() && !isClosed) {
            CompletableFuture<Void> changed = new CompletableFuture<>();
            onChange = () -> changed.complete(null);
            reader.await(changed);
        }
        if (isClosed) {
            throw new ClosedChannelException();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        items.clear();
        onChange.run();
    }
}
