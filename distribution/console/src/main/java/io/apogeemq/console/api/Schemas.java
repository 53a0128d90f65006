package io.apogeemq.console.api;

import io.apogeemq.remoting.json.JsonBody;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** The JSON schemas of Java types, as {@link RecordJson} writes them. Confined to one thread. */
final class Schemas {
    private static final Set<Class<?>> OPTIONALS =
            Set.of(Optional.class, OptionalInt.class, OptionalLong.class, OptionalDouble.class);
    private static final Set<Class<?>> WHOLE =
            Set.of(
                    int.class,
                    long.class,
                    Integer.class,
                    Long.class,
                    OptionalInt.class,
                    OptionalLong.class);
    private static final Set<Class<?>> DECIMAL =
            Set.of(double.class, Double.class, OptionalDouble.class);

    private final SortedMap<String, Object> named = new TreeMap<>();
    private final Map<Class<?>, String> names = new HashMap<>();

    /** An object with these names and values, in this order. */
    static Map<String, Object> object(Object... namesAndValues) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            object.put((String) namesAndValues[i], namesAndValues[i + 1]);
        }
        return object;
    }

    /** The schemas that others refer to. */
    SortedMap<String, Object> named() {
        return named;
    }

    Map<String, Object> of(Type type) {
        return of(type, Map.of());
    }

    /** The schema of a component, with what its annotations say. */
    Map<String, Object> of(RecordComponent component, Map<Type, Type> variables) {
        Map<String, Object> schema = of(component.getGenericType(), variables);
        Optional.ofNullable(component.getAnnotation(Doc.class))
                .ifPresent(doc -> schema.put("description", doc.value()));
        Optional.ofNullable(component.getAnnotation(Default.class))
                .ifPresent(text -> schema.put("default", typed(schema, text.value())));
        Range range = component.getAnnotation(Range.class);
        if (range != null) {
            schema.put("minimum", range.min());
            if (range.max() != Long.MAX_VALUE) {
                schema.put("maximum", range.max());
            }
        }
        return schema;
    }

    private static Object typed(Map<String, Object> schema, String text) {
        return switch (String.valueOf(schema.get("type"))) {
            case "integer" -> Long.valueOf(text);
            case "boolean" -> Boolean.valueOf(text);
            default -> text;
        };
    }

    private Map<String, Object> of(Type type, Map<Type, Type> variables) {
        if (type instanceof TypeVariable<?>) {
            return of(variables.get(type));
        }
        if (type instanceof WildcardType wildcard) {
            return of(wildcard.getUpperBounds()[0], variables);
        }
        if (!(type instanceof ParameterizedType generic)) {
            return ofClass((Class<?>) type);
        }
        Class<?> raw = (Class<?>) generic.getRawType();
        Type[] arguments = generic.getActualTypeArguments();
        if (raw == Optional.class) {
            return of(arguments[0], variables);
        }
        if (Collection.class.isAssignableFrom(raw)) {
            return object("type", "array", "items", of(arguments[0], variables));
        }
        if (Map.class.isAssignableFrom(raw)) {
            return object("type", "object", "additionalProperties", of(arguments[1], variables));
        }
        Map<Type, Type> bound = new HashMap<>();
        for (int i = 0; i < arguments.length; i++) {
            bound.put(raw.getTypeParameters()[i], arguments[i]);
        }
        return ofRecord(raw, bound);
    }

    private Map<String, Object> ofClass(Class<?> type) {
        if (type == String.class) {
            return object("type", "string");
        }
        if (WHOLE.contains(type)) {
            return object("type", "integer", "format", "int64");
        }
        if (DECIMAL.contains(type)) {
            return object("type", "number");
        }
        if (type == boolean.class || type == Boolean.class) {
            return object("type", "boolean");
        }
        if (type.isEnum()) {
            return object("type", "string", "enum", Components.words(type));
        }
        if (type == Instant.class) {
            return object("type", "string", "format", "date-time");
        }
        if (type == byte[].class) {
            return object("type", "string", "contentEncoding", "base64");
        }
        if (JsonBody.class.isAssignableFrom(type)) {
            return object("type", "object");
        }
        return object("$ref", "#/components/schemas/" + nameOf(type));
    }

    private String nameOf(Class<?> type) {
        if (!names.containsKey(type)) {
            String name = type.getName().replaceFirst(".*\\.(\\w+\\.[^.]+)$", "$1");
            names.put(type, name.replace('$', '.'));
            named.put(names.get(type), ofRecord(type, Map.of()));
        }
        return names.get(type);
    }

    private Map<String, Object> ofRecord(Class<?> type, Map<Type, Type> variables) {
        if (!type.isRecord()) {
            throw new IllegalArgumentException("no JSON for " + type + "; mark it @PageOnly");
        }
        List<RecordComponent> components = Components.shown(type);
        List<String> required =
                components.stream()
                        .filter(it -> !OPTIONALS.contains(it.getType()))
                        .map(RecordComponent::getName)
                        .toList();
        return ofMembers(components, required, variables);
    }

    Map<String, Object> ofMembers(
            List<RecordComponent> components, List<String> required, Map<Type, Type> variables) {
        Map<String, Object> properties = object();
        components.forEach(it -> properties.put(it.getName(), of(it, variables)));
        return object("type", "object", "properties", properties, "required", required);
    }
}
