package io.apogeemq.compare.method;

import static io.apogeemq.compare.method.Pace.HURRIED;
import static io.apogeemq.compare.method.Pace.REGULAR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.compare.method.Ratio.Verdict;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.DoubleSupplier;
import org.junit.jupiter.api.Test;

class MethodTest {
    private static final long SEED = 1;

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

        method(5)
                .compare(
                        side(() -> order.append('o').length()),
                        side(() -> order.append('r').length()));

        assertEquals("orroorroor", order.toString());
    }

    @Test
    void refusesFewerThanFiveRounds() {
        assertThrows(IllegalArgumentException.class, () -> method(4));
    }

    @Test
    void dividesEachRoundByItsNeighbour() throws Exception {
        Result result = method(5).compare(costs(1, 8, 3, 20, 5), costs(10, 20, 10, 100, 10));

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
        assertTrue(method(5).compare(costs(1, 1, 9, 1, 1), side(() -> 9)).isTie());
    }

    @Test
    void callsALeadOfAFewPercentATie() throws Exception {
        assertTrue(method(8).compare(side(() -> 97), side(() -> 100)).isTie());
        assertFalse(method(8).compare(side(() -> 90), side(() -> 100)).isTie());
    }

    @Test
    void findsNoWinnerOnAMachineThatGetsSteadilySlower() throws Exception {
        Side drifting = side(new AtomicInteger()::incrementAndGet);

        assertTrue(method(8).compare(drifting, drifting).isTie());
    }

    @Test
    void seldomFindsAWinnerAmongEqualSides() throws Exception {
        Random random = new Random(SEED);
        Side noisy = side(() -> Math.exp(random.nextGaussian()));

        int winners = 0;
        for (int run = 0; run < 500; run++) {
            winners += method(Method.DEFAULT_ROUNDS).compare(noisy, noisy).isTie() ? 0 : 1;
        }

        assertTrue(winners <= 10, winners + " winners in 500 runs with seed " + SEED);
    }

    @Test
    void warmsUpUntilTheCompilersRestAtBothPaces() throws Exception {
        assertEquals(List.of(HURRIED, HURRIED, REGULAR, REGULAR), warmUp(0.5, 0.01, 0.2, 0.01));
    }

    @Test
    void endsAWarmUpThatNeverRestsAtTheRegularPace() throws Exception {
        List<Pace> paces = warmUp(1, 1, 1, 1, 1, 1, 1, 1);

        assertEquals(List.of(HURRIED, REGULAR, REGULAR), paces.subList(5, paces.size()));
    }

    @Test
    void hasNoDoubtsAboutWarmSidesOnAQuietMachine() throws Exception {
        assertEquals(List.of(), method(8).compare(side(() -> 1), side(() -> 2)).doubts());
    }

    @Test
    void saysWhatMakesAResultDoubtful() throws Exception {
        foreignShare = 0.4;

        Result result = method(5).compare(side(() -> 1), pace -> sample(1, 0.3));

        assertEquals(
                List.of(
                        "The compilers of the rival never rested: they took 30 % of its CPU time.",
                        "The machine was not quiet: others took up to 40 % of it.",
                        "With 5 rounds, one of two equal sides wins them all once in 16 runs."),
                result.doubts());
    }

    @Test
    void namesTheSideAndRoundOfAFault() throws Exception {
        AtomicInteger round = new AtomicInteger();
        Side lossy = pace -> round.incrementAndGet() == 3 ? sample(1, 0, "lost") : sample(1, 0);

        assertEquals(
                List.of("the rival, round 3: lost"),
                method(5).compare(side(() -> 1), lossy).faults());
    }

    private List<Pace> warmUp(double... compilerShares) throws Exception {
        List<Pace> paces = new ArrayList<>();
        method(5)
                .warmUp(
                        "side",
                        pace -> {
                            paces.add(pace);
                            return sample(1, compilerShares[paces.size() - 1]);
                        });
        return paces;
    }

    private Method method(int rounds) {
        return new Method(rounds, 8, machine, line -> {});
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
