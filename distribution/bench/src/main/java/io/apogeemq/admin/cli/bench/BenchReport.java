package io.apogeemq.admin.cli.bench;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.io.PrintStream;
import java.util.Locale;
import java.util.OptionalLong;
import org.HdrHistogram.Histogram;

/**
 * The results of a load, and the broker's resource usage.
 *
 * @param brokerAnonymousBytes resident anonymous memory at the end; -1 if unknown
 * @param forces log fsyncs during the measurement, if the broker counts them
 */
record BenchReport(
        BenchOptions options,
        long messages,
        double seconds,
        long failures,
        String firstFailure,
        CpuSeconds cpu,
        long brokerAnonymousBytes,
        OptionalLong forces,
        Histogram latencies)
        implements JsonBody {

    private static final double NANOS_PER_MICRO = 1_000.0;
    private static final long SEND_TIMEOUT_NANOS = 3_000_000_000L; // the default of clients

    /**
     * CPU time during the measurement.
     *
     * @param broker NaN if the broker is on another machine
     * @param brokerCompiler the part of it that went to the JIT compilers
     * @param client of this process, if it uses the client library; else NaN
     */
    record CpuSeconds(double broker, double brokerCompiler, double client) {
        static final CpuSeconds UNKNOWN = new CpuSeconds(Double.NaN, 0, Double.NaN);

        double compilerPercent() {
            return broker > 0 ? 100 * brokerCompiler / broker : 0;
        }
    }

    double messagesPerSecond() {
        return messages / seconds;
    }

    /** CPU seconds per million messages, or microseconds per message. */
    private double perMillion(double cpuSeconds) {
        return cpuSeconds * 1e6 / messages;
    }

    BenchReport withForces(long counted) {
        return new BenchReport(
                options,
                messages,
                seconds,
                failures,
                firstFailure,
                cpu,
                brokerAnonymousBytes,
                OptionalLong.of(counted),
                latencies);
    }

    /** Stored messages per fsync of the log. */
    private double messagesPerForce() {
        return (double) messages / forces.getAsLong();
    }

    private double micros(double percentile) {
        return latencies.getValueAtPercentile(percentile) / NANOS_PER_MICRO;
    }

    private String unit() {
        return options.load() == BenchOptions.Load.TOPICS ? "topics" : "messages";
    }

    void print(PrintStream out) {
        out.printf(
                Locale.ROOT,
                "%s via %s: %,d %s in %.2f s = %,.0f/s%s%n",
                options.load().name().toLowerCase(Locale.ROOT),
                options.way().name().toLowerCase(Locale.ROOT),
                messages,
                unit(),
                seconds,
                messagesPerSecond(),
                failures == 0
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                ", %,d FAILED, the first: %s",
                                failures,
                                firstFailure));
        if (!Double.isNaN(cpu.broker())) {
            out.printf(
                    Locale.ROOT,
                    "broker: %.2f CPU s per million %s, %.0f MiB anonymous memory; %.0f %% of the CPU time for JIT compilers%n",
                    perMillion(cpu.broker()),
                    unit(),
                    brokerAnonymousBytes / 1048576.0,
                    cpu.compilerPercent());
        }
        if (!Double.isNaN(cpu.client())) {
            out.printf(
                    Locale.ROOT,
                    "client: %.2f CPU s per million messages%n",
                    perMillion(cpu.client()));
        }
        if (forces.orElse(0) > 0) {
            out.printf(
                    Locale.ROOT,
                    "log: %,d fsyncs, %.1f messages per fsync%n",
                    forces.getAsLong(),
                    messagesPerForce());
        }
        if (latencies.getTotalCount() > 0) {
            out.printf(
                    Locale.ROOT,
                    "latency in microseconds: p50 %.0f  p90 %.0f  p99 %.0f  p99.9 %.0f  max %.0f%n",
                    micros(50),
                    micros(90),
                    micros(99),
                    micros(99.9),
                    micros(100));
        }
    }

    @Override
    public void write(JsonOut out) {
        out.beginObject()
                .member("load", options.load().name())
                .member("way", options.way().name())
                .member("bodyBytes", options.bodyBytes())
                .member("topics", options.topics())
                .member("queues", options.queues())
                .member("connections", options.connections())
                .member("window", options.window())
                .member("batch", options.batch())
                .member("ratePerSecond", options.ratePerSecond())
                .member("messages", messages)
                .member("seconds", seconds)
                .member("messagesPerSecond", messagesPerSecond())
                .member("failures", failures);
        if (!Double.isNaN(cpu.broker())) {
            out.member("brokerCpuSecondsPerMillion", perMillion(cpu.broker()))
                    .member("brokerCompilerPercent", cpu.compilerPercent())
                    .member("brokerAnonymousBytes", brokerAnonymousBytes);
        }
        if (!Double.isNaN(cpu.client())) {
            out.member("clientCpuSecondsPerMillion", perMillion(cpu.client()));
        }
        if (forces.orElse(0) > 0) {
            out.member("forces", forces.getAsLong()).member("messagesPerForce", messagesPerForce());
        }
        if (latencies.getTotalCount() > 0) {
            out.member("p50Micros", micros(50))
                    .member("p90Micros", micros(90))
                    .member("p99Micros", micros(99))
                    .member("p999Micros", micros(99.9))
                    .member("maxMicros", micros(100))
                    .member(
                            "percentWithin3Seconds",
                            latencies.getPercentileAtOrBelowValue(SEND_TIMEOUT_NANOS));
        }
        out.endObject();
    }
}
