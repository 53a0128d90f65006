package io.apogeemq.admin.operations.metadata;

import io.apogeemq.admin.cluster.Asked;
import io.apogeemq.admin.cluster.Fanout;
import io.apogeemq.admin.operations.topic.TopicSpread;
import io.apogeemq.admin.operations.user.UserEdit;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.protocol.growth.Setting;
import io.apogeemq.remoting.protocol.guard.AccessMode;
import io.apogeemq.remoting.protocol.guard.Identity;
import io.apogeemq.remoting.protocol.user.UserInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The difference between a YAML file and a cluster, and the requests that remove it. Threads: one at a time for each address. */
public final class ApplyPlan {
    private static final int NAMES_SHOWN = 5;

    /** Of topics or groups. A broker makes no other change while it stores them. */
    private static final int MOST_IN_A_REQUEST = 500;

    private final AdminClient admin;
    private final List<ReplicaSet> sets;
    private final Declarations file;
    private final String signer;
    private final ImportPlan tables;
    private final TopicSpread spread;
    private final UndeclaredValues kept;
    private final Map<String, UserPlan> users = new LinkedHashMap<>(); // by address
    private final Map<String, SettingsPlan> settings = new LinkedHashMap<>(); // by set

    ApplyPlan(Declarations file, AdminClient admin, List<ReplicaSet> sets, String signer) {
        this.admin = admin;
        this.sets = sets;
        this.file = file;
        this.signer = signer;
        Map<String, Metadata> present = new LinkedHashMap<>();
        sets.forEach(it -> present.put(it.address(), it.contents()));
        tables = new ImportPlan(present);
        sets.forEach(
                it ->
                        settings.put(
                                it.name(), new SettingsPlan(admin, it, file.settings(), tables)));
        file.topics()
                .forEach(
                        it ->
                                new TopicPlan(
                                                it,
                                                sets,
                                                tables,
                                                set -> settings.get(set.name()).fileReservedTime())
                                        .decide(this::isUnused));
        file.groups().forEach(this::plan);
        file.modes().forEach(tables::plan);
        tables.letSettingsFollowTopics(file.modes());
        spread = tables.letGroupsFollowTopics(admin, sets.size() > 1);
        kept = new UndeclaredValues(file, sets);
        for (ReplicaSet set : sets) {
            var plan = new UserPlan(admin.users(), set.address(), file.users(), signer, kept);
            plan.notes().forEach(tables::note);
            users.put(set.address(), plan);
        }
    }

    /** The masters, and the slaves that get settings of their own. */
    public List<String> addresses() {
        return Stream.concat(
                        users.keySet().stream(), changes().stream().map(ImportPlan.Change::broker))
                .distinct()
                .toList();
    }

    /** The same change as it would be named after a hand-over. */
    public List<String> keyOf(ImportPlan.Change change) {
        String place =
                sets.stream()
                        .filter(it -> it.address().equals(change.broker()))
                        .map(ReplicaSet::name)
                        .findAny()
                        .orElse(change.broker());
        return List.of(place, change.kind(), change.name(), change.details());
    }

    public boolean hasSeveralSets() {
        return sets.size() > 1;
    }

    public List<ImportPlan.Change> changes() {
        List<ImportPlan.Change> changes = new ArrayList<>();
        settings.values().forEach(it -> changes.addAll(it.changes()));
        changes.addAll(tables.changes());
        users.values().forEach(it -> changes.addAll(it.changes()));
        return changes;
    }

    /** Where the cluster will differ from the file. */
    public List<String> notes() {
        return tables.notes();
    }

    /** What the declared topics, groups and users have beyond the file. */
    public List<String> undeclaredValues() {
        return kept.sentences();
    }

    /** Whether the cluster gets all that the file spells out. */
    public boolean isComplete() {
        return tables.isComplete();
    }

    /** The changes of super users that one broker has made so far. */
    public List<UserEdit> editedSuperUsers(String address) {
        return users.containsKey(address) ? users.get(address).editedSuperUsers() : List.of();
    }

    /** What only the cluster has. Another file may declare it. */
    public record Undeclared(String kind, Set<String> names, String command) {
        public String sentence() {
            String shown =
                    names.stream().limit(NAMES_SHOWN).collect(Collectors.joining(", "))
                            + (names.size() > NAMES_SHOWN
                                    ? " and "
                                            + (names.size() - NAMES_SHOWN)
                                            + " more, which --output json lists"
                                    : "");
            return "%s that the file lacks stay: %s; 'mqadmin %s' deletes one"
                    .formatted(kind, shown, command);
        }
    }

    public List<Undeclared> undeclared() {
        Set<String> topics = new TreeSet<>();
        Set<String> groups = new TreeSet<>();
        Set<String> others = new TreeSet<>();
        Set<String> stored = new TreeSet<>();
        for (ReplicaSet set : sets) {
            topics.addAll(set.contents().topics().keySet());
            groups.addAll(set.contents().groups().keySet());
            others.addAll(storedUsers(set.address()));
            set.stored().ifPresent(it -> stored.addAll(it.keySet()));
        }
        topics.removeIf(it -> TopicName.isRetry(it) || TopicName.isDeadLetter(it));
        file.topics().forEach(it -> topics.remove(it.entry().name()));
        file.groups().forEach(it -> groups.remove(it.name()));
        file.users().forEach(it -> others.remove(it.edit().name()));
        others.remove(signer);
        file.settings().forEach(it -> stored.remove(it.name()));
        return List.of(
                new Undeclared("settings", stored, "updateBrokerConfig -k KEY --unset"),
                new Undeclared("topics", topics, "deleteTopic"),
                new Undeclared("groups", groups, "deleteSubGroup"),
                new Undeclared("users", others, "deleteUser"));
    }

    /** None for a normal user, whose question would count as a refused request. */
    private List<String> storedUsers(String address) {
        var inspections = Asked.inspections(admin);
        Asked<Identity> identity = Asked.of(address, () -> inspections.identity(address));
        if (identity.answer()
                .filter(it -> it.mode() != AccessMode.OFF && !it.isSuperUser())
                .isPresent()) {
            return List.of();
        }
        return identity
                .then(() -> admin.users().list(address, ""))
                .answer()
                .orElse(List.of())
                .stream()
                .filter(it -> it.source().isEmpty())
                .map(UserInfo::username)
                .toList();
    }

    /**
     * Gives the NameServers the queues of ordered topics, as updateTopic does. It comes first: a later run would not repeat it for a topic that exists.
     */
    public void fixOrders() {
        Map<String, Map<String, Integer>> orders = new TreeMap<>();
        for (ReplicaSet set : sets) {
            tables.of(set.address())
                    .topics()
                    .forEach(
                            (name, topic) -> {
                                if (topic.order()
                                        && set.topic(name).filter(TopicConfig::order).isEmpty()) {
                                    orders.computeIfAbsent(name, it -> new TreeMap<>())
                                            .put(set.name(), topic.writeQueueNums());
                                }
                            });
        }
        orders.forEach(admin.topics()::mergeOrder);
    }

    /** Leaves out the user who signs. */
    public void applyTo(String address, Fanout fanout, Consumer<String> warnings) {
        // First, because a topic's retention may need the longer fileReservedTime.
        settings.values().forEach(it -> it.applyTo(address, warnings));
        if (!users.containsKey(address)) {
            return; // a slave
        }
        spread.bringTo(address, warnings);
        List<Setting> inherited = tables.inheritedBy(address);
        if (!inherited.isEmpty()) {
            admin.growth().putSettings(address, inherited);
        }
        tables.of(address).applyTo(admin, address, MOST_IN_A_REQUEST, false);
        users.get(address).applyToOthers(fanout, warnings);
    }

    /** Call when all sets have the rest: they soon learn a new password from each other, and refuse the old one. */
    public void applyToSigner(String address, Consumer<String> warnings) {
        if (users.containsKey(address)) {
            users.get(address).applyToSigner(warnings);
        }
    }

    private boolean isUnused(String topic) {
        return admin.topics().findRoute(topic).isEmpty()
                || admin.topics().stats(topic).offsetTable().values().stream()
                        .allMatch(it -> it.maxOffset() == 0);
    }

    /** A set that lacks the group takes the omitted settings from one that has it. */
    private void plan(Declarations.Entry<SubscriptionGroupConfig> group) {
        String name = group.name();
        Optional<SubscriptionGroupConfig> elsewhere =
                sets.stream()
                        .flatMap(it -> Stream.ofNullable(it.contents().groups().get(name)))
                        .findFirst();
        for (ReplicaSet set : sets) {
            var old =
                    set.contents()
                            .groups()
                            .getOrDefault(
                                    name, elsewhere.orElse(SubscriptionGroupConfig.named(name)));
            SubscriptionGroupConfig wanted = group.over(old);
            if (elsewhere.isPresent() && wanted.retryQueueNums() < old.retryQueueNums()) {
                tables.decline(
                        "group '"
                                + name
                                + "' keeps its retry queues; when they are consumed, use 'mqadmin updateSubGroup'");
                wanted = wanted.toBuilder().retryQueueNums(old.retryQueueNums()).build();
            }
            if (elsewhere.isPresent()) {
                wanted = wanted.toBuilder().start(old.start().forCopy()).build();
            }
            tables.put(set.address(), wanted);
        }
    }
}
