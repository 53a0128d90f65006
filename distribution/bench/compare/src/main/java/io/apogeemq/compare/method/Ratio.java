package io.apogeemq.compare.method;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * One figure of both sides. Each round of ours is divided by the rival's round next to it, so a
 * drift of the machine's speed cancels out.
 *
 * @param ours the median of our rounds
 * @param rival the median of the rival's rounds
 * @param median of the ratios, which range from {@code lowest} to {@code highest}
 */
public record Ratio(
        Figure figure, double ours, double rival, double median, double lowest, double highest) {
    /** Two JVMs of one program compile it differently, and that lasts for all their rounds. */
    private static final double SMALLEST_LEAD = 1.05;

    public enum Verdict {
        AHEAD,
        TIE,
        BEHIND
    }

    static Ratio of(Figure figure, double[] ours, double[] rival) {
        double[] ratios =
                IntStream.range(0, ours.length)
                        .mapToDouble(i -> ours[i] / rival[i])
                        .sorted()
                        .toArray();
        return new Ratio(
                figure,
                medianOf(ours),
                medianOf(rival),
                medianOf(ratios),
                ratios[0],
                ratios[ratios.length - 1]);
    }

    public static double medianOf(double[] values) {
        double[] sorted = Arrays.stream(values).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    public Verdict verdict() {
        boolean isHigher = lowest > 1 && median > SMALLEST_LEAD;
        boolean isLower = highest < 1 && median < 1 / SMALLEST_LEAD;
        if (!isHigher && !isLower) {
            return Verdict.TIE;
        }
        return isHigher == figure.isMoreBetter() ? Verdict.AHEAD : Verdict.BEHIND;
    }
}
