package io.apogeemq.admin.metadata;

import io.apogeemq.admin.metadata.Source.Value;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Attribute.Values;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The topics, groups and users of a YAML file. What has a mistake is reported to the {@link Source} and left out.
 *
 * <p>Threads: confined to its creator.
 */
final class Declarations {
    static final String REPLICA_SETS = "replicaSets";
    static final String CONSUME_MODES = "consumeModes";
    static final String CONSUME_MODE_KIND = "consume mode";

    private static final Values<Integer> SET_COUNT =
            new Values<>(
                    "all, or a number from 1",
                    text ->
                            text.equals("all")
                                    ? Optional.of(Integer.MAX_VALUE)
                                    : Field.number(1, Integer.MAX_VALUE).parser().apply(text));
    private static final Values<String> MODE =
            new Values<>(
                    "POP or PULL",
                    text ->
                            Optional.of(text.contains(" ") ? text : text + " 0")
                                    .filter(it -> it.matches("(POP|PULL) (0|-?[1-9][0-9]{0,8})")));

    /** What the file says about one topic or group. */
    record Entry<C>(
            String name, Value place, Map<String, Value> members, Map<Field<C>, String> texts) {
        /** Keeps what the file omits. */
        C over(C present) {
            C config = present;
            for (var text : texts.entrySet()) {
                config = text.getKey().set(config, text.getValue());
            }
            return config;
        }

        Value placeOf(String key) {
            return members.getOrDefault(key, place);
        }
    }

    record Topic(Entry<TopicConfig> entry, Optional<Integer> replicaSets) {}

    private final List<Topic> topics = new ArrayList<>();
    private final List<Entry<SubscriptionGroupConfig>> groups = new ArrayList<>();
    private final List<Setting> modes = new ArrayList<>();
    private final List<DeclaredUser> users = new ArrayList<>();

    Declarations(Value root, Path file, Map<String, String> environment) {
        Map<String, Value> parts = root.members(List.of("topics", "groups", "users"));
        membersOf(parts, "topics").forEach(this::addTopic);
        membersOf(parts, "groups").forEach(this::addGroup);
        membersOf(parts, "users")
                .forEach(
                        (name, value) ->
                                users.add(DeclaredUser.read(name, value, file, environment)));
    }

    List<Topic> topics() {
        return topics;
    }

    List<Entry<SubscriptionGroupConfig>> groups() {
        return groups;
    }

    List<Setting> modes() {
        return modes;
    }

    List<DeclaredUser> users() {
        return users;
    }

    boolean isEmpty() {
        return topics.isEmpty() && groups.isEmpty() && users.isEmpty();
    }

    private void addTopic(String name, Value value) {
        TopicName.problem(name).ifPresent(value::mistake);
        Entry<TopicConfig> entry = entry(name, value, Field.OF_TOPICS, REPLICA_SETS);
        topics.add(new Topic(entry, parse(entry.members(), REPLICA_SETS, SET_COUNT)));
    }

    private void addGroup(String name, Value value) {
        GroupName.problem(name).ifPresent(value::mistake);
        if (GroupName.isSystem(name)) {
            value.mistake("group '" + name + "' belongs to the brokers; choose another name");
        }
        var entry = entry(name, value, Field.OF_GROUPS, CONSUME_MODES);
        groups.add(entry);
        Map<String, Value> byTopic = membersOf(entry.members(), CONSUME_MODES);
        byTopic.forEach(
                (topic, place) -> {
                    TopicName.problem(topic).ifPresent(place::mistake);
                    parse(byTopic, topic, MODE)
                            .ifPresent(
                                    mode ->
                                            modes.add(
                                                    new Setting(
                                                            CONSUME_MODE_KIND, topic, name, mode)));
                });
    }

    private static <C> Entry<C> entry(
            String name, Value value, List<Field<C>> fields, String otherKey) {
        Map<String, Value> members =
                value.members(
                        Stream.concat(fields.stream().map(Field::name), Stream.of(otherKey))
                                .toList());
        Map<Field<C>, String> texts = new LinkedHashMap<>();
        for (Field<C> field : fields) {
            if (parse(members, field.name(), field.values()).isPresent()) {
                texts.put(field, members.get(field.name()).text().orElseThrow());
            }
        }
        return new Entry<>(name, value, members, texts);
    }

    private static Map<String, Value> membersOf(Map<String, Value> parent, String key) {
        return parent.containsKey(key) ? parent.get(key).members() : Map.of();
    }

    private static <T> Optional<T> parse(Map<String, Value> members, String key, Values<T> values) {
        Optional<String> text = Optional.ofNullable(members.get(key)).flatMap(Value::text);
        Optional<T> parsed = text.flatMap(values.parser());
        if (text.isPresent() && parsed.isEmpty()) {
            members.get(key)
                    .mistake(key + " is '" + text.get() + "', expected " + values.expected());
        }
        return parsed;
    }
}
