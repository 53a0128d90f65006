package io.apogeemq.remoting.bind;

import static java.lang.annotation.ElementType.RECORD_COMPONENT;
import static java.lang.annotation.ElementType.TYPE;
import static java.lang.annotation.RetentionPolicy.RUNTIME;

import java.lang.annotation.Retention;
import java.lang.annotation.Target;

/** The annotations that say where the wire differs from the declaration of a record. */
public final class Wire {

    private Wire() {}

    /** The field has another name than the component. */
    @Retention(RUNTIME)
    @Target(RECORD_COMPONENT)
    public @interface Name {
        String value();
    }

    /**
     * The field may be missing. It is then read as the given value, or else as zero, an empty text
     * or an empty object. On a record, this holds for all components.
     */
    @Retention(RUNTIME)
    @Target({RECORD_COMPONENT, TYPE})
    public @interface Default {
        long value() default 0;

        String text() default "";

        boolean flag() default false;
    }

    /** The field may be missing, and is not written while it has its {@link Default}. */
    @Retention(RUNTIME)
    @Target(RECORD_COMPONENT)
    public @interface Sparse {}

    /** In a body, the component is a record whose own components stand in its place. */
    @Retention(RUNTIME)
    @Target(RECORD_COMPONENT)
    public @interface Inline {}

    /** The members of a body are written in the order of the components, not of the alphabet. */
    @Retention(RUNTIME)
    @Target(TYPE)
    public @interface InOrder {}

    /** A body also has the member "type" with this text, by which its reader chooses the record. */
    @Retention(RUNTIME)
    @Target(TYPE)
    public @interface Tag {
        String value();
    }
}
