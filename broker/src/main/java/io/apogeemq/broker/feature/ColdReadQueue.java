package io.apogeemq.broker.feature;

import io.apogeemq.common.budget.Account;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.server.BurstExecutor;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;

/**
 * The requests of clients that wait for the disk. Users take turns, so one with thousands of reads delays another by a
 * single one. Only the memory budget limits them, so add them through their {@code Reply}.
 *
 * <p>Threads: any.
 */
final class ColdReadQueue implements Workers, BurstExecutor {
    private final Workers threads;
    private final Runnable turn = () -> takeNext().run();

    /** By user; the first one has the next turn. Guarded by this. */
    private final Map<Account, Queue<Runnable>> waiting = new LinkedHashMap<>();

    ColdReadQueue(Workers threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable work) {
        executeFor(Account.UNLIMITED, work);
    }

    @Override
    public void executeFor(Account user, Runnable work) {
        if (!add(user, work)) {
            throw new RejectedExecutionException("the cold read threads are closed");
        }
    }

    @Override
    public boolean tryExecute(Runnable work) {
        return add(Account.UNLIMITED, work);
    }

    private synchronized boolean add(Account user, Runnable work) {
        return threads.tryExecute(turn)
                && waiting.computeIfAbsent(user, any -> new ArrayDeque<>()).add(work);
    }

    private synchronized Runnable takeNext() {
        Account user = waiting.keySet().iterator().next();
        Queue<Runnable> own = waiting.remove(user);
        if (own.size() > 1) {
            waiting.put(user, own);
        }
        return own.remove();
    }

    @Override
    public int queued() {
        return threads.queued();
    }

    @Override
    public boolean isClosed() {
        return threads.isClosed();
    }

    @Override
    public void close() {
        threads.close();
    }
}
