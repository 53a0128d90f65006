package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.topic.Placement;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.BoundBody;
import io.apogeemq.remoting.protocol.growth.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What an import changes on each master. It deletes nothing, and a second run changes nothing.
 *
 * <p>A new topic keeps its total number of queues, spread evenly, so a topic with one queue stays in order. A FIFO, lite or de-duplicating topic goes to one master.
 * An existing topic keeps its brokers and queues, because a change would move keys or hide messages; the
 * exception is one that an interrupted import has created on some brokers only.
 *
 * <p>Threads: confined to its creator.
 */
public final class ImportPlan {
    private final Map<String, Metadata> present; // by address, in the order of the broker names
    private final List<Change> changes = new ArrayList<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private final Map<String, SortedMap<String, TopicConfig>> topics =
            new HashMap<>(); // by address
    private final Map<String, SortedMap<String, SubscriptionGroupConfig>> groups = new HashMap<>();
    private final Map<String, List<Setting>> settings = new HashMap<>();
    private final Map<String, List<Setting>> inherited = new HashMap<>();
    private final Map<String, Set<Setting>> oldSettings = new HashMap<>();
    private boolean isComplete = true;

    /**
     * One topic or group on one broker.
     *
     * @param details the settings that change; for a new one, those that are no defaults
     */
    public record Change(String broker, String action, String kind, String name, String details)
            implements BoundBody {}

    /** A plan without changes, for a caller that decides them. */
    public ImportPlan(Map<String, Metadata> present) {
        this.present = present;
        for (String address : present.keySet()) {
            topics.put(address, new TreeMap<>());
            groups.put(address, new TreeMap<>());
            settings.put(address, new ArrayList<>());
            inherited.put(address, new ArrayList<>());
        }
    }

    public ImportPlan(Metadata wanted, Map<String, Metadata> present) {
        this(present);
        int position = 0;
        for (TopicConfig topic : wanted.topics().values()) {
            plan(topic, position++);
        }
        wanted.groups().values().forEach(this::plan);
        wanted.settings().orElseThrow().forEach(this::plan);
    }

    public List<Change> changes() {
        return List.copyOf(changes);
    }

    /** Where the cluster will differ from the file. */
    public List<String> notes() {
        return List.copyOf(notes);
    }

    void note(String text) {
        notes.add(text);
    }

    /** Notes something that the file asks for and does not get. */
    void decline(String text) {
        note(text);
        isComplete = false;
    }

    boolean isComplete() {
        return isComplete;
    }

    /** What to send to one master. */
    public Metadata of(String address) {
        return new Metadata(
                topics.get(address), groups.get(address), Optional.of(settings.get(address)));
    }

    private void plan(TopicConfig topic, int position) {
        Map<String, TopicConfig> existing = new LinkedHashMap<>();
        present.forEach(
                (address, here) ->
                        Optional.ofNullable(here.topics().get(topic.topicName()))
                                .ifPresent(it -> existing.put(address, it)));
        Optional<String> problem = Placement.problemOfSpread(existing.values(), old -> topic);
        if (problem.isPresent()) {
            throw new CommandFailed("nothing was changed, because " + problem.get());
        }
        Map<String, TopicConfig> shares = spread(topic, position);
        boolean fits =
                existing.entrySet().stream()
                        .allMatch(
                                it ->
                                        shares.containsKey(it.getKey())
                                                && queues(shares.get(it.getKey()))
                                                        .equals(queues(it.getValue())));
        if (!fits) {
            shares.clear();
            existing.forEach(
                    (address, old) ->
                            shares.put(
                                    address,
                                    topic.withQueueNums(
                                            old.readQueueNums(), old.writeQueueNums())));
            String total =
                    queues(
                            topic.withQueueNums(
                                    existing.values().stream()
                                            .mapToInt(TopicConfig::readQueueNums)
                                            .sum(),
                                    existing.values().stream()
                                            .mapToInt(TopicConfig::writeQueueNums)
                                            .sum()));
            if (!total.equals(queues(topic))) {
                notes.add(
                        "topic '"
                                + topic.topicName()
                                + "' keeps its "
                                + total
                                + "; the file has "
                                + queues(topic)
                                + "; 'mqadmin topicExpand' adds queues");
            }
        }
        if (topic.order() && existing.isEmpty()) {
            notes.add(
                    "topic '"
                            + topic.topicName()
                            + "' is ordered; an export lacks its fixed queues, set them with 'mqadmin updateOrderConf'");
        }
        shares.forEach(this::put);
    }

    /** Each topic begins at another master, so that small topics don't all go to the first. */
    private Map<String, TopicConfig> spread(TopicConfig topic, int position) {
        List<String> masters = List.copyOf(present.keySet());
        int sets = Placement.promisesOneSet(topic) ? 1 : masters.size();
        int count = Math.min(sets, Math.min(topic.readQueueNums(), topic.writeQueueNums()));
        Map<String, TopicConfig> shares = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            shares.put(
                    masters.get((position + i) % masters.size()),
                    topic.withQueueNums(
                            share(topic.readQueueNums(), count, i),
                            share(topic.writeQueueNums(), count, i)));
        }
        return shares;
    }

    private static int share(int total, int count, int index) {
        return total / count + (index < total % count ? 1 : 0);
    }

    /** Gives a master this topic, unless it has it so. */
    void put(String address, TopicConfig share) {
        TopicConfig oldOrNull = present.get(address).topics().get(share.topicName());
        String details =
                oldOrNull == null
                        ? created(share)
                        : differences(settings(oldOrNull), settings(share));
        if (!details.isEmpty()) {
            topics.get(address).put(share.topicName(), share);
            changes.add(
                    new Change(
                            address,
                            oldOrNull == null ? "create" : "update",
                            "topic",
                            share.topicName(),
                            details));
        }
    }

    /** Every master gets the group, because its members may use any topic. */
    private void plan(SubscriptionGroupConfig group) {
        int retryQueues = (group.retryQueueNums() + present.size() - 1) / present.size();
        present.forEach(
                (address, here) -> {
                    SubscriptionGroupConfig old = here.groups().get(group.groupName());
                    SubscriptionGroupConfig share =
                            group.toBuilder()
                                    .retryQueueNums(
                                            old == null ? retryQueues : old.retryQueueNums())
                                    .build();
                    put(address, share);
                });
    }

    /** The same for a group. */
    void put(String address, SubscriptionGroupConfig group) {
        SubscriptionGroupConfig old = present.get(address).groups().get(group.groupName());
        String details =
                old == null
                        ? beyond(
                                settings(SubscriptionGroupConfig.named(group.groupName())),
                                settings(group))
                        : differences(settings(old), settings(group));
        if (old == null || !details.isEmpty()) {
            groups.get(address).put(group.groupName(), group);
            changes.add(
                    new Change(
                            address,
                            old == null ? "create" : "update",
                            "group",
                            group.groupName(),
                            details));
        }
    }

    /** It goes to the masters that have its topic. */
    void plan(Setting setting) {
        String topic = setting.topic();
        List<String> masters =
                present.keySet().stream()
                        .filter(
                                it ->
                                        setting.isOfWholeGroup()
                                                || present.get(it).topics().containsKey(topic)
                                                || topics.get(it).containsKey(topic))
                        .toList();
        if (masters.isEmpty()) {
            decline("the " + setting.name() + " is left out: no broker has that topic");
        }
        put(masters, setting, settings);
    }

    /** A master that gets a topic also gets its settings from the other masters, unless they are declared anew. */
    void letSettingsFollowTopics(List<Setting> declared) {
        Set<String> names = new HashSet<>();
        declared.forEach(it -> names.add(it.name()));
        for (Metadata here : present.values()) {
            for (Setting setting : here.settings().orElse(List.of())) {
                if (!setting.isOfWholeGroup()
                        && here.topics().containsKey(setting.topic())
                        && names.add(setting.name())) {
                    put(mastersThatGet(setting.topic()), setting, inherited);
                }
            }
        }
    }

    /** A master that gets a topic also gets its groups. Call it last. */
    public TopicSpread letGroupsFollowTopics(AdminClient admin, boolean hasNameServers) {
        var spread = new TopicSpread(admin, hasNameServers, this::note);
        for (String address : present.keySet()) {
            topics.get(address).keySet().stream()
                    .filter(it -> !present.get(address).topics().containsKey(it))
                    .forEach(it -> spread.add(address, it));
            for (String group : spread.groupsFor(address)) {
                if (!groups.get(address).containsKey(group)) {
                    changes.add(new Change(address, "create", "group", group, "follows its topic"));
                }
            }
        }
        return spread;
    }

    /** Send these before the topics: a later run would not repeat them for a topic that exists. */
    List<Setting> inheritedBy(String address) {
        return List.copyOf(inherited.get(address));
    }

    private List<String> mastersThatGet(String topic) {
        return present.keySet().stream()
                .filter(it -> topics.get(it).containsKey(topic))
                .filter(it -> !present.get(it).topics().containsKey(topic))
                .toList();
    }

    private void put(List<String> masters, Setting setting, Map<String, List<Setting>> byAddress) {
        for (String address : masters) {
            Optional<List<Setting>> old = present.get(address).settings();
            if (old.isEmpty()) {
                decline(
                        "the "
                                + setting.name()
                                + " is left out: broker "
                                + address
                                + " is Apache's");
            } else if (!oldSettings
                    .computeIfAbsent(address, it -> new HashSet<>(old.get()))
                    .contains(setting)) {
                byAddress.get(address).add(setting);
                boolean isOfGroup = !setting.group().isEmpty();
                changes.add(
                        new Change(
                                address,
                                "update",
                                isOfGroup ? "group" : "topic",
                                isOfGroup ? setting.group() : setting.topic(),
                                setting.name() + ": " + setting.value()));
            }
        }
    }

    private static String queues(TopicConfig topic) {
        return topic.readQueueNums() + " read and " + topic.writeQueueNums() + " write queues";
    }

    private static String created(TopicConfig topic) {
        TopicConfig usual =
                TopicConfig.named(topic.topicName())
                        .withQueueNums(topic.readQueueNums(), topic.writeQueueNums());
        String others = beyond(settings(usual), settings(topic));
        return queues(topic) + (others.isEmpty() ? "" : ", " + others);
    }

    private static String beyond(Map<String, Object> defaults, Map<String, Object> own) {
        return own.entrySet().stream()
                .filter(it -> !it.getValue().equals(defaults.get(it.getKey())))
                .map(it -> it.getKey() + ": " + it.getValue())
                .collect(Collectors.joining(", "));
    }

    /** Attributes that the file lacks stay, so they are no difference. */
    private static String differences(Map<String, Object> before, Map<String, Object> after) {
        return after.entrySet().stream()
                .filter(it -> !it.getValue().equals(before.get(it.getKey())))
                .map(
                        it ->
                                it.getKey()
                                        + ": "
                                        + before.getOrDefault(it.getKey(), "none")
                                        + " -> "
                                        + it.getValue())
                .collect(Collectors.joining(", "));
    }

    private static Map<String, Object> settings(TopicConfig topic) {
        return settings(topic, topic.attributes(), Field.OF_TOPICS);
    }

    private static Map<String, Object> settings(SubscriptionGroupConfig group) {
        Map<String, Object> settings = settings(group, group.attributes(), Field.OF_GROUPS);
        settings.put("groupRetryPolicy", settings.remove("retryPolicy")); // its name in an export
        settings.put("subscriptionDataSet", group.subscriptionDataSet());
        return settings;
    }

    private static <C> Map<String, Object> settings(
            C config, Map<String, String> attributes, List<Field<C>> fields) {
        Map<String, Object> settings = new TreeMap<>(attributes);
        fields.forEach(
                it -> it.getter().apply(config).ifPresent(text -> settings.put(it.name(), text)));
        return settings;
    }
}
