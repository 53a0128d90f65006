package io.apogeemq.compare.method;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The one method of all scenarios: warm sides take turns, and neighbouring turns are compared. */
public final class Method {
    public static final int MIN_ROUNDS = 3;

    /** One of two equal sides wins all of 5 rounds once in 16 runs, and all of 8 once in 128. */
    public static final int DEFAULT_ROUNDS = 8;

    private static final double RESTING_COMPILER_SHARE = 0.05;
    private static final double QUIET_FOREIGN_SHARE = 0.10;

    /**
     * @param paces each turn has a round at each of them
     * @param isCluster whether each turn is a whole run, from the start of the servers to their end.
     *     An idle cluster would take the cores from the measured one
     */
    public record Plan(Set<Pace> paces, boolean isCluster) {}

    private final Plan plan;
    private final int rounds;
    private final int maxWarmUpRounds;
    private final Machine machine;
    private final Consumer<String> progress;

    public Method(
            Plan plan,
            int rounds,
            int maxWarmUpRounds,
            Machine machine,
            Consumer<String> progress) {
        this.plan = plan;
        this.rounds = rounds;
        this.maxWarmUpRounds = maxWarmUpRounds;
        this.machine = machine;
        this.progress = progress;
    }

    /** Returns a result for each rival. The caller closes the contenders. */
    public List<Result> compare(Contender ourSide, List<? extends Contender> rivalSides)
            throws Exception {
        Turns ours = new Turns(ourSide);
        List<Turns> rivals = rivalSides.stream().map(Turns::new).toList();
        List<Turns> order = new ArrayList<>(rivals);
        order.add(0, ours); // the first one has the coldest client
        if (!plan.isCluster()) {
            for (Turns side : order) {
                side.start();
                side.measure(side.name + ", warm-up", maxWarmUpRounds);
            }
        }
        double foreignShare = 0;
        machine.foreignShare();
        for (int turn = 1; turn <= rounds; turn++) {
            for (Turns side : order) {
                side.take(turn);
            }
            // If one side always came first, a steady drift would favour it in every pair.
            Collections.reverse(order);
            foreignShare = Math.max(foreignShare, machine.foreignShare());
        }
        List<Result> results = new ArrayList<>();
        for (Turns rival : rivals) {
            results.add(result(ours, rival, foreignShare));
        }
        return results;
    }

    private Result result(Turns ours, Turns rival, double foreignShare) {
        List<String> doubts = new ArrayList<>(ours.unrest());
        doubts.addAll(rival.unrest());
        if (foreignShare > QUIET_FOREIGN_SHARE) {
            doubts.add(
                    "The machine was not quiet: others took up to "
                            + percent(foreignShare)
                            + " of it.");
        }
        List<String> faults = new ArrayList<>(ours.faults);
        faults.addAll(rival.faults);
        int pairs = Math.min(ours.taken.size(), rival.taken.size());
        if (pairs < MIN_ROUNDS) {
            faults.add("a result needs at least " + MIN_ROUNDS + " rounds of each side");
        } else if (pairs < DEFAULT_ROUNDS) {
            doubts.add(
                    "With %d rounds, one of two equal sides wins them all once in %d runs."
                            .formatted(pairs, 1 << (pairs - 1)));
        }
        List<Ratio> ratios = new ArrayList<>();
        for (Figure figure : pairs == 0 ? Set.<Figure>of() : figures(ours.taken.get(0)).keySet()) {
            ratios.add(Ratio.of(figure, ours.values(figure, pairs), rival.values(figure, pairs)));
        }
        return new Result(ratios, doubts, faults);
    }

    private static Map<Figure, Double> figures(Map<Pace, Sample> turn) {
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        turn.values().forEach(sample -> figures.putAll(sample.figures()));
        return figures;
    }

    public static boolean isResting(Sample sample) {
        return sample.compilerShare() < RESTING_COMPILER_SHARE;
    }

    private static String percent(double share) {
        return Math.round(100 * share) + " %";
    }

    /** The turns of one side. */
    private final class Turns {
        private final Contender contender;
        private final String name;
        private final List<Map<Pace, Sample>> taken = new ArrayList<>();
        private final List<String> faults = new ArrayList<>();
        private Side side;

        Turns(Contender contender) {
            this.contender = contender;
            this.name = contender.name();
        }

        void start() throws Exception {
            progress.accept("starting " + name);
            side = contender.start();
        }

        /** A side that breaks down takes no more turns, and the others keep their figures. */
        void take(int turn) {
            if (taken.size() < turn - 1) {
                return;
            }
            String title = name + ", round " + turn;
            try {
                if (plan.isCluster()) {
                    start();
                }
                Map<Pace, Sample> samples = measure(title, plan.isCluster() ? maxWarmUpRounds : 0);
                boolean isLast = plan.isCluster() || turn == rounds;
                Stream.concat(
                                samples.values().stream().flatMap(it -> it.faults().stream()),
                                isLast ? contender.finish().stream() : Stream.empty())
                        .forEach(fault -> faults.add(title + ": " + fault));
                taken.add(samples);
            } catch (Exception e) {
                e.printStackTrace();
                faults.add(title + ": " + e);
            } finally {
                if (plan.isCluster()) {
                    contender.close();
                }
            }
        }

        /** Spends spare rounds until the compilers rest, first in a hurry and then at each pace. */
        Map<Pace, Sample> measure(String title, int spareRounds) throws Exception {
            int spare = plan.paces().contains(Pace.COLD) ? 0 : spareRounds;
            while (spare > spareRounds / 4) {
                spare--;
                if (isResting(run(title, Pace.HURRIED))) {
                    break;
                }
            }
            Map<Pace, Sample> samples = new EnumMap<>(Pace.class);
            for (Pace pace : new TreeSet<>(plan.paces())) {
                Sample sample = run(title, pace);
                // A search is as long as several rounds, and idle time warms nothing up.
                boolean warmsUp = pace != Pace.HIGHEST && pace != Pace.IDLE;
                while (warmsUp && spare > 0 && !isResting(sample)) {
                    spare--;
                    sample = run(title, pace);
                }
                samples.put(pace, sample);
            }
            return samples;
        }

        private Sample run(String title, Pace pace) throws Exception {
            machine.settle();
            Sample sample = side.round(pace);
            progress.accept(title + ", " + pace.title() + ": " + sample.summary());
            return sample;
        }

        double[] values(Figure figure, int turns) {
            return taken.stream().limit(turns).mapToDouble(it -> figures(it).get(figure)).toArray();
        }

        List<String> unrest() {
            List<String> doubts = new ArrayList<>();
            for (Pace pace : taken.isEmpty() ? Set.<Pace>of() : taken.get(0).keySet()) {
                double share =
                        Ratio.medianOf(
                                taken.stream()
                                        .mapToDouble(it -> it.get(pace).compilerShare())
                                        .toArray());
                if (share >= RESTING_COMPILER_SHARE && pace != Pace.COLD) {
                    doubts.add(
                            "The compilers of %s had not rested: they took %s during %s."
                                    .formatted(name, percent(share), pace.title()));
                }
            }
            return doubts;
        }
    }
}
