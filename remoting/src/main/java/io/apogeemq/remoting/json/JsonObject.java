package io.apogeemq.remoting.json;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * A parsed object: a structure with named members, or a map whose keys are strings, integers or
 * objects. The last of equal names counts.
 *
 * <p>Lookups are linear: structures of the protocol have about a dozen members.
 *
 * <p>Threads: immutable.
 */
public final class JsonObject {

    static final JsonObject EMPTY = new JsonObject(new Object[0]);

    private final Object[] keysAndValues;

    JsonObject(Object[] keysAndValues) {
        this.keysAndValues = keysAndValues;
    }

    /** One entry of a map. */
    public record Entry(JsonValue key, JsonValue value) {}

    /** The object as a bound record. */
    public <T extends BoundBody> T as(Class<T> type) {
        return BodyReader.readRecord(type, this);
    }

    /** Number of members or entries. */
    public int size() {
        return keysAndValues.length / 2;
    }

    /** Whether the member is present and not null. */
    public boolean has(String name) {
        return raw(name) != null;
    }

    /** Whether the member is an array, for members with two forms. */
    public boolean isArray(String name) {
        return raw(name) instanceof JsonArray;
    }

    /** The member, which may be absent. */
    public JsonValue member(String name) {
        return new JsonValue(name, raw(name));
    }

    /** A required string. */
    public String requireString(String name) {
        return member(name).asString();
    }

    /** A string, or the default if absent. */
    public String stringOr(String name, String ifAbsent) {
        JsonValue value = member(name);
        return value.isAbsent() ? ifAbsent : value.asString();
    }

    /** A whole number that must be there. */
    public int requireInt(String name) {
        return member(name).asInt();
    }

    /** A whole number, or the default when absent. */
    public int intOr(String name, int ifAbsent) {
        JsonValue value = member(name);
        return value.isAbsent() ? ifAbsent : value.asInt();
    }

    /** A whole number that must be there. */
    public long requireLong(String name) {
        return member(name).asLong();
    }

    /** A whole number, or the default when absent. */
    public long longOr(String name, long ifAbsent) {
        JsonValue value = member(name);
        return value.isAbsent() ? ifAbsent : value.asLong();
    }

    /** A number, or the default when absent. */
    public double doubleOr(String name, double ifAbsent) {
        JsonValue value = member(name);
        return value.isAbsent() ? ifAbsent : value.asDouble();
    }

    /** True or false, or the default when absent. */
    public boolean booleanOr(String name, boolean ifAbsent) {
        JsonValue value = member(name);
        return value.isAbsent() ? ifAbsent : value.asBoolean();
    }

    /** A required object. */
    public JsonObject requireObject(String name) {
        return member(name).asObject();
    }

    /** An object, or an empty one if absent. */
    public JsonObject objectOrEmpty(String name) {
        JsonValue value = member(name);
        return value.isAbsent() ? EMPTY : value.asObject();
    }

    /** An array, or an empty one if absent. */
    public JsonArray arrayOrEmpty(String name) {
        JsonValue value = member(name);
        return value.isAbsent() ? JsonArray.EMPTY : value.asArray();
    }

    /** An object that may be absent, as {@code reader} reads it. */
    public <T> Optional<T> optional(String name, Function<JsonObject, T> reader) {
        return has(name) ? Optional.of(reader.apply(requireObject(name))) : Optional.empty();
    }

    /** The entries of a map in order, without null values. */
    public List<Entry> entries() {
        List<Entry> entries = new ArrayList<>(size());
        for (int i = 0; i < keysAndValues.length; i += 2) {
            if (keysAndValues[i + 1] != null) {
                Object key = keysAndValues[i];
                String name = key instanceof String text ? text : "value of an object key";
                entries.add(
                        new Entry(
                                new JsonValue("key of a map", key),
                                new JsonValue(name, keysAndValues[i + 1])));
            }
        }
        return entries;
    }

    /** The entries as an immutable map in order, converted. */
    public <K, V> Map<K, V> toMap(Function<JsonValue, K> key, Function<JsonValue, V> value) {
        Map<K, V> map = new LinkedHashMap<>();
        for (Entry entry : entries()) {
            map.put(key.apply(entry.key()), value.apply(entry.value()));
        }
        return Collections.unmodifiableMap(map);
    }

    /** The entries as a map of strings. */
    public Map<String, String> toTexts() {
        return toMap(JsonValue::asString, JsonValue::asString);
    }

    private Object raw(String name) {
        for (int i = keysAndValues.length - 2; i >= 0; i -= 2) {
            if (name.equals(keysAndValues[i])) {
                return keysAndValues[i + 1];
            }
        }
        return null;
    }
}
