package io.apogeemq.grpc.call;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Runs the steps of each line one after the other. Callbacks of one future alone would run in reverse.
 *
 * <p>Threads: one, on which the steps also complete.
 */
public final class Turns {
    private final Map<Object, CompletableFuture<?>> last = new HashMap<>();

    /** Begins the step when the earlier ones of its line have succeeded or failed. */
    public <T> CompletableFuture<T> take(Object line, Supplier<CompletableFuture<T>> step) {
        CompletableFuture<T> result =
                last.getOrDefault(line, CompletableFuture.completedFuture(null))
                        .handle((value, failure) -> step)
                        .thenCompose(Supplier::get);
        last.put(line, result);
        result.whenComplete((value, failure) -> last.remove(line, result));
        return result;
    }
}
