package io.apogeemq.common.concurrent;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Waiting for several results. */
public final class Futures {
    private Futures() {}

    /** Completes when all have ended. Fails then if one has failed. */
    public static CompletableFuture<Void> allOf(Stream<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
    }

    /** The results in their order, once all are there. Fails then if one has failed. */
    public static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> futures) {
        if (futures.size() == 1) {
            return futures.get(0).thenApply(Collections::singletonList);
        }
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
