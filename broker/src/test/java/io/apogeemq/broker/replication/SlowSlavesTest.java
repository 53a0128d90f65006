package io.apogeemq.broker.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.concurrent.ManualClock;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Slaves 1 and 2 of a log that grows by a byte each millisecond. In a pattern, each character is one check:
 * {@code x} stands still and is late, {@code c} catches up slowly, {@code o} is just in time, and {@code l} is just too late.
 */
class SlowSlavesTest {
    private static final String ON_TIME = ".";
    private static final String STUTTER = "x".repeat(15) + ".".repeat(15);

    private final ManualClock clock = new ManualClock();
    private final SlowSlaves slow = new SlowSlaves(clock);
    private Slave one = new Slave(1);
    private final Slave two = new Slave(2);
    private long logEnd;
    private int needed = 1;
    private Duration maxLag = Duration.ofSeconds(2);
    private Duration silence = ReplicationConfig.SILENCE;

    private final class Slave implements SlowSlaves.Progress {
        private final long id;
        private long end;
        private long heardNanos;
        private boolean hasJoined = true;

        Slave(long id) {
            this.id = id;
            slow.connected(id, this);
        }

        void play(String pattern, int check) {
            char state = pattern.charAt(check % pattern.length());
            long behind =
                    switch (state) {
                        case 'x' -> Math.max(150, logEnd - end);
                        case 'l' -> 110;
                        case 'c' -> Math.max(1, logEnd - end - 130);
                        case 'o' -> 90;
                        default -> 1;
                    };
            end = Math.max(0, logEnd - behind);
            if (state != 'x') {
                heardNanos = clock.nanoTime();
            }
        }

        @Override
        public long end() {
            return end;
        }

        @Override
        public boolean isInSync() {
            return hasJoined && !slow.isSlow(id);
        }

        @Override
        public boolean isKeptOut() {
            return slow.isSlow(id);
        }

        @Override
        public long heardNanos() {
            return heardNanos;
        }
    }

    @Test
    void twoSecondsWithoutABreakMakeItSlowAndTwoMoreConfirmThat() {
        assertFalse(play(20, "x", ON_TIME));
        assertTrue(play(1, "x", ON_TIME));
        assertEquals(Set.of(), slow.confirmed());

        play(20, "x", ON_TIME);
        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void theThirdShortSpellMakesItSlow() {
        assertFalse(play(88, ".".repeat(27) + "xxx", ON_TIME));
        assertTrue(play(1, "x", ON_TIME));
    }

    @Test
    void aFewLostPacketsRaiseASuspicionThatFades() {
        assertFalse(play(45, ".".repeat(14) + "x", ON_TIME));
        assertEquals(Set.of(1L), slow.suspected());

        play(100, ON_TIME, ON_TIME);
        assertEquals(Set.of(), slow.suspected());
    }

    @Test
    void neitherAPauseNorCommonHiccupsRaiseASuspicion() {
        for (int i = 0; i < 300; i++) {
            play(1, i < 19 ? "x" : i < 50 ? "c" : ON_TIME, ON_TIME);
            assertEquals(Set.of(), slow.suspected());
        }
        play(60, ".........x", ".x" + ".".repeat(58));
        assertEquals(Set.of(), slow.suspected());
    }

    @Test
    void whatTookLongToShowIsConfirmedByTheNextLateCheck() {
        assertTrue(play(80, ".........x", ON_TIME));
        assertEquals(Set.of(), slow.confirmed());

        play(10, ".........x", ON_TIME);
        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void singleLostPacketsKeepItOut() {
        play(21, "l", ON_TIME);

        play(400, ".".repeat(69) + "x", ON_TIME);

        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void aPauseWithASlowCatchUpAndLaterHiccupsIsNeverConfirmed() {
        play(28, "x", ON_TIME);
        for (int i = 0; i < 300; i++) {
            play(1, i > 100 && i % 30 == 29 ? "l" : "c", ON_TIME);
            assertEquals(Set.of(), slow.confirmed());
        }
        assertFalse(slow.isSlow(1));
    }

    @Test
    void theEndOfALongPauseWithdrawsTheVerdictUnlessTheSlaveStaysLate() {
        play(70, "x", ON_TIME);
        play(1, "l", ON_TIME);
        assertEquals(Set.of(), slow.confirmed());
        play(55, "l", ON_TIME);
        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void aStandstillAmongLostPacketsIsNoPause() {
        play(18, "...xxx", ON_TIME);
        play(9, "..xxxxxxx", ON_TIME);
        play(24, "...xxx", ON_TIME);

        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void aPauseOutweighsShorterStandstillsBeforeItAndInItsCatchUp() {
        String stumble = "c".repeat(10) + "x".repeat(7);
        String pattern = ".xxxxxxx....." + "x".repeat(28) + stumble + "c".repeat(150);
        for (String check : pattern.split("", pattern.length())) {
            play(1, check, ON_TIME);
            assertEquals(Set.of(), slow.confirmed());
        }
    }

    @Test
    void standstillsThatGrowLongerAreNoPause() {
        play(28, "x", ON_TIME);
        for (int checks : new int[] {60, 150}) {
            play(4, "c", ON_TIME);
            play(checks, "x", ON_TIME);

            play(1, "c", ON_TIME);

            assertEquals(Set.of(1L), slow.confirmed());
        }
    }

    @Test
    void aRaisedLimitOfSilenceAlsoCoversALongerSecondStandstill() {
        silence = Duration.ofSeconds(10);
        play(28, "x", ON_TIME);
        play(1, "c", ON_TIME);
        play(35, "x", ON_TIME);

        play(20, "c", ON_TIME);

        assertEquals(Set.of(), slow.confirmed());
    }

    @Test
    void aStutterCountsAcrossConnections() {
        assertFalse(play(30, STUTTER, ON_TIME));
        one = new Slave(1);

        assertTrue(play(5, STUTTER, ON_TIME));
    }

    @Test
    void pausesThatAreFarApartChangeNothing() {
        assertFalse(play(1500, "x".repeat(15) + ".x.x" + ".".repeat(231), ON_TIME));
    }

    @Test
    void aRareStutterKeepsItOutFromTheFourthSpellOn() {
        String pattern = ".".repeat(106) + "x".repeat(14);
        assertFalse(play(360, pattern, ON_TIME));

        play(240 + 100, pattern, ON_TIME);
        assertEquals(Set.of(1L), slow.confirmed());
    }

    @Test
    void aSlaveThatHasRecoveredTakesThePlaceOfTheNextSlowOne() {
        play(25, "x", ON_TIME);
        play(110, ON_TIME, ON_TIME);
        play(25, "x", ON_TIME);
        play(110, ON_TIME, ON_TIME);
        assertTrue(slow.isSlow(1));

        play(25, ON_TIME, "x");

        assertFalse(slow.isSlow(1));
        assertTrue(slow.isSlow(2));
    }

    @Test
    void nobodyIsSlowIfAllAreLate() {
        assertFalse(play(300, "x", "x"));
        assertFalse(play(900, "xx....", "...xx."));
        assertFalse(play(900, STUTTER, ".".repeat(15) + "x".repeat(15)));
    }

    @Test
    void aSlaveStaysIfTheOtherIsHardlyFaster() {
        assertFalse(play(900, "l".repeat(99) + "x", "o"));
        assertTrue(play(20, "x", "o"));
    }

    @Test
    void aSlowSlaveStaysOutWhileItIsJustTooLate() {
        play(21, "x", ON_TIME);

        play(900, "l", "o");

        assertTrue(slow.isSlow(1));
    }

    @Test
    void aFewMoreHiccupsThanTheOtherHasAreChance() {
        assertFalse(play(60, ".........x", ".x" + ".".repeat(58)));
    }

    @Test
    void anEarlierOverloadHidesASlowSlaveOnlyForSeconds() {
        play(600, "x", "x");

        assertTrue(play(90, "x", ON_TIME));
    }

    @Test
    void nobodyIsSlowIfTheOthersAreTooFew() {
        needed = 2;

        assertFalse(play(100, "x", ON_TIME));
    }

    @Test
    void aLongerMaximumLagKeepsADistantSlave() {
        maxLag = Duration.ofSeconds(10);

        assertFalse(play(300, "xxx.", ON_TIME));
    }

    @Test
    void aSlaveThatCopiesIsNotSlow() {
        one.hasJoined = false;

        assertFalse(play(100, "x", ON_TIME));
    }

    @Test
    void itReturnsLaterAfterEachRelapseAlsoInAnIdleSet() {
        for (int seconds : new int[] {10, 20, 40, 80, 160, 160}) {
            play(30, "x", ON_TIME);
            play(1, ON_TIME, ON_TIME);

            clock.advance(Duration.ofSeconds(seconds - 1));
            assertTrue(slow.isSlow(1));
            clock.advance(Duration.ofSeconds(1));
            assertFalse(slow.isSlow(1));
        }
    }

    @Test
    void afterAnOutageItReturnsAsSoonAsItIsOnTime() {
        play(1, ON_TIME, ON_TIME);
        assertTrue(play(110, "x", ON_TIME));

        one = new Slave(1);

        assertTrue(play(1, "x", ON_TIME));
        assertFalse(play(1, ON_TIME, ON_TIME));
    }

    /** Returns whether a slave was slow after any of the checks. */
    private boolean play(int checks, String ofOne, String ofTwo) {
        boolean wasSlow = false;
        for (int check = 0; check < checks; check++) {
            clock.advance(SlowSlaves.CHECK_INTERVAL);
            logEnd += SlowSlaves.CHECK_INTERVAL.toMillis();
            one.play(ofOne, check);
            two.play(ofTwo, check);
            slow.check(logEnd, needed, maxLag, silence);
            wasSlow |= slow.isSlow(1) || slow.isSlow(2);
        }
        return wasSlow;
    }
}
