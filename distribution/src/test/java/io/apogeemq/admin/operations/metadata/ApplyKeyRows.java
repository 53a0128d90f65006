package io.apogeemq.admin.operations.metadata;

import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.topic.AttributeSchema;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.docs.ReferencePage;
import java.util.List;

/** The keys of {@code apply} as parts of the reference. It is here because they are not public. */
public final class ApplyKeyRows {
    private ApplyKeyRows() {}

    /** Each part is the key's name, so the template must describe every key. */
    public static void putInto(ReferencePage page) {
        put(page, "topic", Field.OF_TOPICS, TopicAttributes.SCHEMA);
        put(page, "topic", List.of(Declarations.REPLICA_SETS));
        put(page, "group", Field.OF_GROUPS, GroupAttributes.SCHEMA);
        put(page, "group", List.of(Declarations.CONSUME_MODES));
        put(page, "user", DeclaredUser.KEYS);
        put(page, "rule", DeclaredUser.RULE_KEYS);
    }

    /** Attributes have a page of their own. */
    private static <C> void put(
            ReferencePage page, String owner, List<Field<C>> fields, AttributeSchema attributes) {
        List<String> known = attributes.all().stream().map(it -> it.name()).toList();
        put(
                page,
                owner,
                fields.stream().map(Field::name).filter(it -> !known.contains(it)).toList());
    }

    private static void put(ReferencePage page, String owner, List<String> keys) {
        keys.forEach(key -> page.put(owner + "." + key, "`" + key + "`"));
    }
}
