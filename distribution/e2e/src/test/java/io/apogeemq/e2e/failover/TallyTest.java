package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Quick;
import io.apogeemq.e2e.failover.Excuse.Harm;
import io.apogeemq.e2e.failover.Tally.Cell;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** The counts find each kind of fault, and blame the right way and step. */
@Quick
class TallyTest {
    private static Tally tally(Set<Way> ways, String diary) {
        var tally = new Tally(ways);
        diary.lines().forEach(tally::add);
        return tally;
    }

    private static Map<Way, Map<String, Cell>> count(Tally tally, Excuse... excuses) {
        var steps = new TreeMap<>(Map.of(1000L, "stop", 5000L, "start"));
        return tally.count(steps, 6000, Long.MAX_VALUE, List.of(excuses));
    }

    private static String table(Tally tally) {
        return count(tally).toString();
    }

    /** Without the times, which depend on the time zone. */
    private static List<String> breaches(
            Tally tally, Function<Cell, List<String>> kind, Excuse... excuses) {
        return count(tally, excuses).values().stream()
                .flatMap(row -> row.values().stream())
                .flatMap(cell -> kind.apply(cell).stream())
                .map(it -> it.replaceFirst(" of [0-9:.]+", ""))
                .toList();
    }

    private static Excuse excuse(long from, long to, Harm... harms) {
        var excuse = new Excuse(from, harms);
        excuse.endAt(to);
        return excuse;
    }

    @Test
    void sendersAndGroupsAnswerForTheirOwnLossesAndRepeats() {
        Tally tally =
                tally(
                        EnumSet.of(Way.SYNC, Way.PUSH, Way.PULL),
                        """
                        900 failed sync 0 0 800 before the first step
                        1100 sent sync 1 1 1000
                        1200 got sync 1 1 push 1 a/0@0
                        1200 got sync 1 1 push 2 b/0@0
                        1300 got sync 1 1 pull 1 a/0@0
                        1300 got sync 1 1 pull 2 b/0@0
                        1400 failed sync 2 2 1300 refused
                        4100 sent sync 3 3 4000
                        5100 sent sync 4 4 5000
                        7100 got sync 4 4 push 1 a/0@1
                        7200 got sync 4 4 push 2 a/0@1
                        """);

        assertEquals(
                "{sync={stop=3.0 F1 L1 R1, start=0.9}, push={stop=0.1, start=2.0 R1},"
                        + " pull={stop=0.2, start=0.0 L1}}",
                table(tally));
        assertEquals(
                List.of(
                        "'sync 3 3' has reached nobody",
                        "'sync 4 4' has reached only other groups"),
                breaches(tally, it -> it.missing, excuse(0, 9000, Harm.values())));
        assertEquals(
                List.of("'sync 4 4' came again"),
                breaches(tally, it -> it.unexplained, excuse(1250, 4999, Harm.NOTICED)));
        assertEquals(
                List.of("'sync 1 1' is stored at [a/0@0, b/0@0]", "'sync 2 2' has failed: refused"),
                breaches(tally, it -> it.unexplained, excuse(7150, 7160, Harm.NOTICED)));
    }

    @Test
    void aTimerThatFiresEarlyOrTwiceIsCounted() {
        Tally tally =
                tally(
                        EnumSet.of(Way.TIMER, Way.PUSH),
                        """
                        1100 sent timer 1 1 1000
                        1200 sent timer 2 2 1100
                        2999 got timer 1 1 push 1 a/0@0
                        3100 got timer 2 2 push 1 a/0@1
                        3200 got timer 2 2 push 1 a/0@2
                        """);

        assertEquals(
                "{timer={stop=4.8 R1 E1, start=0.0}, push={stop=0.0, start=0.0}}", table(tally));
        assertEquals(2, breaches(tally, it -> it.broken).size());
    }

    @Test
    void aTransactionArrivesOnceUnlessItWasRolledBack() {
        Tally tally =
                tally(
                        EnumSet.of(Way.CHECKED, Way.ROLLED_BACK, Way.PUSH),
                        """
                        1100 sent checked 1 1 1000
                        1100 sent rolledBack 1 1 1000
                        1200 sent rolledBack 2 2 1100
                        2000 got checked 1 1 push 1 a/0@0
                        2000 got checked 1 1 push 1 a/0@1
                        2000 got rolledBack 2 2 push 1 a/0@2
                        """);

        assertEquals(
                List.of(
                        "'checked 1 1' is stored at [a/0@0, a/0@1]",
                        "'rolledBack 2 2' was delivered"),
                breaches(tally, it -> it.broken));
    }

    @Test
    void aKeyMustNotMoveAndItsMessagesKeepTheirOrderAndPlaces() {
        Tally tally =
                tally(
                        EnumSet.of(Way.SELECTOR, Way.ORDERLY),
                        """
                        1100 sent selector 1 1 1000
                        1200 sent selector 2 2 1100
                        1300 sent selector 1 7 1200
                        1400 sent selector 2 8 1300
                        1400 got selector 1 7 orderly 1 b/0@0
                        1400 got selector 2 8 orderly 1 a/1@1
                        1400 got selector 2 2 orderly 1 a/1@0
                        1500 got selector 1 1 orderly 2 a/0@0
                        """);

        assertEquals(
                "{selector={stop=4.6 O1, start=0.0}, orderly={stop=0.4 O1, start=0.0}}",
                table(tally));
        assertEquals(List.of("'selector 2 2' came after 8"), breaches(tally, it -> it.broken));
        assertEquals(
                List.of("'selector 1 7' has moved to b/0"),
                breaches(tally, it -> it.unexplained, excuse(0, 9000, Harm.NOTICED)));
        tally.add("1600 got selector 1 13 orderly 1 b/0@0");
        assertEquals(
                "'selector 1 13' has replaced 'selector 1 7' of",
                breaches(tally, it -> it.broken).get(1).replaceFirst(" [0-9:.]+$", ""));
    }

    @Test
    void aVanishedOneWaySendIsLostButNotAwaited() {
        Tally tally =
                tally(EnumSet.of(Way.SYNC, Way.ONE_WAY, Way.PUSH), "1100 sent oneWay 1 1 1000");
        assertEquals(OptionalLong.empty(), tally.oldestAwaited(1000, group -> true));
        assertTrue(table(tally).contains("oneWay={stop=4.9 L1,"), table(tally));
        assertEquals(
                1, breaches(tally, it -> it.unexplained, excuse(0, 9000, Harm.NOTICED)).size());
        assertEquals(
                0, breaches(tally, it -> it.unexplained, excuse(0, 9000, Harm.VANISHED)).size());

        tally.add("1200 sent sync 1 1 1100");
        assertEquals(OptionalLong.of(1100), tally.oldestAwaited(1000, group -> true));
    }
}
