package io.apogeemq.common.concurrent;

import java.util.concurrent.Executor;

/** Threads for tasks that may block. They reject tasks when they are overloaded or closed. */
public interface Workers extends Executor, AutoCloseable {
    /** Returns false if the task was rejected. */
    boolean tryExecute(Runnable task);

    /** Number of tasks that wait for a thread; 0 for workers that don't count them. */
    default int queued() {
        return 0;
    }

    /** Whether a rejection is final; false for workers that don't tell. */
    default boolean isClosed() {
        return false;
    }

    /** Rejects new tasks, and waits for the others. */
    @Override
    void close();
}
