package io.apogeemq.e2e;

import io.apogeemq.common.GateOnly;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** A test of the release gate that runs only with {@code -Pnightly}, or with {@code -Dnightly=true}. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@GateOnly
@EnabledIfSystemProperty(named = "nightly", matches = "true")
public @interface Nightly {
    /** For tests that play more cases at night. */
    boolean IS_ON = Boolean.getBoolean("nightly");
}
