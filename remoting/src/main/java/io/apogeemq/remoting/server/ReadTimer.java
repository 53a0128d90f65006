package io.apogeemq.remoting.server;

/**
 * Times the requests of one read of a connection together. They arrive at once, and their answers
 * leave at once, after their work is published. So the clock is read twice for all of them, and a
 * run of like requests is counted with one addition.
 *
 * <p>Threads: one for each io thread. Only {@link #answered} may be called by others.
 */
final class ReadTimer {
    private final Thread owner = Thread.currentThread();
    private RequestTimes times; // null between reads
    private long startNanos;
    private long runKind;
    private int runLength;

    /** A request begins; returns when its read did. */
    long begin(RequestTimes into) {
        if (times == null) {
            times = into;
            startNanos = System.nanoTime();
        }
        return startNanos;
    }

    /** @param sinceNanos what {@link #begin} has returned for the request */
    void answered(RequestTimes into, long kind, long sinceNanos) {
        if (!Thread.currentThread().equals(owner) || times == null || sinceNanos != startNanos) {
            into.record(kind, System.nanoTime() - sinceNanos, 1);
            return;
        }
        if (kind != runKind) {
            endRun();
            runKind = kind;
        }
        runLength++;
    }

    /** The answers are about to leave. */
    void end() {
        endRun();
        times = null;
    }

    private void endRun() {
        if (runLength > 0) {
            times.record(runKind, System.nanoTime() - startNanos, runLength);
            runLength = 0;
        }
    }
}
