package io.apogeemq.remoting.json;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.RecordShape;
import io.apogeemq.remoting.bind.Wire;
import io.apogeemq.remoting.bind.WireField;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Writes a {@link BoundBody}. */
final class BodyWriter {

    private BodyWriter() {}

    static void writeRecord(Object record, JsonOut out) {
        Class<?> type = record.getClass();
        Map<String, Object> members =
                type.isAnnotationPresent(Wire.InOrder.class)
                        ? new LinkedHashMap<>()
                        : new TreeMap<>();
        collect(record, members);
        Wire.Tag tag = type.getAnnotation(Wire.Tag.class);
        if (tag != null) {
            members.put("type", tag.value());
        }
        writeEntries(members, out);
    }

    private static void collect(Object record, Map<String, Object> members) {
        for (WireField field : RecordShape.of(record.getClass()).fields()) {
            Object value = Objects.requireNonNull(field.valueIn(record), field.name());
            if (field.isInline()) {
                collect(value, members);
            } else if (!field.isSparse()
                    || !value.equals(BodyReader.readMember(field, JsonObject.EMPTY))) {
                members.put(field.name(), value);
            }
        }
    }

    private static void writeEntries(Map<?, ?> entries, JsonOut out) {
        out.beginObject();
        for (Map.Entry<?, ?> entry : entries.entrySet()) {
            if (entry.getKey() instanceof Number number) {
                out.integerKey(number.longValue());
            } else if (entry.getKey() instanceof MessageQueue queue) {
                out.objectKey(key -> writeRecord(queue, key));
            } else {
                out.name(text(entry.getKey()));
            }
            write(entry.getValue(), out);
        }
        out.endObject();
    }

    private static void write(Object value, JsonOut out) {
        if (value instanceof Double number) {
            out.value(number.doubleValue());
        } else if (value instanceof Number number) {
            out.value(number.longValue());
        } else if (value instanceof Boolean flag) {
            out.value(flag.booleanValue());
        } else if (value instanceof JsonBody body) {
            body.write(out);
        } else if (value instanceof MessageQueue) {
            writeRecord(value, out);
        } else if (value instanceof Optional<?> optional) {
            write(optional.orElseThrow(), out);
        } else if (value instanceof OptionalLong optional) {
            out.value(optional.orElseThrow());
        } else if (value instanceof Map<?, ?> map) {
            writeEntries(new TreeMap<>(map), out);
        } else if (value instanceof Collection<?> elements) {
            out.beginArray();
            for (Object element : elements) {
                write(element, out);
            }
            out.endArray();
        } else {
            out.value(text(value));
        }
    }

    private static String text(Object value) {
        if (value instanceof Enum<?> constant) {
            return WireEnum.wireNameOf(constant);
        }
        if (!(value instanceof String)) {
            BodyReader.factoryOf(value.getClass()); // refuses what could not be read again
        }
        return value.toString();
    }
}
