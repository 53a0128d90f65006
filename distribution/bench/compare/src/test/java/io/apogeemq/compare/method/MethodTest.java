package io.apogeemq.compare.method;

import static io.apogeemq.compare.method.Pace.HIGHEST;
import static io.apogeemq.compare.method.Pace.HURRIED;
import static io.apogeemq.compare.method.Pace.IDLE;
import static io.apogeemq.compare.method.Pace.REGULAR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.compare.method.Method.Plan;
import io.apogeemq.compare.method.Ratio.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;

class MethodTest {
    private static final long SEED = 1;
    private static final Plan CLUSTERS = new Plan(Set.of(REGULAR), true);

    private final StringBuilder events = new StringBuilder();
    private double foreignShare;
    private final Machine machine =
            new Machine() {
                @Override
                public void settle() {}

                @Override
                public double foreignShare() {
                    return foreignShare;
                }
            };

    @Test
    void alternatesTheSidesAndWhoGoesFirst() throws Exception {
        StringBuilder order = new StringBuilder();

        compare(5, side(() -> order.append('o').length()), side(() -> order.append('r').length()));

        assertEquals("or" + "orroorroor", order.toString());
    }

    @Test
    void callsFewerThanThreeRoundsInvalid() throws Exception {
        assertEquals(
                List.of("a result needs at least 3 rounds of each side"),
                compare(2, side(() -> 1), side(() -> 2)).faults());
    }

    @Test
    void runsOneClusterAtATime() throws Exception {
        Side side = side(() -> 1);

        method(CLUSTERS, 3, 0)
                .compare(new Fake("o", side), List.of(new Fake("a", side), new Fake("b", side)));

        assertEquals("(o!)(a!)(b!)(b!)(a!)(o!)(o!)(a!)(b!)", events.toString());
    }

    @Test
    void keepsSingleBrokersUpAndChecksThemAtTheEnd() throws Exception {
        compare(3, side(() -> 1), side(() -> 1));

        assertEquals("(our side(the rival!!", events.toString());
    }

    @Test
    void warmsUpEachRunOfACluster() throws Exception {
        List<Pace> paces = new ArrayList<>();
        Side ours =
                pace -> {
                    paces.add(pace);
                    return sample(pace == HURRIED ? 100 : 1, 0);
                };

        List<Result> results =
                method(CLUSTERS, 2, 8)
                        .compare(new Fake("o", ours), List.of(new Fake("a", side(() -> 2))));

        assertEquals(List.of(HURRIED, REGULAR, HURRIED, REGULAR), paces);
        assertEquals(0.5, results.get(0).ratios().get(0).highest());
    }

    @Test
    void measuresTheFirstMinuteWithoutAWarmUp() throws Exception {
        List<Pace> paces = new ArrayList<>();
        Side compiling =
                pace -> {
                    paces.add(pace);
                    return sample(1, 0.5);
                };

        method(new Plan(Set.of(Pace.COLD), true), 2, 8)
                .compare(new Fake("o", compiling), List.of(new Fake("a", side(() -> 2))));

        assertEquals(List.of(Pace.COLD, Pace.COLD), paces);
    }

    @Test
    void joinsTheFiguresOfAllPaces() throws Exception {
        Side side =
                pace ->
                        pace == IDLE
                                ? new Sample(Map.of(Figure.IDLE_CPU, 7.0), 0, List.of())
                                : sample(3, 0);

        List<Result> results =
                method(new Plan(Set.of(REGULAR, IDLE), true), 3, 0)
                        .compare(new Fake("o", side), List.of(new Fake("a", side)));

        assertEquals(List.of(3.0, 7.0), results.get(0).ratios().stream().map(Ratio::ours).toList());
    }

    @Test
    void keepsTheOtherResultWhenOneRivalBreaksDown() throws Exception {
        Side broken =
                pace -> {
                    throw new IllegalStateException("gone");
                };

        List<Result> results =
                method(CLUSTERS, 3, 0)
                        .compare(
                                new Fake("o", side(() -> 1)),
                                List.of(new Fake("a", broken), new Fake("b", side(() -> 2))));

        assertEquals("(o!)(a)(b!)(b!)(o!)(o!)(b!)", events.toString());
        assertEquals(
                "a, round 1: java.lang.IllegalStateException: gone",
                results.get(0).faults().get(0));
        assertEquals(List.of(), results.get(1).faults());
        assertEquals(0.5, results.get(1).ratios().get(0).median());
    }

    @Test
    void dividesEachRoundByItsNeighbour() throws Exception {
        Result result = compare(5, costs(99, 1, 8, 3, 20, 5), costs(99, 10, 20, 10, 100, 10));

        assertEquals(new Ratio(Figure.SERVER_CPU, 5, 10, 0.3, 0.1, 0.5), result.ratios().get(0));
    }

    @Test
    void knowsWhetherMoreIsBetter() {
        assertEquals(Verdict.BEHIND, new Ratio(Figure.SERVER_CPU, 2, 1, 2, 1.5, 3).verdict());
        assertEquals(Verdict.AHEAD, new Ratio(Figure.RATE, 2, 1, 2, 1.5, 3).verdict());
        assertEquals(Verdict.AHEAD, new Ratio(Figure.SERVER_CPU, 1, 2, 0.5, 0.4, 0.6).verdict());
    }

    @Test
    void callsARangeThatIncludesOneATie() throws Exception {
        assertTrue(compare(5, costs(1, 1, 1, 9, 1, 1), side(() -> 9)).isTie());
    }

    @Test
    void callsALeadOfAFewPercentATie() throws Exception {
        assertTrue(compare(8, side(() -> 97), side(() -> 100)).isTie());
        assertFalse(compare(8, side(() -> 90), side(() -> 100)).isTie());
    }

    @Test
    void findsNoWinnerOnAMachineThatGetsSteadilySlower() throws Exception {
        Side drifting = side(new AtomicInteger()::incrementAndGet);

        assertTrue(compare(8, drifting, drifting).isTie());
    }

    @Test
    void seldomFindsAWinnerAmongEqualSides() throws Exception {
        Random random = new Random(SEED);
        Side noisy = side(() -> Math.exp(random.nextGaussian()));

        int winners = 0;
        for (int run = 0; run < 500; run++) {
            winners += compare(Method.DEFAULT_ROUNDS, noisy, noisy).isTie() ? 0 : 1;
        }

        assertTrue(winners <= 10, winners + " winners in 500 runs with seed " + SEED);
    }

    @Test
    void warmsUpUntilTheCompilersRestAtBothPaces() throws Exception {
        assertEquals(
                List.of(HURRIED, HURRIED, REGULAR, REGULAR),
                warmUp(Set.of(REGULAR), 0.5, 0.01, 0.2, 0.01));
    }

    @Test
    void repeatsNeitherTheSearchNorTheIdleTime() throws Exception {
        assertEquals(
                List.of(HURRIED, HIGHEST, IDLE, REGULAR, REGULAR),
                warmUp(Set.of(REGULAR, IDLE, HIGHEST), 0.01, 0.2, 0.2, 0.2, 0.01));
    }

    @Test
    void endsAWarmUpThatNeverRestsAtTheRegularPace() throws Exception {
        List<Pace> paces = warmUp(Set.of(REGULAR), 1, 1, 1, 1, 1, 1, 1, 1, 1);

        assertEquals(List.of(HURRIED, REGULAR, REGULAR, REGULAR), paces.subList(5, paces.size()));
    }

    @Test
    void hasNoDoubtsAboutWarmSidesOnAQuietMachine() throws Exception {
        assertEquals(List.of(), compare(8, side(() -> 1), side(() -> 2)).doubts());
    }

    @Test
    void saysWhatMakesAResultDoubtful() throws Exception {
        foreignShare = 0.4;

        Result result = compare(5, side(() -> 1), pace -> sample(1, 0.3));

        assertEquals(
                List.of(
                        "The compilers of the rival had not rested: they took 30 % during the regular load.",
                        "The machine was not quiet: others took up to 40 % of it.",
                        "With 5 rounds, one of two equal sides wins them all once in 16 runs."),
                result.doubts());
    }

    @Test
    void namesTheSideAndRoundOfAFault() throws Exception {
        AtomicInteger round = new AtomicInteger();
        Side lossy = pace -> round.incrementAndGet() == 4 ? sample(1, 0, "lost") : sample(1, 0);

        assertEquals(
                List.of("the rival, round 3: lost"), compare(5, side(() -> 1), lossy).faults());
    }

    private List<Pace> warmUp(Set<Pace> measured, double... compilerShares) throws Exception {
        List<Pace> paces = new ArrayList<>();
        Side side =
                pace -> {
                    paces.add(pace);
                    return sample(1, compilerShares[paces.size() - 1]);
                };
        method(new Plan(measured, true), 1, 8).compare(new Fake("side", side), List.of());
        return paces;
    }

    /** Single brokers, which have one round of warm-up. */
    private Result compare(int rounds, Side ours, Side rival) throws Exception {
        return method(new Plan(Set.of(REGULAR), false), rounds, 0)
                .compare(new Fake("our side", ours), List.of(new Fake("the rival", rival)))
                .get(0);
    }

    private Method method(Plan plan, int rounds, int warmUpRounds) {
        return new Method(plan, rounds, warmUpRounds, machine, line -> {});
    }

    /** Notes its start as "(name", its check as "!", and its end as ")". */
    private final class Fake implements Contender {
        private final String name;
        private final Side side;

        Fake(String name, Side side) {
            this.name = name;
            this.side = side;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Side start() {
            events.append('(').append(name);
            return side;
        }

        @Override
        public List<String> finish() {
            events.append('!');
            return List.of();
        }

        @Override
        public void close() {
            events.append(')');
        }
    }

    private static Side costs(double... costs) {
        return side(Arrays.stream(costs).iterator()::nextDouble);
    }

    private static Side side(DoubleSupplier cost) {
        return pace -> sample(cost.getAsDouble(), 0);
    }

    private static Sample sample(double cost, double compilerShare, String... faults) {
        return new Sample(Map.of(Figure.SERVER_CPU, cost), compilerShare, List.of(faults));
    }
}
