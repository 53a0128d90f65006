package io.apogeemq.broker.filter.sql;

import java.util.List;
import java.util.function.Function;

/**
 * Operators that each take the result of the one before, as in {@code a = 1 <> FALSE IS NULL}. A
 * loop tests them, since a thousand nested calls can overflow the stack.
 *
 * <p>Threads: immutable.
 */
final class Chain implements Condition {
    private final Condition first;
    private final Condition[][] links; // of each operator: one for each truth of its left side

    /**
     * @param operators each builds its condition from its left side
     */
    Chain(Condition first, List<Function<Operand, Condition>> operators) {
        this.first = first;
        this.links = new Condition[operators.size()][Truth.values().length];
        for (Truth truth : Truth.values()) {
            Condition left = message -> truth; // not the literals, which have rules of their own
            for (int i = 0; i < links.length; i++) {
                links[i][truth.ordinal()] = operators.get(i).apply(left);
            }
        }
    }

    @Override
    public Truth test(PropertyValues message) {
        Truth truth = first.test(message);
        for (Condition[] link : links) {
            truth = link[truth.ordinal()].test(message);
        }
        return truth;
    }
}
