package io.apogeemq.compare.method;

import java.io.Serializable;
import java.util.List;
import java.util.Map;

/**
 * What one side did in one round.
 *
 * @param compilerShare the part of the side's CPU time that went to JIT compilers
 * @param faults why the round does not count, such as messages that never arrived
 */
public record Sample(Map<Figure, Double> figures, double compilerShare, List<String> faults)
        implements Serializable {}
