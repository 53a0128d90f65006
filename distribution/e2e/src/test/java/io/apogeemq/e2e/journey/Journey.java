package io.apogeemq.e2e.journey;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/** A test class whose methods are steps on one cluster, in their {@code @Order}. Each can also run alone. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(Journey.EndsAtAFailure.class)
public @interface Journey {
    /** A failed step leaves the cluster in no known state, so later steps would only repeat its failure. */
    final class EndsAtAFailure implements TestWatcher, ExecutionCondition {
        private String failed = "";

        @Override
        public void testFailed(ExtensionContext step, Throwable cause) {
            failed = step.getDisplayName();
        }

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext step) {
            return failed.isEmpty()
                    ? ConditionEvaluationResult.enabled("no step has failed")
                    : ConditionEvaluationResult.disabled("the step " + failed + " has failed");
        }
    }
}
