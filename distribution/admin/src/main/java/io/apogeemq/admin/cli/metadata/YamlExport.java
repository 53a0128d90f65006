package io.apogeemq.admin.cli.metadata;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cluster.BrokerUsers;
import io.apogeemq.admin.cluster.ReplicaSetInventory;
import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.UnsafeDefaults;
import io.apogeemq.admin.operations.metadata.Declarations;
import io.apogeemq.admin.operations.metadata.Field;
import io.apogeemq.admin.operations.metadata.Metadata;
import io.apogeemq.admin.operations.metadata.ReplicaSet;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.PolicyType;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.representer.StandardRepresenter;

/** Describes a cluster in the format of {@link Apply}, without defaults and passwords. Threads: confined to the main thread. */
final class YamlExport {
    private static final String HEADER =
            """
            # For 'mqadmin apply -f'. Queues and quotas count on each replica set.
            # To create a user, add its passwordFile or passwordEnv.
            """;

    /** Text for every reader of YAML 1.1 and 1.2: a word that means nothing else, or a number with a unit. */
    private static final Pattern PLAIN =
            Pattern.compile(
                    "(?i)(?!(y|n|yes|no|on|off|true|false|null|nan|inf|infinity|e[-+]?\\d+)$)[a-z].*|[1-9]\\d*[a-z]+( .*)?");

    private final Invocation call;
    private final List<ReplicaSet> sets;

    YamlExport(Invocation call) {
        this.call = call;
        this.sets = Apply.replicaSets(call, ReplicaSetInventory.PATIENCE);
        sets.forEach(it -> Metadata.requireNoPlan(Metadata.plans(call.admin(), it.address())));
    }

    String text() {
        Map<String, Object> file = new LinkedHashMap<>();
        Optional.of(settings())
                .filter(it -> !it.isEmpty())
                .ifPresent(it -> file.put("settings", it));
        file.put("topics", topics());
        file.put("groups", groups());
        file.put("users", users());
        var settings = DumpSettings.builder().setDefaultFlowStyle(FlowStyle.BLOCK).build();
        var quoting =
                new StandardRepresenter(settings) {
                    @Override
                    protected Node representScalar(Tag tag, String value, ScalarStyle style) {
                        boolean isAmbiguous =
                                tag.equals(Tag.STR) && !PLAIN.matcher(value).matches();
                        return super.representScalar(
                                tag, value, isAmbiguous ? ScalarStyle.SINGLE_QUOTED : style);
                    }
                };
        return HEADER + new Dump(settings, quoting).dumpToString(file);
    }

    /** The stored values. A set that stores none has those of its master that are no defaults. */
    private Map<String, Object> settings() {
        Map<String, Object> settings = new TreeMap<>();
        for (ConfigKey key : SetKeys.all()) {
            List<Optional<String>> texts = sets.stream().map(it -> settingOf(it, key)).toList();
            if (texts.stream()
                            .map(it -> it.map(text -> SettingValue.of(key.name(), text)))
                            .distinct()
                            .count()
                    > 1) {
                call.warn(
                        "the file lacks the setting "
                                + key.name()
                                + ", which differs between replica sets");
            } else {
                texts.get(0).ifPresent(it -> settings.put(key.name(), unquoted(it)));
            }
        }
        return settings;
    }

    private static Optional<String> settingOf(ReplicaSet set, ConfigKey key) {
        if (set.stored().isPresent()) {
            return set.stored().map(it -> it.get(key.name()));
        }
        return Optional.ofNullable(set.config().get(key.name()))
                .filter(it -> UnsafeDefaults.isChosen(key.name(), set.config()))
                .filter(it -> key.problemWith(it).isEmpty() && !key.isDefault(it));
    }

    private Map<String, Object> topics() {
        Map<String, Object> topics = new TreeMap<>();
        copies(it -> it.contents().topics())
                .forEach(
                        (name, copies) -> {
                            if (call.arguments().has("specialTopic")
                                    || !(TopicName.isRetry(name) || TopicName.isDeadLetter(name))) {
                                topics.put(name, topic(name, copies));
                            }
                        });
        return topics;
    }

    private Map<String, Object> topic(String name, List<TopicConfig> copies) {
        Map<String, Object> members = new LinkedHashMap<>();
        int queues = copies.stream().mapToInt(TopicConfig::writeQueueNums).min().orElseThrow();
        members.put(Field.QUEUES, queues);
        members.putAll(
                members(
                        "topic '" + name + "'",
                        copies,
                        Field.OF_TOPICS,
                        TopicConfig.named(name).withQueueNums(queues, queues)));
        if (copies.size() != (Placement.needsOneSet(copies.get(0)) ? 1 : sets.size())) {
            members.put(Declarations.REPLICA_SETS, copies.size());
        }
        return members;
    }

    private Map<String, Map<String, Object>> groups() {
        Map<String, Map<String, Object>> groups = new TreeMap<>();
        copies(it -> it.contents().groups())
                .forEach((name, copies) -> groups.put(name, group(name, copies)));
        Map<String, Map<String, String>> modes = new TreeMap<>();
        for (Setting setting :
                sets.stream()
                        .flatMap(it -> it.contents().settings().orElse(List.of()).stream())
                        .distinct()
                        .toList()) {
            if (setting.kind().equals(Declarations.CONSUME_MODE_KIND)
                    && groups.containsKey(setting.group())) {
                modes.computeIfAbsent(setting.group(), it -> new TreeMap<>())
                        .putIfAbsent(setting.topic(), setting.value());
            } else {
                call.warn("the file lacks the " + setting.name());
            }
        }
        modes.forEach(
                (group, byTopic) -> groups.get(group).put(Declarations.CONSUME_MODES, byTopic));
        return groups;
    }

    private Map<String, Object> group(String name, List<SubscriptionGroupConfig> copies) {
        Map<String, Object> members =
                members(
                        "group '" + name + "'",
                        copies,
                        Field.OF_GROUPS,
                        SubscriptionGroupConfig.named(name));
        copies.stream()
                .map(SubscriptionGroupConfig::start)
                .reduce(GroupStart::and)
                .filter(it -> it.isKnown() && !it.hasBegun())
                .ifPresent(it -> members.put(Field.CREATED, it.createdMillis()));
        return members;
    }

    /** A setting in which the sets differ is left out, so that applying the file keeps it. */
    private <C> Map<String, Object> members(
            String what, List<C> copies, List<Field<C>> fields, C defaults) {
        Map<String, Object> members = new LinkedHashMap<>();
        C described = defaults;
        for (Field<C> field : fields) {
            List<Optional<String>> texts = copies.stream().map(field.getter()).distinct().toList();
            Optional<String> text = texts.get(0);
            if (texts.size() == 1
                    && text.flatMap(field.values().parser()).isPresent()
                    && !text.equals(field.getter().apply(defaults))) {
                members.put(field.name(), unquoted(text.get()));
                described = field.set(described, text.get());
            }
        }
        if (!copies.stream().allMatch(described::equals)) {
            call.warn(
                    "the file lacks settings of "
                            + what
                            + " that differ between its replica sets, or have no key");
        }
        return members;
    }

    private static Object unquoted(String text) {
        if (text.matches("true|false")) {
            return Boolean.valueOf(text);
        }
        return text.matches("0|-?[1-9][0-9]{0,17}") ? Long.valueOf(text) : text;
    }

    private Map<String, Object> users() {
        Map<String, Object> users = new TreeMap<>();
        try {
            copies(it -> usersAt(it.address()))
                    .forEach(
                            (name, copies) -> {
                                users.put(name, copies.get(0));
                                if (Set.copyOf(copies).size() > 1) {
                                    call.warn(
                                            "user '"
                                                    + name
                                                    + "' differs between replica sets; the file has the first");
                                }
                            });
        } catch (BrokerRefusedException e) {
            call.warn("the file lacks the users: " + e.getMessage());
        }
        return users;
    }

    /** Without those that a broker's own files define. */
    private Map<String, Object> usersAt(String address) {
        Map<String, Object> users = new TreeMap<>();
        var rulesOf = BrokerUsers.rulesAt(call.admin().users(), address);
        for (UserInfo user : call.admin().users().list(address, "")) {
            if (user.source().isEmpty()) {
                Map<String, Object> members = new LinkedHashMap<>();
                members.put("type", user.userType());
                members.put("enabled", user.isEnabled());
                List<Object> rules = new ArrayList<>();
                rulesOf.apply(user.username()).forEach(it -> rules.add(rule(it)));
                members.put("rules", rules);
                users.put(user.username(), members);
            }
        }
        return users;
    }

    /** Lists are copied, because a shared one would be written as an alias. */
    private static Map<String, Object> rule(Rule rule) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("resource", rule.resource().toString());
        members.put("actions", new ArrayList<>(Action.words(rule.actions())));
        members.put("decision", rule.decision().toString());
        if (!rule.sources().isEmpty()) {
            members.put("sourceIps", new ArrayList<>(rule.sources().patterns()));
        }
        if (rule.policy() != PolicyType.CUSTOM) {
            members.put("policy", rule.policy().toString());
        }
        return members;
    }

    private <T> Map<String, List<T>> copies(Function<ReplicaSet, Map<String, T>> table) {
        Map<String, List<T>> copies = new TreeMap<>();
        for (ReplicaSet set : sets) {
            table.apply(set)
                    .forEach(
                            (name, row) ->
                                    copies.computeIfAbsent(name, it -> new ArrayList<>()).add(row));
        }
        return copies;
    }
}
