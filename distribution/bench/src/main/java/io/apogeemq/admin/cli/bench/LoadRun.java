package io.apogeemq.admin.cli.bench;

import java.io.IOException;

/** A running load: threads that work until they are stopped or finished. */
interface LoadRun extends AutoCloseable {
    /** Starts the threads. */
    void start() throws IOException;

    /** True if all work is done; always false for an endless load. */
    boolean isFinished();

    /** Stops and joins the threads. */
    @Override
    void close() throws IOException;
}
