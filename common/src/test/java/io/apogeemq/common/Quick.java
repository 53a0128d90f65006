package io.apogeemq.common;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** A live or end-to-end test that {@code run-tests} runs. It is cheap, and needs no tool and no root. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("quick")
@net.jqwik.api.Tag("quick")
public @interface Quick {}
