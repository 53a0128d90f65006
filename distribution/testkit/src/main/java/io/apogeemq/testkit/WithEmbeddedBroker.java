package io.apogeemq.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs an {@link EmbeddedBroker} for a JUnit test class and its nested classes. Constructors, tests
 * and lifecycle methods get it by a parameter of that type.
 *
 * <pre>{@code
 * @WithEmbeddedBroker(topics = "orders", groups = "billing")
 * class BillingTest {
 *     @Test
 *     void billsAnOrder(EmbeddedBroker broker) { ... }
 * }
 * }</pre>
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(EmbeddedBrokerExtension.class)
public @interface WithEmbeddedBroker {
    /** Topics that exist from the start, with four queues each. */
    String[] topics() default {};

    /** Consumer groups that exist from the start, with their retry and dead-letter topics. */
    String[] groups() default {};

    /** Paths of YAML files for {@link EmbeddedBroker#apply}, from the working directory. */
    String[] apply() default {};

    /** Settings of the broker, each as {@code key=value}. */
    String[] settings() default {};

    /**
     * System properties that hold the NameServer's address while the class runs: by default those
     * that Apache's Spring starter and both clients read. Classes that run in parallel must set none.
     */
    String[] addressProperties() default {"rocketmq.name-server", "rocketmq.namesrv.addr"};

    /**
     * Whether the broker runs until all tests have ended, and serves every class that says so and has
     * the same settings. For Spring, which keeps an application context from class to class.
     */
    boolean shared() default false;
}
