package io.apogeemq.compare.method;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The one method of all scenarios: warm both sides up, and then alternate their rounds. */
public final class Method {
    public static final int MIN_ROUNDS = 5;

    /** One of two equal sides wins all of 5 rounds once in 16 runs, and all of 8 once in 128. */
    public static final int DEFAULT_ROUNDS = 8;

    private static final double RESTING_COMPILER_SHARE = 0.05;
    private static final double QUIET_FOREIGN_SHARE = 0.10;

    private final int rounds;
    private final int maxWarmUpRounds;
    private final Machine machine;
    private final Consumer<String> progress;

    public Method(int rounds, int maxWarmUpRounds, Machine machine, Consumer<String> progress) {
        if (rounds < MIN_ROUNDS) {
            throw new IllegalArgumentException(
                    "a comparison needs at least " + MIN_ROUNDS + " rounds");
        }
        this.rounds = rounds;
        this.maxWarmUpRounds = maxWarmUpRounds;
        this.machine = machine;
        this.progress = progress;
    }

    /** Runs a side until its compilers rest, first in a hurry and then at its regular pace. */
    public void warmUp(String name, Side side) throws Exception {
        Pace pace = Pace.HURRIED;
        for (int round = 1; round <= maxWarmUpRounds; round++) {
            if (round > maxWarmUpRounds * 3 / 4) {
                pace = Pace.REGULAR;
            }
            Sample sample = run(name + ", warm-up " + round, side, pace);
            if (sample.compilerShare() < RESTING_COMPILER_SHARE) {
                if (pace == Pace.REGULAR && sample.faults().isEmpty()) {
                    return;
                }
                pace = Pace.REGULAR;
            }
        }
    }

    public Result compare(Side ourSide, Side rivalSide) throws Exception {
        Rounds ours = new Rounds("our side", ourSide);
        Rounds rival = new Rounds("the rival", rivalSide);
        double foreignShare = 0;
        machine.foreignShare();
        for (int pair = 0; pair < rounds; pair++) {
            // If one side always came first, a steady drift would favour it in every pair.
            for (Rounds side : pair % 2 == 0 ? List.of(ours, rival) : List.of(rival, ours)) {
                side.runNext();
            }
            foreignShare = Math.max(foreignShare, machine.foreignShare());
        }

        List<String> doubts = new ArrayList<>();
        ours.unrest().ifPresent(doubts::add);
        rival.unrest().ifPresent(doubts::add);
        if (foreignShare > QUIET_FOREIGN_SHARE) {
            doubts.add(
                    "The machine was not quiet: others took up to "
                            + percent(foreignShare)
                            + " of it.");
        }
        if (rounds < DEFAULT_ROUNDS) {
            doubts.add(
                    "With %d rounds, one of two equal sides wins them all once in %d runs."
                            .formatted(rounds, 1 << (rounds - 1)));
        }
        List<Ratio> ratios =
                ours.samples.get(0).figures().keySet().stream()
                        .sorted()
                        .map(figure -> Ratio.of(figure, ours.values(figure), rival.values(figure)))
                        .toList();
        return new Result(
                ratios,
                doubts,
                Stream.concat(ours.faults.stream(), rival.faults.stream()).toList());
    }

    private Sample run(String title, Side side, Pace pace) throws Exception {
        machine.settle();
        Sample sample = side.round(pace);
        StringBuilder line =
                new StringBuilder(title + ": compilers " + percent(sample.compilerShare()));
        new EnumMap<>(sample.figures())
                .forEach(
                        (figure, value) ->
                                line.append(
                                        String.format(Locale.ROOT, ", %s %.3f", figure, value)));
        sample.faults().forEach(fault -> line.append("; ").append(fault));
        progress.accept(line.toString());
        return sample;
    }

    private static String percent(double share) {
        return Math.round(100 * share) + " %";
    }

    /** The measured rounds of one side. */
    private final class Rounds {
        private final String name;
        private final Side side;
        private final List<Sample> samples = new ArrayList<>();
        private final List<String> faults = new ArrayList<>();

        Rounds(String name, Side side) {
            this.name = name;
            this.side = side;
        }

        void runNext() throws Exception {
            String title = name + ", round " + (samples.size() + 1);
            Sample sample = run(title, side, Pace.REGULAR);
            samples.add(sample);
            sample.faults().forEach(fault -> faults.add(title + ": " + fault));
        }

        double[] values(Figure figure) {
            return samples.stream().mapToDouble(sample -> sample.figures().get(figure)).toArray();
        }

        Optional<String> unrest() {
            double share =
                    Ratio.medianOf(samples.stream().mapToDouble(Sample::compilerShare).toArray());
            if (share < RESTING_COMPILER_SHARE) {
                return Optional.empty();
            }
            return Optional.of(
                    "The compilers of %s never rested: they took %s of its CPU time."
                            .formatted(name, percent(share)));
        }
    }
}
