package io.apogeemq.admin.cluster;

import io.apogeemq.common.concurrent.Daemons;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Questions several servers at once, so that their timeouts do not add up.
 *
 * <p>Threads: safe for any thread but io threads. Its own start on demand and end when idle, so it
 * needs no closing. When all are busy the caller does the work itself, so questions can be nested.
 */
public final class Fanout {
    private static final int MAX_THREADS = 64;
    private static final int IDLE_SECONDS = 10;

    private final Executor threads;

    public Fanout() {
        this(
                new ThreadPoolExecutor(
                        0,
                        MAX_THREADS,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new SynchronousQueue<>(),
                        Daemons.named("fanout"),
                        new ThreadPoolExecutor.CallerRunsPolicy()));
    }

    /** Asks on the caller's threads, for the simulation. */
    public Fanout(Executor threads) {
        this.threads = threads;
    }

    /** The answers, in the order of the servers. A question must time out by itself; what it throws is thrown here. */
    public <S, R> List<R> each(List<S> servers, Function<S, R> question) {
        if (servers.size() <= 1) {
            return servers.stream().map(question).toList();
        }
        List<CompletableFuture<R>> answers =
                servers.stream()
                        .map(it -> CompletableFuture.supplyAsync(() -> question.apply(it), threads))
                        .toList();
        try {
            return answers.stream().map(CompletableFuture::join).toList();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        }
    }
}
