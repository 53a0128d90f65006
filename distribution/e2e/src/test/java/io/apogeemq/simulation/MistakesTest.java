package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Nightly;
import io.apogeemq.store.crash.ManySeeds;
import io.apogeemq.store.crash.SeedRuns;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation notices bugs that are planted in the servers. {@code -Dmistake=NAME} tries one. */
@GateOnly
class MistakesTest {
    private static final int MOST_SEEDS = 2000;

    private static FaultyBuild build;

    /** A test that fails with a mistake, and a part of its message then. */
    private record Script(Class<?> type, String method, String complaint) {}

    @BeforeAll
    static void plantMistakes(@TempDir Path directory) throws IOException {
        build = new FaultyBuild(directory);
    }

    @ManySeeds
    @ParameterizedTest
    @MethodSource("mistakes")
    void everyMistakeBreaksAPromise(Mistake mistake) {
        Optional.ofNullable(scriptOrNull(mistake))
                .ifPresentOrElse(it -> requireNoticed(mistake, it), () -> searchSeeds(mistake));
    }

    /** A script can't show that random faults still reach its case. */
    @Nightly
    @ManySeeds
    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("scriptedMistakes")
    void randomFaultsFindTheScriptedMistakesToo(Mistake mistake) {
        searchSeeds(mistake);
    }

    static Stream<Mistake> mistakes() {
        return Stream.of(Mistake.values())
                .filter(it -> it.name().matches(System.getProperty("mistake", ".*")));
    }

    /** Hardly any random cluster has a hole that no repair fills. */
    static Stream<Mistake> scriptedMistakes() {
        return mistakes()
                .filter(
                        it ->
                                scriptOrNull(it) != null
                                        && it != Mistake.KEEPS_RECORDS_BEHIND_A_HOLE);
    }

    /** A mistake that one of the first seeds shows needs none. */
    private static Script scriptOrNull(Mistake mistake) {
        return switch (mistake) {
            case REPORTS_WHAT_IS_NOT_FLUSHED ->
                    new Script(
                            ScriptedFaultsTest.class,
                            "aSendWaitsForTheSlowDiskOfASlave",
                            "lacks Promise");
            case TRUNCATES_BELOW_WHAT_IT_HAS_SHOWN ->
                    new Script(
                            ScriptedFaultsTest.class,
                            "aFormerMasterShowsNobodyItsUnconfirmedTail",
                            "lacks Promise");
            case APPENDS_AFTER_A_POWER_CUT_WITHOUT_FETCHING ->
                    new Script(
                            ScriptedFaultsTest.class,
                            "aSynchronousMasterFetchesWhatAPowerCutHasTaken",
                            "lacks Promise");
            case KEEPS_RECORDS_BEHIND_A_HOLE ->
                    new Script(
                            LogHolesTest.class,
                            "aMasterThatFindsNoNameServerAfterAPowerCutKeepsNoHole",
                            "expected");
            case TRUNCATES_WHAT_WAS_CONFIRMED ->
                    new Script(
                            UnnotedConfirmationsTest.class,
                            "aSynchronousSlaveKeepsTheEndThatItsMasterHasLost",
                            Ledger.DESTROYED);
            case CONFIRMS_A_CHANGE_THAT_ONLY_IT_HAS ->
                    new Script(
                            SuccessorsTest.class,
                            "aChangeIsNotConfirmedUntilTheSlaveHasIt",
                            SuccessorsTest.CONFIRMED_ALONE);
            case GIVES_OUT_A_KEY_BEFORE_IT_IS_RECORDED, FORGETS_THE_KEYS_OF_RESTORED_LEASES ->
                    new Script(
                            SuccessorsTest.class,
                            "aKeyStaysLeasedWhenItsMasterIsKilled",
                            SuccessorsTest.KEY_GIVEN_TWICE);
            case IGNORES_ITS_EXPIRED_LEASE ->
                    new Script(
                            UncleanElectionsTest.class,
                            "aReplacedMasterMovesNoConsumerPastMessagesOfItsSuccessor",
                            "skipped");
            case EXPIRES_THE_ARCHIVE_WITH_THE_LOG ->
                    new Script(
                            ScriptedMishapsTest.class,
                            "aLateGroupGetsFromTheArchiveWhatHasExpiredInTheLog",
                            Ledger.DESTROYED);
            case SENDS_READERS_PAST_THE_ARCHIVE ->
                    new Script(
                            ScriptedMishapsTest.class,
                            "aLateGroupGetsFromTheArchiveWhatHasExpiredInTheLog",
                            Ledger.SKIPPED);
            case GIVES_UP_A_TAIL_IN_SILENCE ->
                    new Script(
                            ScriptedMishapsTest.class,
                            "doctorCountsTheTailThatAnAsynchronousFailoverSetsAside",
                            LossReports.UNREPORTED);
            case FOUNDS_WITHOUT_AN_ABSENT_NODE ->
                    new Script(
                            ScriptedNodesTest.class,
                            "twoEmptiedNodesWaitForTheThird",
                            NodeScenario.FOUNDED_AGAIN);
            case TAKES_A_USED_FOLDER_FOR_A_NEW_ONE ->
                    new Script(
                            ScriptedNodesTest.class,
                            "nodesWithoutTheirVolumesWaitAndSayWhy",
                            NodeScenario.FOUNDED_AGAIN);
            case IGNORES_THE_SETTINGS_OF_ITS_SET ->
                    new Script(
                            ScriptedChangesTest.class,
                            "aReplacedMachineLeadsWithTheRaisedRetention",
                            NodeChanges.FORGOTTEN);
            case BEGINS_A_NEW_SET_WITHOUT_SETTINGS ->
                    new Script(
                            ScriptedMachinesTest.class,
                            "oneNodeBecomesThreeWhoseNewSetsHaveItsSettings",
                            NodeChanges.FORGOTTEN);
            case HIDES_THE_HISTORY_OF_A_NODE ->
                    new Script(
                            ScriptedNodesTest.class,
                            "aTailIsSalvagedThoughAPowerCutHasTakenTheNoteOfItsConfirmation",
                            NodeScenario.HIDDEN);
            case LETS_A_SLOW_SLAVE_RETURN_AT_ONCE ->
                    new Script(SickNodesTest.class, "aNodeStutters", SickScenario.SLOW);
            case PLACES_COPIES_IN_ONE_ZONE ->
                    new Script(
                            ZoneOutagesTest.class,
                            "aZoneWithHalfOfTheNodesIsCutOff",
                            ZoneScenario.STOPPED);
            default -> null;
        };
    }

    private static void requireNoticed(Mistake mistake, Script script) {
        FaultyBuild.Play play = () -> build.runTest(script.type(), script.method());

        Throwable noticed =
                SeedRuns.withinLimit(1, () -> FaultyBuild.failureWith(mistake, play))
                        .orElseGet(() -> fail(script + " does not notice " + mistake));

        System.out.println(mistake + " script=" + script.method() + ": " + noticed.getMessage());
        assertTrue(
                String.valueOf(noticed.getMessage()).contains(script.complaint()),
                noticed::toString);
        requireCausedByMistake(noticed, 1, play);
    }

    private static void searchSeeds(Mistake mistake) {
        long first = Long.getLong("crash.firstSeed", 1);
        for (int i = 0; i < MOST_SEEDS; i++) {
            long seed = first + i;
            FaultyBuild.Play play = () -> build.playSeed(mistake.scenario(), seed);
            Optional<Throwable> noticed =
                    mistake.isTriedWith(seed)
                            ? SeedRuns.withinLimit(
                                    seed, () -> FaultyBuild.failureWith(mistake, play))
                            : Optional.empty();
            if (noticed.filter(mistake::explains).isPresent()) {
                System.out.println(mistake + " seed=" + seed + ": " + noticed.get().getMessage());
                requireCausedByMistake(noticed.get(), seed, play);
                return;
            }
        }
        fail("no seed notices " + mistake);
    }

    private static void requireCausedByMistake(
            Throwable noticed, long seed, FaultyBuild.Play play) {
        assertInstanceOf(AssertionError.class, noticed);
        assertEquals(
                Optional.empty(),
                SeedRuns.withinLimit(seed, () -> FaultyBuild.failureOf(play)),
                "seed " + seed + " without the mistake");
    }
}
