package io.apogeemq.broker.topic;

import io.apogeemq.common.topic.Attribute;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applies changes of topic attributes: {@code +key=value} adds or changes, {@code -key} removes.
 * Source: broker spec, "Topics" section 2.
 *
 * <p>Errors: {@link RequestRefused} with the key and the problem.
 */
final class AttributeChanges {

    private AttributeChanges() {}

    /** Parses the text form: {@code +key=value,-key}. */
    static Map<String, String> parse(String text) {
        Map<String, String> changes = new LinkedHashMap<>();
        for (String part : text.split(",", -1)) {
            String change = part.trim();
            if (change.isEmpty()) {
                continue;
            }
            int equals = change.indexOf('=');
            String key = equals < 0 ? change : change.substring(0, equals);
            String value = equals < 0 ? "" : change.substring(equals + 1);
            if (changes.put(key.trim(), value.trim()) != null) {
                throw refused(key, "is given twice");
            }
        }
        return changes;
    }

    /**
     * Returns the attributes after the changes.
     *
     * @param current attributes of the existing topic; empty for a new one
     * @param changes by key with its sign
     */
    static Map<String, String> apply(
            Map<String, String> current, Map<String, String> changes, boolean isNew) {
        Map<String, String> after = new TreeMap<>(current);
        changes.forEach((signed, value) -> change(after, signed, value, isNew));
        for (Attribute<?> attribute : TopicAttributes.SCHEMA.all()) {
            if (!isNew && attribute.isFixed() && attribute.differs(current, after)) {
                throw refused(attribute.name(), "cannot change after the topic was created");
            }
        }
        return after;
    }

    private static void change(
            Map<String, String> attributes, String signed, String value, boolean isNew) {
        if (!signed.startsWith("+") && !signed.startsWith("-")) {
            throw refused(signed, "must begin with + to add or - to remove");
        }
        String key = signed.substring(1);
        if (signed.startsWith("+")) {
            Optional<String> problem = TopicAttributes.SCHEMA.problem(key, value);
            if (problem.isPresent()) {
                throw refused(key, problem.get());
            }
            attributes.put(key, TopicAttributes.SCHEMA.stored(key, value));
        } else if (isNew) {
            throw refused(key, "cannot be removed from a topic that is being created");
        } else {
            attributes.remove(key);
        }
    }

    private static RequestRefused refused(String key, String problem) {
        return new RequestRefused(
                ResponseCode.SYSTEM_ERROR, "topic attribute '" + key + "' " + problem);
    }
}
