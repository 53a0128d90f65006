package io.apogeemq.remoting.command;

import io.apogeemq.remoting.bind.RecordShape;
import java.util.Objects;

/**
 * A record whose components are the fields of a header, by the rules of {@link
 * io.apogeemq.remoting.bind}. {@link HeaderFields#as} reads it.
 *
 * <p>A component is a String, an int, a long, a boolean or an optional String.
 */
public interface BoundHeader extends CommandHeader {

    @Override
    default void write(HeaderWriter out) {
        HeaderBinding.write(this, out);
    }

    @Override
    default void requireValues() {
        RecordShape.of(getClass())
                .fields()
                .forEach(field -> Objects.requireNonNull(field.valueIn(this), field.name()));
    }
}
