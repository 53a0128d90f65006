package io.apogeemq.admin.mqstore.dledger;

import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** Prints how far a pass over the log is, at most every ten seconds. Safe for any thread. */
final class Progress implements LongConsumer {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintStream out;
    private final String verb;
    private final long totalBytes;
    private final long startNanos = System.nanoTime();
    private long bytes; // guarded by this
    private long printedNanos = startNanos; // guarded by this

    Progress(PrintStream out, String verb, long totalBytes) {
        this.out = out;
        this.verb = verb;
        this.totalBytes = totalBytes;
    }

    @Override
    public synchronized void accept(long moreBytes) {
        bytes += moreBytes;
        long now = System.nanoTime();
        if (bytes == totalBytes || now - printedNanos >= INTERVAL_NANOS) {
            printedNanos = now;
            out.printf(
                    Locale.ROOT,
                    "%s %.1f of %.1f MB in %.1f s%n",
                    verb,
                    bytes / 1e6,
                    totalBytes / 1e6,
                    (now - startNanos) / 1e9);
            out.flush();
        }
    }
}
