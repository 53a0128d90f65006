package io.apogeemq.admin.cli.bench;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * Counts messages, failures and latencies between start and stop. It counts during the warm-up as
 * well: a branch that is first taken at the start would make the JVM compile the load again.
 *
 * <p>Threads: safe for any thread; start and stop from one.
 */
final class Meter {
    private static final long MAX_NANOS = 60_000_000_000L;
    private static final int SIGNIFICANT_DIGITS = 3;

    private final LongAdder total = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private final Recorder recorder = new Recorder(MAX_NANOS, SIGNIFICANT_DIGITS);
    private volatile String firstFailure = "";
    private volatile String whyEnded = "";
    private long startNanos;
    private long measuredNanos;
    private long totalAtStart;
    private long messages;
    private Histogram latencies; // null until stopped

    void start() {
        recorder.reset();
        startNanos = System.nanoTime();
        totalAtStart = total();
    }

    void stop() {
        messages = total() - totalAtStart;
        measuredNanos = System.nanoTime() - startNanos;
        latencies = recorder.getIntervalHistogram();
    }

    /** Counts successful messages. */
    void done(int count) {
        total.add(count);
    }

    void latency(long nanos) {
        recorder.recordValue(Math.max(0, Math.min(nanos, MAX_NANOS)));
    }

    void failed(String reason) {
        if (firstFailure.isEmpty()) {
            firstFailure = reason;
        }
        failures.increment();
    }

    /** A thread of the load has given up, and the others go on without its share. */
    void ended(String reason) {
        failed(reason);
        whyEnded = reason;
    }

    long messages() {
        return messages;
    }

    /** Successful messages, including unmeasured ones. */
    long total() {
        return total.sum();
    }

    long failures() {
        return failures.sum();
    }

    /** It also says if a part of the load has ended, since that explains a low rate. */
    String firstFailure() {
        return whyEnded.isEmpty()
                ? firstFailure
                : firstFailure
                        + ". A part of the load ended early, which lowered the rate: "
                        + whyEnded
                        + ". Only --via client follows a change of the master";
    }

    double seconds() {
        return measuredNanos / 1e9;
    }

    Histogram latencies() {
        return latencies;
    }
}
