package io.apogeemq.store.crash;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Timeout;

/** Lifts JUnit's default timeout, since a range may have any length. {@link SeedRuns} limits each seed instead. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Timeout(value = 365, unit = TimeUnit.DAYS)
public @interface ManySeeds {}
