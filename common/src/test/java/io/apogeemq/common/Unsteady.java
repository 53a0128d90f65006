package io.apogeemq.common;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test that has needed a second try in two builds, and is not mended yet. Only the release gate runs
 * it. Never put this on a check for lost messages, order, duplicates or access.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("gate")
@net.jqwik.api.Tag("gate")
public @interface Unsteady {}
