package io.apogeemq.common;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/**
 * A test class that uses sockets or processes, or waits in real time. {@code run-tests} leaves it to
 * {@code .ci/run} unless it is {@link Quick}. A class whose name ends in {@code IT} needs no such tag.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Tag("live")
@net.jqwik.api.Tag("live")
public @interface Live {}
