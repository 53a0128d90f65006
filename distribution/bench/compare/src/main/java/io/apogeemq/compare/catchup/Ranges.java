package io.apogeemq.compare.catchup;

import io.apogeemq.compare.method.Figure;
import io.apogeemq.compare.method.Ratio;
import io.apogeemq.compare.method.Sample;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/** A table with the median and the range of each figure. The measure of a drain is the disk, so it has no ratios. */
final class Ranges {
    private final Map<String, List<Sample>> rows = new TreeMap<>();
    private final List<String> faults = new ArrayList<>();

    void add(String row, Sample sample) {
        rows.computeIfAbsent(row, any -> new ArrayList<>()).add(sample);
        sample.faults().forEach(fault -> addFault(row + ": " + fault));
    }

    void addFault(String fault) {
        faults.add(fault);
    }

    boolean isValid() {
        return faults.isEmpty();
    }

    String markdown() {
        Set<Figure> columns = EnumSet.noneOf(Figure.class);
        rows.values().forEach(samples -> columns.addAll(samples.get(0).figures().keySet()));
        StringBuilder text = new StringBuilder("| |");
        columns.forEach(figure -> text.append(' ').append(figure.title()).append(" |"));
        text.append(" compilers, % |\n|").append("---|".repeat(columns.size() + 2)).append('\n');
        rows.forEach(
                (row, samples) -> {
                    text.append("| ").append(row).append(" |");
                    for (Figure figure : columns) {
                        text.append(
                                samples.get(0).figures().containsKey(figure)
                                        ? cell(samples, it -> it.figures().get(figure))
                                        : " |");
                    }
                    text.append(cell(samples, it -> Math.rint(100 * it.compilerShare())))
                            .append('\n');
                });
        faults.forEach(fault -> text.append("\nINVALID: ").append(fault));
        return text.toString();
    }

    private static String cell(List<Sample> samples, ToDoubleFunction<Sample> figure) {
        double[] sorted = samples.stream().mapToDouble(figure).sorted().toArray();
        return " %s (%s–%s) |"
                .formatted(
                        Figure.number(Ratio.medianOf(sorted)),
                        Figure.number(sorted[0]),
                        Figure.number(sorted[sorted.length - 1]));
    }
}
