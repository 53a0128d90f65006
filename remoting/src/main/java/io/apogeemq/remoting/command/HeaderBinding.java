package io.apogeemq.remoting.command;

import io.apogeemq.remoting.bind.RecordShape;
import io.apogeemq.remoting.bind.WireField;
import java.util.Optional;

/** Reads and writes the fields of a {@link BoundHeader}, in the order of its components. */
final class HeaderBinding {

    private HeaderBinding() {}

    static <T> T read(Class<T> type, HeaderFields in) {
        return type.cast(RecordShape.of(type).read(field -> read(field, in)));
    }

    private static Object read(WireField field, HeaderFields in) {
        String name = field.name();
        if (field.isOptional()) {
            return Optional.ofNullable(in.stringOrNull(name));
        }
        if (!field.isRequired() && !in.has(name)) {
            return field.scalarDefault();
        }
        if (field.type() == int.class) {
            return in.requireInt(name);
        }
        if (field.type() == long.class) {
            return in.requireLong(name);
        }
        return field.type() == boolean.class ? in.booleanOr(name, false) : in.requireString(name);
    }

    static void write(BoundHeader header, HeaderWriter out) {
        for (WireField field : RecordShape.of(header.getClass()).fields()) {
            Object value = field.valueIn(header);
            if (value instanceof Optional<?> optional) {
                out.put(field.name(), (String) optional.orElse(null));
            } else if (!field.isSparse() || !value.equals(field.scalarDefault())) {
                out.put(field.name(), value == null ? null : value.toString());
            }
        }
    }
}
