package io.apogeemq.compare.method;

import java.util.List;
import java.util.stream.Stream;

/**
 * The outcome of a comparison.
 *
 * @param doubts what must be said wherever the figures are quoted
 * @param faults why the figures must not be quoted at all
 */
public record Result(List<Ratio> ratios, List<String> doubts, List<String> faults) {
    public Result withFault(String fault) {
        return new Result(
                ratios, doubts, Stream.concat(faults.stream(), Stream.of(fault)).toList());
    }

    public boolean isTie() {
        return ratios.stream().allMatch(ratio -> ratio.verdict() == Ratio.Verdict.TIE);
    }
}
