package io.apogeemq.compare.method;

import java.io.Serializable;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * What one side did in one round.
 *
 * @param compilerShare the part of the side's CPU time that went to JIT compilers
 * @param faults why the round does not count, such as messages that never arrived
 */
public record Sample(Map<Figure, Double> figures, double compilerShare, List<String> faults)
        implements Serializable {
    public String summary() {
        StringBuilder line =
                new StringBuilder("compilers " + Math.round(100 * compilerShare) + " %");
        new TreeMap<>(figures)
                .forEach(
                        (figure, value) ->
                                line.append(
                                        String.format(Locale.ROOT, ", %s %.3f", figure, value)));
        faults.forEach(fault -> line.append("; ").append(fault));
        return line.toString();
    }
}
