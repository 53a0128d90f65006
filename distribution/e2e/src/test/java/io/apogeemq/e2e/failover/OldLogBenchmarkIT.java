package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.failover.OldLogPlay.Outcome;
import io.apogeemq.e2e.failover.OldLogPlay.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Measures what Apache's client notices of a kill and a rolling restart, with a large cold log and with none. */
@Nightly
@EnabledIfSystemProperty(named = "nodes.benchmark", matches = "true")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
class OldLogBenchmarkIT {
    private static final int MIB =
            (int) (1024 * Double.parseDouble(System.getProperty("nodes.gib", "10")));
    private static final long MOST_ABOVE_EMPTY_MILLIS = 2000;
    private static final long MOST_ABOVE_SENDS_MILLIS = 3000;

    /** A twentieth of each copy, and its end, which a running node uses. */
    private static final long MOST_CACHED_MIB = 3L * (MIB / 20 + 128);

    private final Path folder = Install.folderFor(OldLogBenchmarkIT.class);

    /** Each has four events a second. All but the first use only the replica set with the old log. */
    private enum Flow {
        SENDS_TO_ANY_SET,
        SENDS,
        DELIVERIES,
        TIMERS,
        RETRIES,
        CHECKS;

        private LongStream times(Tally tally) {
            return switch (this) {
                case SENDS_TO_ANY_SET -> tally.acknowledgements(Way.SYNC);
                case SENDS -> tally.acknowledgements(Way.ONE_SET);
                case DELIVERIES -> tally.arrivals(Way.ONE_SET, Way.PUSH);
                case TIMERS -> tally.arrivals(Way.TIMER);
                case RETRIES -> tally.arrivals(Way.ONE_SET, Way.SEND_BACK);
                case CHECKS -> tally.arrivals(Way.CHECKED);
            };
        }

        /** The longest time without an event, among those that reach into the step. */
        long pauseMillis(Outcome outcome, int index) {
            Step step = outcome.steps().get(index);
            long[] times =
                    LongStream.concat(times(outcome.tally()), LongStream.of(step.toMillis()))
                            .sorted()
                            .toArray();
            long longest = 0;
            for (int i = 1; i < times.length; i++) {
                if (times[i] > step.fromMillis() && times[i] <= step.toMillis()) {
                    longest = Math.max(longest, times[i] - times[i - 1]);
                }
            }
            return longest;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    @Test
    void anOldLogPausesNoLongerThanAnEmptyOne() throws IOException {
        Programs.require("fincore", "util-linux-extra");
        Outcome empty = play("empty", 0);
        Outcome old = play("old", MIB);

        print(old, empty);
        List<String> faults = new ArrayList<>();
        if ((old.cachedBytes() >> 20) > MOST_CACHED_MIB) {
            faults.add("the log was not cold, probably because the start has mapped it");
        }
        for (int i = 0; i < old.steps().size(); i++) {
            String at = " at " + old.steps().get(i).name();
            for (Flow flow : Flow.values()) {
                if (flow.pauseMillis(old, i)
                        > flow.pauseMillis(empty, i) + MOST_ABOVE_EMPTY_MILLIS) {
                    faults.add(flow + at + " pause longer than with an empty log");
                }
            }
            for (Flow flow : List.of(Flow.TIMERS, Flow.RETRIES, Flow.CHECKS)) {
                if (trailsSends(flow, old, i) || trailsSends(flow, empty, i)) {
                    faults.add(flow + at + " go on long after the sends");
                }
            }
        }
        assertEquals(List.of(), faults);
    }

    private static boolean trailsSends(Flow flow, Outcome outcome, int step) {
        return flow.pauseMillis(outcome, step)
                > Flow.SENDS.pauseMillis(outcome, step) + MOST_ABOVE_SENDS_MILLIS;
    }

    private Outcome play(String name, int mib) throws IOException {
        try (var network = new Network(folder.resolve(name + "/network"))) {
            network.obstacle().ifPresent(why -> abort(NOT_SHOWN + "no network namespaces: " + why));
            try (var play = new OldLogPlay(folder.resolve(name), network, mib)) {
                return play.play();
            }
        }
    }

    private static void print(Outcome old, Outcome empty) {
        System.out.printf(
                "Longest pause in seconds with a log of %d MiB (and an empty one); %d MiB of its three copies were cached%n| step |",
                MIB, old.cachedBytes() >> 20);
        for (Flow flow : Flow.values()) {
            System.out.print(" " + flow + " |");
        }
        System.out.println(" MiB read | seconds |");
        for (int i = 0; i < old.steps().size(); i++) {
            Step step = old.steps().get(i);
            Step other = empty.steps().get(i);
            System.out.print("| " + step.name() + " |");
            for (Flow flow : Flow.values()) {
                System.out.printf(
                        Locale.ROOT,
                        " %.1f (%.1f) |",
                        flow.pauseMillis(old, i) / 1e3,
                        flow.pauseMillis(empty, i) / 1e3);
            }
            System.out.printf(
                    " %d (%d) | %d (%d) |%n",
                    step.readBytes() >> 20,
                    other.readBytes() >> 20,
                    step.seconds(),
                    other.seconds());
        }
    }
}
