package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.metadata.Source.Value;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.Attribute.Values;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings, topics, groups and users of YAML documents. What has a mistake is reported to the {@link Source} and left out.
 *
 * <p>Threads: confined to its creator.
 */
public final class Declarations {
    public static final String REPLICA_SETS = "replicaSets";
    public static final String CONSUME_MODES = "consumeModes";
    public static final String CONSUME_MODE_KIND = "consume mode";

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
                                    .map(it -> it.toUpperCase(Locale.ROOT))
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

        /** Equal for entries that differ only in their order and spelling. */
        private Map<String, Object> meaning() {
            Map<String, Object> meaning = new HashMap<>();
            texts.forEach(
                    (field, text) ->
                            meaning.put(field.name(), field.values().parser().apply(text)));
            return meaning;
        }

        Value placeOf(String key) {
            return members.getOrDefault(key, place);
        }
    }

    record Topic(Entry<TopicConfig> entry, Optional<Integer> replicaSets) {}

    private record First(Value place, List<Object> meaning) {}

    private final List<DeclaredSetting> settings = new ArrayList<>();
    private final List<Topic> topics = new ArrayList<>();
    private final List<Entry<SubscriptionGroupConfig>> groups = new ArrayList<>();
    private final List<Setting> modes = new ArrayList<>();
    private final List<DeclaredUser> users = new ArrayList<>();
    private final Map<String, First> firsts = new HashMap<>(); // by kind and name

    Declarations(List<Value> documents, Map<String, String> environment) {
        for (Value root : documents) {
            Map<String, Value> parts =
                    root.sections(List.of("settings", "topics", "groups", "users"));
            membersOf(parts, "settings").forEach(this::addSetting);
            membersOf(parts, "topics").forEach(this::addTopic);
            membersOf(parts, "groups").forEach(this::addGroup);
            membersOf(parts, "users").forEach((name, value) -> addUser(name, value, environment));
        }
    }

    List<DeclaredSetting> settings() {
        return settings;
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
        return settings.isEmpty() && topics.isEmpty() && groups.isEmpty() && users.isEmpty();
    }

    private void addSetting(String name, Value value) {
        DeclaredSetting.read(name, value)
                .filter(it -> isFirst("setting", it.name(), value, it.meaning()))
                .ifPresent(settings::add);
    }

    private void addTopic(String name, Value value) {
        TopicName.problem(name).ifPresent(value::mistake);
        Entry<TopicConfig> entry = entry(name, value, Field.OF_TOPICS, REPLICA_SETS);
        Optional<Integer> sets =
                accepted(entry.members(), REPLICA_SETS, SET_COUNT).flatMap(SET_COUNT.parser());
        if (isFirst("topic", name, value, entry.meaning(), sets)) {
            topics.add(new Topic(entry, sets));
        }
    }

    private void addGroup(String name, Value value) {
        GroupName.problem(name).ifPresent(value::mistake);
        if (GroupName.isSystem(name)) {
            value.mistake("group '" + name + "' belongs to the brokers; choose another name");
        }
        var entry = entry(name, value, Field.OF_GROUPS, CONSUME_MODES);
        List<Setting> own = new ArrayList<>();
        Map<String, Value> byTopic = membersOf(entry.members(), CONSUME_MODES);
        byTopic.forEach(
                (topic, place) -> {
                    TopicName.problem(topic).ifPresent(place::mistake);
                    accepted(byTopic, topic, MODE)
                            .flatMap(MODE.parser())
                            .ifPresent(
                                    mode ->
                                            own.add(
                                                    new Setting(
                                                            CONSUME_MODE_KIND, topic, name, mode)));
                });
        if (isFirst("group", name, value, entry.meaning(), Set.copyOf(own))) {
            groups.add(entry);
            modes.addAll(own);
        }
    }

    private void addUser(String name, Value value, Map<String, String> environment) {
        DeclaredUser user = DeclaredUser.read(name, value, environment);
        if (isFirst("user", name, value, user.edit(), Set.copyOf(user.rules()))) {
            users.add(user);
        }
    }

    /** A repetition must mean the same, because the order of files says nothing about which should win. */
    private boolean isFirst(String kind, String name, Value place, Object... meaning) {
        String what = kind + " '" + name + "'";
        First first = firsts.putIfAbsent(what, new First(place, List.of(meaning)));
        if (first != null && !first.meaning().equals(List.of(meaning))) {
            place.mistake(
                    what
                            + " is declared differently at "
                            + first.place().where()
                            + "; keep one, or make them the same");
        }
        return first == null;
    }

    private static <C> Entry<C> entry(
            String name, Value value, List<Field<C>> fields, String otherKey) {
        Map<String, Value> members =
                value.members(
                        Stream.concat(fields.stream().map(Field::name), Stream.of(otherKey))
                                .toList());
        Map<Field<C>, String> texts = new LinkedHashMap<>();
        for (Field<C> field : fields) {
            accepted(members, field.name(), field.values()).ifPresent(it -> texts.put(field, it));
        }
        return new Entry<>(name, value, members, texts);
    }

    private static Map<String, Value> membersOf(Map<String, Value> parent, String key) {
        return parent.containsKey(key) ? parent.get(key).members() : Map.of();
    }

    /** The key's text in the spelling that brokers take. Empty if it is missing or wrong. */
    private static Optional<String> accepted(
            Map<String, Value> members, String key, Values<?> values) {
        Optional<String> text = Optional.ofNullable(members.get(key)).flatMap(Value::text);
        Optional<String> parsed =
                text.stream()
                        .flatMap(it -> Stream.of(it, Source.plain(it)))
                        .filter(it -> values.parser().apply(it).isPresent())
                        .findFirst();
        if (text.isPresent() && parsed.isEmpty()) {
            members.get(key)
                    .mistake(key + " is '" + text.get() + "', expected " + values.expected());
        }
        return parsed;
    }
}
