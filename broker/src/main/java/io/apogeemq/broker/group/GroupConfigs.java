package io.apogeemq.broker.group;

import static java.util.Objects.requireNonNull;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.LogThrottle;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.group.GroupStart;
import io.apogeemq.common.group.LiteAttributes;
import io.apogeemq.common.group.SubscriptionGroupConfig;
import io.apogeemq.common.topic.LightQueueName;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.group.GroupForbidden;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupTable;
import io.apogeemq.remoting.server.Reply;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer groups of this broker; stored in {@code config/subscriptionGroup.json}.
 *
 * <p>An entry of the journal has the name of a group and its settings as JSON; one that pauses or resumes
 * it has the member {@code forbiddenTopics}, too. Groups are also created on
 * first use, with default settings. Those are saved once they have committed an offset or were
 * connected for ten minutes; otherwise they are removed then, and the next use creates them again.
 *
 * <p>Threads: any thread looks up groups and creates them on first use, without blocking. Other changes come from admin threads, under the lock of the journal.
 *
 * <p>Errors: {@link RequestRefused} if a change can't be appended; it does not happen then.
 */
public final class GroupConfigs extends StateTable {
    private static final String NAME = "groups";
    private static final Logger log = LoggerFactory.getLogger(GroupConfigs.class);

    private static final String FORBIDDEN_TOPICS = "forbiddenTopics";

    /** For one group. */
    private static final int MAX_FORBIDDEN_TOPICS = 1000;

    /** Limit for groups created on first use; administrators can create more. */
    static final int MAX_GROUPS = 50_000;

    static final Duration UNUSED_TIME = Duration.ofMinutes(10);

    /** Bounds the time that one cleanup blocks other changes. */
    private static final int MAX_REMOVED_PER_RUN = 1000;

    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    private final GroupCharges charges = new GroupCharges();
    private final StateJournal journal;
    private final BooleanSupplier autoCreates;
    private final Clock clock;
    private final LogThrottle creations;
    private final LogThrottle refusals;
    private final ConcurrentMap<String, SubscriptionGroupConfig> groups = new ConcurrentHashMap<>();

    /** Unsaved groups, created on first use, with the nanoTime of their creation. */
    private final ConcurrentMap<String, Long> unsaved = new ConcurrentHashMap<>();

    /** The groups whose {@link GroupStart} the journal lacks. */
    private final Set<String> unrecordedStarts = ConcurrentHashMap.newKeySet();

    private volatile Map<String, Map<String, Integer>> forbidden = Map.of(); // by group and topic
    private volatile DataVersion version = DataVersion.NONE; // written after the groups
    private volatile Consumer<String> follower = group -> {};
    private volatile Predicate<String> hasOffsets = group -> false;

    private GroupConfigs(StateJournal journal, BooleanSupplier autoCreates, Clock clock) {
        super(NAME, "subscriptionGroup.json");
        this.journal = journal;
        this.autoCreates = requireNonNull(autoCreates, "autoCreates");
        this.clock = requireNonNull(clock, "clock");
        this.creations = new LogThrottle(LOG_INTERVAL, clock);
        this.refusals = new LogThrottle(LOG_INTERVAL, clock);
    }

    /**
     * Loads the table.
     *
     * @param autoCreates whether first use creates a group, queried each time
     * @throws MqException (fault) if the file exists but cannot be read
     */
    public static GroupConfigs open(
            StateJournal journal, BooleanSupplier autoCreates, Clock clock) {
        return journal.open(new GroupConfigs(journal, autoCreates, clock));
    }

    /** Tells which of the groups created on first use are to be saved. */
    public void saveThoseWith(Predicate<String> offsets) {
        hasOffsets = offsets;
    }

    /** The settings of a group, or null if it does not exist. Hot: one lookup, no lock. */
    public SubscriptionGroupConfig findOrNull(String group) {
        return groups.get(group);
    }

    /**
     * The settings of a group. Creates it if the name is valid and auto-creation is on, else
     * returns null. Does not block. Hot: one lookup for an existing group.
     */
    public SubscriptionGroupConfig findOrCreate(String group) {
        SubscriptionGroupConfig present = groups.get(group);
        return present != null ? present : create(group);
    }

    /**
     * The same for a client, which pays for a new group.
     *
     * @throws MqException (busy) if it has no room
     */
    public SubscriptionGroupConfig findOrCreate(String group, Reply payer) {
        SubscriptionGroupConfig present = groups.get(group);
        if (present == null && mayCreate(group) && groups.size() < MAX_GROUPS) {
            charges.creating(group, payer.account());
        }
        return present != null ? present : create(group);
    }

    /**
     * The same for a reader of a light queue. A group whose name has the prefix of light queues needs no
     * settings, and gets none: MQTT has one for each client, named after it.
     */
    public SubscriptionGroupConfig findForLightQueue(String group, Reply payer) {
        if (!isOfLightQueues(group)) {
            return findOrCreate(group, payer);
        }
        SubscriptionGroupConfig present = groups.get(group);
        return present != null ? present : SubscriptionGroupConfig.named(group);
    }

    /** Whether a group may read light queues without settings. */
    public static boolean isOfLightQueues(String group) {
        return LightQueueName.isLight(group) && group.length() <= LightQueueName.MAX_BYTES;
    }

    /** The topic whose channels the group reads; empty for other groups. */
    public String liteParentOf(String group) {
        SubscriptionGroupConfig config = groups.get(group);
        return config == null ? "" : LiteAttributes.boundTopic(config);
    }

    public GroupCharges charges() {
        return charges;
    }

    /** Whether a group of this name may be created on first use. */
    public boolean mayCreate(String group) {
        return autoCreates.getAsBoolean() && GroupName.problem(group).isEmpty();
    }

    private SubscriptionGroupConfig create(String group) {
        if (!mayCreate(group)) {
            return null;
        }
        if (groups.size() >= MAX_GROUPS) {
            long suppressed = refusals.pass();
            if (suppressed != LogThrottle.SUPPRESSED) {
                log.warn(
                        "too many groups, no more are created on first use; delete some, or create the"
                                + " group with mqadmin updateSubGroup group={} groups={} suppressed={}",
                        group,
                        groups.size(),
                        suppressed);
            }
            return null;
        }
        return groups.computeIfAbsent(group, this::newUnsaved);
    }

    private SubscriptionGroupConfig newUnsaved(String group) {
        unsaved.put(group, clock.nanoTime());
        long suppressed = creations.pass();
        if (suppressed != LogThrottle.SUPPRESSED) {
            log.info("group created on first use group={} suppressed={}", group, suppressed);
        }
        return SubscriptionGroupConfig.named(group);
    }

    /** Whether a group was created on first use, and is not saved yet. */
    public boolean isNew(String group) {
        return unsaved.containsKey(group);
    }

    /** Makes a group orderly if it {@link #isNew}. Does not block. */
    public void makeOrderlyIfNew(String group) {
        if (isNew(group)) {
            groups.computeIfPresent(
                    group,
                    (name, config) ->
                            isNew(name)
                                    ? config.toBuilder().consumeMessageOrderly(true).build()
                                    : config);
        }
    }

    /** Hot: one lookup. */
    public GroupStart startOf(String group) {
        SubscriptionGroupConfig config = groups.get(group);
        return config == null ? GroupStart.NONE : config.start();
    }

    /** Does not block; the next tick records the change. */
    public void changeStart(String group, UnaryOperator<GroupStart> change) {
        GroupStart before = startOf(group);
        groups.computeIfPresent(
                group, (name, it) -> it.toBuilder().start(change.apply(it.start())).build());
        if (!startOf(group).equals(before)) {
            unrecordedStarts.add(group);
        }
    }

    /** Saves a group that was created on first use and has an offset, without waiting for the next batch. May block. */
    public void saveIfNew(String group) {
        if (unsaved.containsKey(group)) {
            journal.tick();
        }
    }

    /** Charges for one more pause; throws {@code MqException} (busy) if the payer has no room. */
    public void chargePause(String group, Reply payer) {
        charges.pausing(group, forbidden.getOrDefault(group, Map.of()).size() + 1, payer);
    }

    /** Whether the group may not read the topic. */
    public boolean isReadForbidden(String group, String topic) {
        Map<String, Integer> topics = forbidden.get(group);
        return topics != null && (topics.getOrDefault(topic, 0) & GroupForbidden.READ) != 0;
    }

    /**
     * Pauses a group on a topic, or resumes it. A pause creates the group as a first use would.
     *
     * @throws RequestRefused if the group can't be created, or is paused on too many topics
     */
    public void forbidReading(String group, String topic, boolean isForbidden) {
        journal.change(
                () ->
                        isForbidden == isReadForbidden(group, topic)
                                ? List.of()
                                : toggleReading(group, topic));
    }

    private List<StateEntry> toggleReading(String group, String topic) {
        Map<String, Integer> topics = new TreeMap<>(forbidden.getOrDefault(group, Map.of()));
        boolean resumes = isReadForbidden(group, topic);
        topics.merge(topic, GroupForbidden.READ, (bits, read) -> bits ^ read);
        topics.remove(topic, 0);
        SubscriptionGroupConfig config = findOrCreate(group);
        if (config == null) {
            if (resumes) { // RocketMQ's files may have pauses of groups that don't exist
                return List.of(StateEntry.removal(NAME, group));
            }
            throw missing(group);
        }
        if (!resumes && topics.size() > MAX_FORBIDDEN_TOPICS) {
            throw RequestRefused.invalid(
                    "group '"
                            + group
                            + "' is paused on "
                            + MAX_FORBIDDEN_TOPICS
                            + " topics, which is the limit; consumeEnable=false stops it on all");
        }
        return List.of(entry(config, topics));
    }

    /** For a request that needs a group which can't be created on the way. */
    public static RequestRefused missing(String group) {
        return new RequestRefused(
                ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                "subscription group [%s] does not exist, create it (mqadmin updateSubGroup)"
                        .formatted(group));
    }

    /**
     * Tells the listener of each group with attributes now, and of each group that may have
     * changed later, under the lock of the journal. It replaces the listener of the last role.
     */
    public void follow(Consumer<String> listener) {
        follower = listener;
        groups.values().stream()
                .filter(group -> !group.attributes().isEmpty())
                .forEach(group -> listener.accept(group.groupName()));
    }

    /** All groups with the version of the table. */
    public SubscriptionGroupTable table() {
        return new SubscriptionGroupTable(version, new TreeMap<>(groups), forbidden);
    }

    /** What is forbidden, by group and topic. Immutable. */
    public Map<String, Map<String, Integer>> forbidden() {
        return forbidden;
    }

    /** The names of all groups: a live view. */
    public Set<String> names() {
        return Collections.unmodifiableSet(groups.keySet());
    }

    /** The version of the table. */
    public DataVersion version() {
        return version;
    }

    /** Takes over all groups of a master without the journal, with the version of its table. */
    public void replaceAll(SubscriptionGroupTable table) {
        journal.changeLocally(this, () -> replace(table));
    }

    /** Creates or updates several groups, all or none. */
    public void putAll(Collection<SubscriptionGroupConfig> wanted) {
        journal.change(
                () -> wanted.stream().map(this::withStart).map(GroupConfigs::entry).toList());
    }

    /** A group that exists keeps its start. One that has left offsets behind goes on from them. */
    private SubscriptionGroupConfig withStart(SubscriptionGroupConfig wanted) {
        String name = wanted.groupName();
        GroupStart start = wanted.start();
        if ((groups.containsKey(name) && !isNew(name)) || hasOffsets.test(name)) {
            start = startOf(name);
        } else if (start.equals(GroupStart.NONE)) {
            start = GroupStart.createdAt(clock.millis());
        }
        return wanted.toBuilder().start(start.isKnown() ? start : GroupStart.NONE).build();
    }

    /**
     * Removes a group; false if it does not exist.
     *
     * @param with entries of other tables that belong to the same change
     */
    public boolean remove(String group, List<StateEntry> with) {
        boolean exists = groups.containsKey(group);
        journal.change(
                () ->
                        Stream.concat(Stream.of(StateEntry.removal(NAME, group)), with.stream())
                                .toList());
        return exists;
    }

    /**
     * Removes auto-created groups that are unused after a while, and returns them. Those with members are saved.
     *
     * @param staysNew tells the groups that are neither removed nor saved yet
     */
    public List<String> removeUnused(Predicate<String> hasMembers, Predicate<String> staysNew) {
        long createdBefore = clock.nanoTime() - UNUSED_TIME.toNanos();
        Predicate<String> isOld =
                group -> unsaved.get(group) - createdBefore <= 0 && !staysNew.test(group);
        return journal.read(
                () -> {
                    save(isOld.and(hasMembers));
                    List<String> forgotten =
                            unsaved.keySet().stream()
                                    .filter(isOld)
                                    .limit(MAX_REMOVED_PER_RUN)
                                    .toList();
                    forgotten.forEach(unsaved::remove);
                    forgotten.forEach(groups::remove);
                    return forgotten;
                });
    }

    /** If the log takes nothing, only the file gets them: their next use creates them anywhere. */
    private void save(Predicate<String> isUsed) {
        List<StateEntry> entries =
                unsaved.keySet().stream()
                        .filter(isUsed)
                        .map(groups::get)
                        .filter(Objects::nonNull)
                        .map(GroupConfigs::entry)
                        .toList();
        if (!entries.isEmpty()) {
            journal.changeLocally(this, () -> update(entries));
            journal.record(this, entries);
        }
    }

    private static StateEntry entry(SubscriptionGroupConfig group) {
        return new StateEntry(NAME, group.groupName(), SubscriptionGroupConfigJson.toJson(group));
    }

    /** One more member in the group's object, so that slaves of earlier releases skip it. */
    private static StateEntry entry(SubscriptionGroupConfig group, Map<String, Integer> topics) {
        String settings = WireJson.text(SubscriptionGroupConfigJson.body(group));
        String pauses =
                WireJson.text(
                        out -> {
                            out.beginObject().name(FORBIDDEN_TOPICS).beginObject();
                            topics.forEach((topic, bits) -> out.member(topic, bits));
                            out.endObject().endObject();
                        });
        String both = settings.substring(0, settings.length() - 1) + "," + pauses.substring(1);
        return new StateEntry(NAME, group.groupName(), both.getBytes(StandardCharsets.UTF_8));
    }

    // ---- the journal's side

    @Override
    public void loaded(boolean isComplete) {
        GroupName.builtIn()
                .forEach(name -> groups.putIfAbsent(name, SubscriptionGroupConfig.named(name)));
    }

    @Override
    public void tick() {
        save(hasOffsets);
        List<StateEntry> starts = new ArrayList<>();
        for (String group : unrecordedStarts) {
            unrecordedStarts.remove(group);
            Optional.ofNullable(groups.get(group)).ifPresent(it -> starts.add(entry(it)));
        }
        // Without the record, another master takes the next start for the first. That is safe.
        if (!starts.isEmpty() && !journal.record(this, starts)) {
            journal.changeLocally(this, () -> {});
        }
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        update(entries);
    }

    private void update(List<StateEntry> entries) {
        boolean isChanged = false;
        for (StateEntry entry : entries) {
            if (entry.isRemoval()) {
                unsaved.remove(entry.key());
                isChanged |= groups.remove(entry.key()) != null;
                isChanged |= forbid(entry.key(), Map.of());
            } else {
                JsonObject value = WireJson.object(entry.value());
                SubscriptionGroupConfig group = SubscriptionGroupConfigJson.read(value);
                isChanged |= unsaved.remove(entry.key()) != null; // first, for makeOrderlyIfNew
                isChanged |= !group.equals(groups.put(entry.key(), group));
                isChanged |= unsaved.remove(entry.key()) != null; // if first use came in between
                if (value.has(FORBIDDEN_TOPICS)) {
                    JsonObject topics = value.requireObject(FORBIDDEN_TOPICS);
                    isChanged |=
                            forbid(
                                    entry.key(),
                                    topics.toMap(JsonValue::asString, JsonValue::asInt));
                }
            }
            follower.accept(entry.key());
        }
        if (isChanged) {
            DataVersion last = version;
            version = last.next(last.stateVersion(), clock.millis());
        }
    }

    /** Returns whether that is a change. */
    private boolean forbid(String group, Map<String, Integer> topics) {
        if (topics.equals(forbidden.getOrDefault(group, Map.of()))) {
            return false;
        }
        Map<String, Map<String, Integer>> changed = new HashMap<>(forbidden);
        changed.put(group, Map.copyOf(topics));
        changed.remove(group, Map.of());
        forbidden = Map.copyOf(changed);
        return true;
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        Map<String, SubscriptionGroupConfig> saved = new TreeMap<>(groups);
        unsaved.keySet().forEach(saved::remove);
        return new SubscriptionGroupTable(version, saved, forbidden)::writeMembers;
    }

    /** Without the pauses, which come with their topics. */
    @Override
    public List<StateEntry> forNewSet() {
        return new TreeMap<>(groups)
                .values().stream()
                        .filter(it -> !isNew(it.groupName()))
                        .map(GroupConfigs::entry)
                        .toList();
    }

    @Override
    public void restore(JsonObject snapshot) {
        replace(SubscriptionGroupTable.read(snapshot));
    }

    private void replace(SubscriptionGroupTable table) {
        Set<String> touched = new TreeSet<>(groups.keySet());
        touched.addAll(table.groups().keySet());
        groups.putAll(table.groups());
        unsaved.clear();
        groups.keySet().retainAll(table.groups().keySet());
        forbidden = Map.copyOf(table.forbiddenTable());
        version = table.dataVersion();
        touched.forEach(follower);
    }
}
