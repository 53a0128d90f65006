package io.apogeemq.remoting.json;

import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.bind.RecordShape;
import io.apogeemq.remoting.bind.WireField;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Makes a {@link BoundBody} of a parsed object. Only the declared types decide what is created,
 * never the input.
 */
final class BodyReader {

    private static final Map<Class<?>, Method> FACTORIES = new ConcurrentHashMap<>();

    private BodyReader() {}

    static <T> T readRecord(Class<T> type, JsonObject in) {
        return type.cast(RecordShape.of(type).read(field -> readMember(field, in)));
    }

    static Object readMember(WireField field, JsonObject in) {
        if (field.isInline()) {
            return readRecord(field.type(), in);
        }
        JsonValue value = in.member(field.name());
        if (value.isAbsent() && !field.isRequired() && !field.isOptional()) {
            value = new JsonValue(field.name(), defaultOf(field));
        }
        WireEnum.Of names = field.component().getAnnotation(WireEnum.Of.class);
        if (names != null) {
            value = new JsonValue(field.name(), names.value().nameOf(value.asString()));
        }
        return read(field.component().getGenericType(), value);
    }

    private static Object defaultOf(WireField field) {
        Class<?> type = field.type();
        if (Map.class.isAssignableFrom(type) || JsonBody.class.isAssignableFrom(type)) {
            return JsonObject.EMPTY;
        }
        return Collection.class.isAssignableFrom(type) ? JsonArray.EMPTY : field.scalarDefault();
    }

    private static Object read(Type type, JsonValue value) {
        if (type == String.class) {
            return value.asString();
        } else if (type == long.class || type == Long.class) {
            return value.asLong();
        } else if (type == int.class || type == Integer.class) {
            return value.asInt();
        } else if (type == boolean.class || type == Boolean.class) {
            return value.asBoolean();
        } else if (type == double.class || type == Double.class) {
            return value.asDouble();
        } else if (type == OptionalLong.class) {
            return value.isAbsent() ? OptionalLong.empty() : OptionalLong.of(value.asLong());
        } else if (type instanceof ParameterizedType generic) {
            return readContainer(generic.getRawType(), generic.getActualTypeArguments(), value);
        }
        return readOwnType((Class<?>) type, value);
    }

    private static Object readContainer(Type kind, Type[] of, JsonValue value) {
        if (kind == Optional.class) {
            return value.isAbsent() ? Optional.empty() : Optional.of(read(of[0], value));
        }
        if (kind == Map.class || kind == SortedMap.class) {
            Map<?, ?> map = value.asObject().toMap(key -> read(of[0], key), it -> read(of[1], it));
            return kind == Map.class ? map : new TreeMap<>(map);
        }
        List<?> list = value.asArray().toList(it -> read(of[0], it));
        if (kind == List.class) {
            return list;
        }
        return kind == SortedSet.class ? new TreeSet<>(list) : new LinkedHashSet<>(list);
    }

    private static Object readOwnType(Class<?> type, JsonValue value) {
        if (BoundBody.class.isAssignableFrom(type) || type == MessageQueue.class) {
            return readRecord(type, value.asObject());
        }
        Object form = JsonBody.class.isAssignableFrom(type) ? value.asObject() : value.asString();
        try {
            return factoryOf(type).invoke(null, form);
        } catch (ReflectiveOperationException e) {
            throw RecordShape.unchecked(e);
        }
    }

    /** The static method by which a type reads itself. Throws if it has none. */
    static Method factoryOf(Class<?> type) {
        return FACTORIES.computeIfAbsent(type, BodyReader::findFactory);
    }

    private static Method findFactory(Class<?> type) {
        Class<?> form = JsonBody.class.isAssignableFrom(type) ? JsonObject.class : String.class;
        for (String name : List.of("read", "named", "parse", "valueOf")) {
            try {
                Method factory = type.getDeclaredMethod(name, form);
                factory.setAccessible(true);
                return factory;
            } catch (NoSuchMethodException e) {
                // The type may have the next one.
            }
        }
        throw new IllegalArgumentException(type + " has no JSON form: implement BoundBody");
    }
}
