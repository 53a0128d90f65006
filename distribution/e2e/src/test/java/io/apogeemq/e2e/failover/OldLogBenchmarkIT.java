package io.apogeemq.e2e.failover;

import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assumptions.abort;

import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.e2e.Programs;
import io.apogeemq.e2e.failover.OldLogPlay.Outcome;
import io.apogeemq.e2e.failover.OldLogPlay.Step;
import java.io.IOException;
import java.nio.file.Path;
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
    void nothingIsLostWithAnOldLogOrAnEmptyOne() throws IOException {
        Programs.require("fincore", "util-linux-extra");
        Outcome empty = play("empty", 0);
        Outcome old = play("old", MIB);

        print(old, empty);
        if ((old.cachedBytes() >> 20) > MOST_CACHED_MIB) {
            System.out.println("The log was not cold, probably because the start has mapped it.");
        }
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
