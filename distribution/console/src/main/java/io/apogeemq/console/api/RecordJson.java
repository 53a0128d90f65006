package io.apogeemq.console.api;

import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.json.JsonOut;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.util.Base64;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * Writes a record as JSON, a member for each component. An empty optional is left out, bytes are
 * base64, and a {@link JsonBody} writes itself, as it does for {@code mqadmin --output json}.
 */
public final class RecordJson {
    private RecordJson() {}

    /** The value, which is a record or a map, as a body. */
    public static JsonBody of(Object value) {
        return out -> write(out, value);
    }

    private static void write(JsonOut out, Object value) {
        if (value instanceof String text) {
            out.value(text);
        } else if (value instanceof Double number) {
            out.value(number.doubleValue());
        } else if (value instanceof Number number) {
            out.value(number.longValue());
        } else if (value instanceof Boolean flag) {
            out.value(flag.booleanValue());
        } else if (value instanceof Enum<?>) {
            out.value(Components.word(value));
        } else if (value instanceof Instant) {
            out.value(value.toString());
        } else if (value instanceof byte[] bytes) {
            out.value(Base64.getEncoder().encodeToString(bytes));
        } else if (value instanceof JsonBody body) {
            out.value(body);
        } else if (value instanceof Collection<?> elements) {
            out.beginArray();
            elements.forEach(element -> write(out, element));
            out.endArray();
        } else if (value instanceof Map<?, ?> map) {
            out.beginObject();
            map.forEach((key, member) -> write(out.name(key.toString()), member));
            out.endObject();
        } else if (value instanceof Record) {
            out.beginObject();
            for (RecordComponent component : Components.shown(value.getClass())) {
                present(read(component, value))
                        .ifPresent(member -> write(out.name(component.getName()), member));
            }
            out.endObject();
        } else {
            throw new IllegalArgumentException("no JSON for " + value.getClass());
        }
    }

    private static Optional<?> present(Object value) {
        if (value instanceof OptionalLong number) {
            return number.stream().boxed().findAny();
        }
        if (value instanceof OptionalInt number) {
            return number.stream().boxed().findAny();
        }
        if (value instanceof OptionalDouble number) {
            return number.stream().boxed().findAny();
        }
        return value instanceof Optional<?> optional ? optional : Optional.of(value);
    }

    private static Object read(RecordComponent component, Object record) {
        try {
            return component.getAccessor().invoke(record);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read " + component, e);
        }
    }
}
