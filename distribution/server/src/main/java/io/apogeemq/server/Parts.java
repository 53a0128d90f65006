package io.apogeemq.server;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** The running parts of this process, closed in reverse order. Threads: one at a time. */
final class Parts implements AutoCloseable {
    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /** Adds a part before it is started, so that a failed start closes it too. */
    <T extends AutoCloseable> T add(T part) {
        parts.push(part);
        return part;
    }

    /** Ends the process when this completes, with an error if it fails. */
    void endWith(CompletableFuture<Void> end) {
        end.whenComplete(
                (done, failure) -> {
                    if (failure == null) {
                        ended.complete(null);
                    } else {
                        ended.completeExceptionally(failure);
                    }
                });
    }

    CompletableFuture<Void> ended() {
        return ended;
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    @Override
    public void close() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception e) {
                throw new IllegalStateException("a server can't be closed", e);
            }
        }
    }
}
