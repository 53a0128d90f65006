package io.apogeemq.admin.operations;

import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.topic.TopicAttributes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/** Attributes as brokers take them: {@code +name} sets one, and {@code -name} removes it. */
public final class AttributeChanges {
    private AttributeChanges() {}

    /** Leaves out what changes nothing: RocketMQ refuses to remove an attribute that is not set. */
    public static SortedMap<String, String> signed(
            Map<String, String> present, Map<String, String> wanted) {
        SortedMap<String, String> changes = new TreeMap<>();
        wanted.forEach(
                (name, typed) -> {
                    String value = stored(name, typed);
                    if (!value.equals(present.getOrDefault(name, ""))) {
                        changes.put((value.isEmpty() ? "-" : "+") + name, value);
                    }
                });
        return changes;
    }

    /**
     * Reads {@code +name=value,-name}, and keeps the signs.
     *
     * @throws IllegalArgumentException if a name is there twice
     */
    public static Map<String, String> parse(String text) {
        Map<String, String> changes = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        for (String change : text.split(",", -1)) {
            String[] parts = change.trim().split("=", 2);
            if (!change.isBlank()) {
                if (!names.add(parts[0].trim().replaceFirst("^[+-]", ""))) {
                    throw new IllegalArgumentException("'" + parts[0] + "' is given twice");
                }
                changes.put(parts[0].trim(), parts.length == 1 ? "" : parts[1].trim());
            }
        }
        return changes;
    }

    /** The opposite of {@link #parse}. */
    public static String text(Map<String, String> changes) {
        StringJoiner text = new StringJoiner(",");
        new TreeMap<>(changes)
                .forEach((name, value) -> text.add(value.isEmpty() ? name : name + "=" + value));
        return text.toString();
    }

    /** The attributes after these changes. */
    public static Map<String, String> applied(
            Map<String, String> present, Map<String, String> changes) {
        Map<String, String> after = new TreeMap<>(present);
        changes.forEach(
                (name, value) -> {
                    if (name.startsWith("-")) {
                        after.remove(name.substring(1));
                    } else {
                        String key = name.startsWith("+") ? name.substring(1) : name;
                        after.put(key, stored(key, value));
                    }
                });
        return after;
    }

    /** As the broker will hold it.  */
    private static String stored(String name, String value) {
        return TopicAttributes.SCHEMA.stored(name, GroupAttributes.SCHEMA.stored(name, value));
    }

    /** The changes that give a new topic or group what its model has after these changes. */
    public static Map<String, String> forCopy(
            Map<String, String> model, Map<String, String> changes) {
        return signed(Map.of(), applied(model, changes));
    }
}
