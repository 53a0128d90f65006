package io.apogeemq.e2e.failover;

import io.apogeemq.e2e.failover.Tally.Attempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/** What one application has noticed of a fault, with the ways of {@link Way#BY_SET}. Times are in milliseconds. */
record FaultWindow(Tally tally, long from, long to) {
    static final String HEADINGS =
            "served s  send pause s  consume pause s  failed  p50 ms  p99 ms";

    /** A fault goes on for so long after every client is served again. */
    static final long SERVED_MILLIS = 10_000;

    private static final long STALLED_MILLIS = 1000;
    private static final List<Way> SETS = List.of(Way.SET_A, Way.SET_B, Way.SET_C);

    /** The sets that have failed a send at the end of the window, or have taken none. */
    List<String> unserved() {
        List<String> unserved = new ArrayList<>();
        for (Way set : SETS) {
            List<Attempt> last = atTheEnd(set);
            last.stream()
                    .filter(Attempt::hasFailed)
                    .findFirst()
                    .ifPresent(it -> unserved.add("%s fails: %.300s".formatted(set, it.failure())));
            if (last.isEmpty()) {
                unserved.add(set + " takes no send");
            }
        }
        return unserved;
    }

    /** Below {@link #HEADINGS}. Times are those of the worst set, and latencies those at the end. */
    String row() {
        long[] latencies =
                SETS.stream()
                        .flatMap(it -> atTheEnd(it).stream())
                        .mapToLong(Attempt::millis)
                        .sorted()
                        .toArray();
        return String.format(
                Locale.ROOT,
                "%8.1f  %12.1f  %15.1f  %6d  %6s  %6s",
                worstSeconds(this::untilServed),
                worstSeconds(set -> longestGap(acknowledgements(set))),
                worstSeconds(set -> longestGap(tally.arrivals(set))),
                SETS.stream()
                        .flatMap(it -> attempts(it).stream())
                        .filter(Attempt::hasFailed)
                        .count(),
                percentile(latencies, 50),
                percentile(latencies, 99));
    }

    private List<Attempt> attempts(Way set) {
        return tally.attempts(set, from, to);
    }

    private List<Attempt> atTheEnd(Way set) {
        return tally.attempts(set, to - SERVED_MILLIS, to);
    }

    private LongStream acknowledgements(Way set) {
        return attempts(set).stream().filter(it -> !it.hasFailed()).mapToLong(Attempt::ended);
    }

    /** Up to the acknowledgement after which no send failed or stalled. */
    private long untilServed(Way set) {
        long lastTrouble =
                attempts(set).stream()
                        .filter(it -> it.hasFailed() || it.millis() > STALLED_MILLIS)
                        .mapToLong(Attempt::ended)
                        .max()
                        .orElse(from);
        return acknowledgements(set).filter(it -> it >= lastTrouble).min().orElse(to) - from;
    }

    private long longestGap(LongStream times) {
        long longest = 0;
        long last = from;
        for (long time : times.filter(it -> it >= from && it < to).sorted().toArray()) {
            longest = Math.max(longest, time - last);
            last = time;
        }
        return Math.max(longest, to - last);
    }

    private static double worstSeconds(ToLongFunction<Way> millis) {
        return SETS.stream().mapToLong(millis).max().orElseThrow() / 1000.0;
    }

    private static String percentile(long[] sorted, int percent) {
        return sorted.length == 0 ? "-" : Long.toString(sorted[sorted.length * percent / 100]);
    }
}
