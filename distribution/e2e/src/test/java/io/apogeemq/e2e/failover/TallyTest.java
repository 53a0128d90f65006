package io.apogeemq.e2e.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Quick;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The counts find each kind of fault, and blame the right way and step. */
@Quick
class TallyTest {
    private static Tally tally(Set<Way> ways, String diary) {
        var tally = new Tally(ways);
        diary.lines().forEach(tally::add);
        return tally;
    }

    private static String table(Tally tally) {
        return tally.count(new TreeMap<>(Map.of(1000L, "stop", 5000L, "start")), 6000).toString();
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
    }

    @Test
    void aKeyThatMovesOrIsOvertakenIsOutOfOrder() {
        Tally tally =
                tally(
                        EnumSet.of(Way.SELECTOR, Way.ORDERLY),
                        """
                        1100 sent selector 1 1 1000
                        1200 sent selector 2 2 1100
                        1300 sent selector 1 7 1200
                        1400 got selector 1 7 orderly 1 b/0@0
                        1400 got selector 2 2 orderly 1 a/1@0
                        1500 got selector 1 1 orderly 2 a/0@0
                        """);

        assertEquals(
                "{selector={stop=4.7 O1, start=0.0}, orderly={stop=0.4 O1, start=0.0}}",
                table(tally));
    }

    @Test
    void aVanishedOneWaySendIsLostButNotAwaited() {
        Tally tally =
                tally(EnumSet.of(Way.SYNC, Way.ONE_WAY, Way.PUSH), "1100 sent oneWay 1 1 1000");
        assertFalse(tally.awaitsMessages(1000, group -> true));
        assertTrue(table(tally).contains("oneWay={stop=4.9 L1,"), table(tally));

        tally.add("1200 sent sync 1 1 1100");
        assertTrue(tally.awaitsMessages(1000, group -> true));
    }
}
