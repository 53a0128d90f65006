package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.common.group.GroupAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.AttributeSchema;
import io.apogeemq.common.topic.TopicAttributes;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the values of declared topics, groups and users that the file omits, and that are no defaults.
 * They stay, which somebody who has removed a line does not expect.
 *
 * <p>Threads: confined to its creator.
 */
final class UndeclaredValues {
    private final Map<String, Set<String>> topics = new TreeMap<>();
    private final Map<String, Set<String>> groups = new TreeMap<>();
    private final Map<String, Set<String>> users = new TreeMap<>();

    /** A value counts if any replica set has it. */
    UndeclaredValues(Declarations file, List<ReplicaSet> sets) {
        for (ReplicaSet set : sets) {
            file.topics().forEach(it -> addTopic(it.entry(), set, sets.size()));
            file.groups().forEach(it -> addGroup(it, set));
            addModesAndPauses(file, set);
        }
    }

    private void addTopic(Declarations.Entry<TopicConfig> entry, ReplicaSet set, int setCount) {
        TopicConfig topic = set.contents().topics().get(entry.name());
        // A topic that grows or moves has temporary settings.
        if (topic == null || set.plans().containsKey(entry.name())) {
            return;
        }
        Map<String, String> values = unusual(topic.attributes(), TopicAttributes.SCHEMA);
        values.putAll(
                unusual(
                        topic,
                        TopicConfig.named(entry.name()),
                        Field.OF_TOPICS,
                        topic.attributes()));
        int queues = topic.writeQueueNums();
        boolean isUsual =
                IntStream.rangeClosed(1, setCount)
                        .anyMatch(it -> Placement.queuesOnEach(it) == queues);
        values.compute(Field.QUEUES, (key, old) -> isUsual ? null : Integer.toString(queues));
        addOmitted(topics, entry, values);
    }

    private void addGroup(Declarations.Entry<SubscriptionGroupConfig> entry, ReplicaSet set) {
        SubscriptionGroupConfig group = set.contents().groups().get(entry.name());
        if (group != null) {
            Map<String, String> values = unusual(group.attributes(), GroupAttributes.SCHEMA);
            values.putAll(
                    unusual(
                            group,
                            SubscriptionGroupConfig.named(entry.name()),
                            Field.OF_GROUPS,
                            group.attributes()));
            addOmitted(groups, entry, values);
        }
    }

    private void addModesAndPauses(Declarations file, ReplicaSet set) {
        Set<String> names =
                file.groups().stream().map(Declarations.Entry::name).collect(Collectors.toSet());
        Set<String> declared = file.modes().stream().map(Setting::name).collect(Collectors.toSet());
        for (Setting setting : set.contents().settings().orElse(List.of())) {
            if (names.contains(setting.group())
                    && !declared.contains(setting.name())
                    && !setting.isOfWholeGroup()
                    && !setting.value().startsWith("PULL")) {
                boolean isMode = setting.kind().equals(Declarations.CONSUME_MODE_KIND);
                String what = setting.kind() + " in '" + setting.topic() + "'";
                add(groups, setting.group(), isMode ? what + ": " + setting.value() : what);
            }
        }
    }

    /** {@link UserPlan} notes the rules that stay. */
    void addUser(UserEdit declared, UserInfo present) {
        if (declared.type().isEmpty() && present.isSuper()) {
            add(users, declared.name(), "type: " + present.userType());
        }
        if (declared.isEnabled().isEmpty() && !present.isEnabled()) {
            add(users, declared.name(), "enabled: false");
        }
    }

    /** One for each topic, group or user. */
    List<String> sentences() {
        return Stream.of(
                        sentences("topic", topics),
                        sentences("group", groups),
                        sentences("user", users))
                .flatMap(it -> it)
                .toList();
    }

    private static Stream<String> sentences(String kind, Map<String, Set<String>> table) {
        String form = kind + " '%s' keeps what the file lacks: %s";
        return table.entrySet().stream()
                .map(it -> form.formatted(it.getKey(), String.join(", ", it.getValue())));
    }

    /** A group may also have attributes that the schema lacks. */
    private static Map<String, String> unusual(
            Map<String, String> attributes, AttributeSchema schema) {
        Map<String, String> values = new HashMap<>(attributes);
        schema.all().forEach(it -> values.remove(it.name(), it.usual()));
        return values;
    }

    /** The fields other than these attributes. */
    private static <C> Map<String, String> unusual(
            C present, C usual, List<Field<C>> fields, Map<String, String> attributes) {
        Map<String, String> values = new HashMap<>();
        for (Field<C> field : fields) {
            var text = field.getter().apply(present);
            if (!attributes.containsKey(field.name())
                    && !text.equals(field.getter().apply(usual))) {
                text.ifPresent(it -> values.put(field.name(), it));
            }
        }
        return values;
    }

    private static void addOmitted(
            Map<String, Set<String>> table,
            Declarations.Entry<?> entry,
            Map<String, String> values) {
        entry.texts().keySet().forEach(it -> values.remove(it.name()));
        values.forEach((key, value) -> add(table, entry.name(), key + ": " + value));
    }

    private static void add(Map<String, Set<String>> table, String name, String value) {
        table.computeIfAbsent(name, it -> new TreeSet<>()).add(value);
    }
}
