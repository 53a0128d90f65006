package io.apogeemq.admin.operations.growth;

import io.apogeemq.remoting.protocol.growth.GrowthPlan;
import io.apogeemq.remoting.protocol.growth.TopicChange;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * One step of an {@link Operation}. Both of its parts may be run again at any time.
 *
 * @param words for the operator
 * @param preparation waits until the step is safe, and returns the plan with new notes
 * @param change what a broker, given by name, does as it records the step
 */
record Step(
        String words,
        UnaryOperator<GrowthPlan> preparation,
        Function<String, Optional<TopicChange>> change) {

    /** A step that changes no topic. */
    static Step of(String words, UnaryOperator<GrowthPlan> preparation) {
        return new Step(words, preparation, broker -> Optional.empty());
    }

    /** A preparation that notes nothing. */
    static UnaryOperator<GrowthPlan> after(Runnable work) {
        return plan -> {
            work.run();
            return plan;
        };
    }
}
