package io.apogeemq.broker.topic;

import io.apogeemq.broker.state.Holdings;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.topic.QueueLayout;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.HeaderFields;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topics of this broker and the version of the table; stored in {@code config/topics.json}.
 *
 * <p>An entry of the journal has the name of a topic and its settings as JSON. Source: broker spec, "Topics"; store spec,
 * "Directory layout" section 3.
 *
 * <p>Threads: any thread looks up without a lock. Changes come from admin threads, under the lock of the journal.
 *
 * <p>Errors: {@link RequestRefused} if a change can't be appended; it does not happen then.
 */
public final class TopicConfigs extends StateTable {
    private static final String NAME = "topics";

    private final ConcurrentHashMap<String, TopicConfig> topics = new ConcurrentHashMap<>();
    private final TopicCharges charges = new TopicCharges();
    private final StateJournal journal;
    private final Clock clock;
    private final SendGraces graces;
    private final List<TopicChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final List<TopicDependent> dependents = new CopyOnWriteArrayList<>();
    private volatile Holdings holdings = new Holdings(); // of the current role
    private volatile boolean wasComplete;
    private volatile boolean isReadOnlyInRoutes;
    private volatile DataVersion version = DataVersion.NONE; // written after the topics

    private TopicConfigs(StateJournal journal, Clock clock) {
        super(NAME, "topics.json", Trait.CAN_BE_REBUILT);
        this.journal = journal;
        this.clock = clock;
        this.graces =
                new SendGraces(
                        clock, topic -> dependents.stream().anyMatch(it -> it.fences(topic)));
    }

    /** Loads the table; see {@link #wasComplete}. */
    public static TopicConfigs open(StateJournal journal, Clock clock) {
        return journal.open(new TopicConfigs(journal, clock));
    }

    public TopicCharges charges() {
        return charges;
    }

    public SendGraces graces() {
        return graces;
    }

    /**
     * Whether the latest version was read: false if there was no file, or only the previous
     * version.
     */
    public boolean wasComplete() {
        return wasComplete;
    }

    /** The settings of a topic, if it exists. Hot: one lookup, no lock. */
    public Optional<TopicConfig> find(String topic) {
        return Optional.ofNullable(topics.get(topic));
    }

    /**
     * @param remark of the refusal if it does not exist, with {@code %s} for its name. RocketMQ's differ by request
     */
    public TopicConfig require(String topic, String remark) {
        return find(topic)
                .orElseThrow(
                        () ->
                                new RequestRefused(
                                        ResponseCode.TOPIC_NOT_EXIST, remark.formatted(topic)));
    }

    /** Number of queues of a topic that are both read and written; 0 if it does not exist. */
    public int queuesInUse(String topic) {
        TopicConfig found = topics.get(topic);
        return found == null
                ? 0
                : Math.max(1, Math.min(found.readQueueNums(), found.writeQueueNums()));
    }

    public QueueLayout layout(String topic) {
        TopicConfig found = topics.get(topic);
        return found == null ? QueueLayout.PLAIN : found.layout();
    }

    /** See {@link TopicType#queueOfCopy}. Queues that are all alike take turns by the number. */
    public int queueOfCopy(String topic, int level, long number) {
        int queues = Math.max(1, queuesInUse(topic));
        return find(topic)
                .map(it -> it.type().queueOfCopy(level, queues, Math.floorMod(number, queues)))
                .orElse(0);
    }

    /** For a client that the topic's permission refuses. */
    public String explainPermission(TopicConfig topic) {
        return dependents.stream()
                .map(it -> it.whyRestricted(topic.topicName()))
                .collect(
                        Collectors.joining(
                                "", "its permission is " + QueuePermission.text(topic.perm()), ""));
    }

    /** Whether a move has these queues on two brokers, and the groups' offsets count on the other. */
    public boolean isMirror(String topic) {
        return dependents.stream().anyMatch(it -> it.isMirror(topic));
    }

    /** See {@link TopicDependent#mirroredBelow}. */
    public List<Long> mirroredBelow(String topic) {
        List<Long> all = new ArrayList<>();
        dependents.forEach(it -> all.addAll(it.mirroredBelow(topic)));
        return all;
    }

    /** All topics, at least as new as the version that comes with them. */
    public TopicConfigTable table() {
        return TopicConfigTable.of(version, new TreeMap<>(topics).values());
    }

    /** The version of the table. */
    public DataVersion version() {
        return version;
    }

    /** Number of topics. */
    public int size() {
        return topics.size();
    }

    public void addListener(TopicChangeListener listener) {
        listeners.add(listener);
    }

    /** Forgets the listeners of the role before. */
    void beginRole(Holdings ofRole) {
        holdings = ofRole;
        listeners.clear();
    }

    public void addDependent(TopicDependent dependent) {
        dependents.add(dependent);
    }

    /** Whether this broker changes topics itself, as a master. */
    public boolean isChangeable() {
        return journal.isLeading();
    }

    /** Creates or updates a topic. */
    public void createOrUpdate(TopicConfig topic) {
        createOrUpdateAll(List.of(topic));
    }

    /** The same for several topics, all or none. */
    public void createOrUpdateAll(Collection<TopicConfig> wanted) {
        journal.change(
                () -> {
                    wanted.forEach(this::checkChange);
                    return entriesFor(wanted);
                });
    }

    /** Changes a topic if it exists; no step of a plan comes in between. */
    void update(String topic, UnaryOperator<TopicConfig> change) {
        journal.change(() -> entriesFor(find(topic).map(change).stream().toList()));
    }

    private void checkChange(TopicConfig wanted) {
        find(wanted.topicName())
                .ifPresent(present -> dependents.forEach(it -> it.checkChange(present, wanted)));
    }

    /** Creates a topic; false if it exists. */
    public boolean createIfAbsent(TopicConfig topic) {
        String name = topic.topicName();
        return !topics.containsKey(name)
                && journal.change(
                        () -> topics.containsKey(name) ? List.of() : entriesFor(List.of(topic)));
    }

    /** Removes topics without messages; for others see {@link TopicDeletions}. */
    public void deleteAll(Collection<String> unwanted) {
        journal.change(() -> entriesForDeleted(unwanted));
    }

    public Stream<String> names() {
        return topics.keySet().stream();
    }

    List<StateEntry> entriesFor(Collection<TopicConfig> wanted) {
        List<String> added =
                wanted.stream()
                        .map(TopicConfig::topicName)
                        .filter(it -> !topics.containsKey(it))
                        .toList();
        dependents.forEach(it -> it.checkNew(added));
        List<StateEntry> entries = new ArrayList<>();
        for (TopicConfig topic : wanted) {
            entries.add(new StateEntry(NAME, topic.topicName(), TopicConfigJson.toJson(topic)));
            dependents.forEach(it -> entries.addAll(it.entriesFor(topic)));
        }
        return entries;
    }

    boolean allowsDeletion(String topic, HeaderFields request) {
        return dependents.stream().allMatch(it -> it.allowsDeletion(topic, request));
    }

    /** A topic, and those that exist only for it. */
    List<String> withCompanions(String topic) {
        return holdings.withCompanions(topic);
    }

    List<StateEntry> entriesForDeleted(Collection<String> unwanted) {
        List<StateEntry> entries = new ArrayList<>();
        for (String topic : unwanted) {
            entries.add(StateEntry.removal(NAME, topic));
            entries.addAll(holdings.deletingTopic(topic));
        }
        return entries;
    }

    /** Adds topics before a role begins, without a record; existing ones keep their settings. */
    public void addMissing(Collection<TopicConfig> wanted) {
        List<TopicConfig> missing =
                wanted.stream().filter(it -> !topics.containsKey(it.topicName())).toList();
        if (!missing.isEmpty()) {
            updateLocally(missing, List.of());
            journal.save();
        }
    }

    /** Changes only this member's table, without a record. */
    void updateLocally(List<TopicConfig> wanted, List<String> unwanted) {
        journal.changeLocally(this, () -> update(wanted, unwanted));
    }

    /** Takes over all topics of a master without the journal, with the version of its table. */
    public void replaceAll(TopicConfigTable table) {
        journal.changeLocally(this, () -> replace(table));
    }

    /**
     * Changes the version without changing a topic, so that name servers update their data: the
     * permissions of the broker itself have changed.
     */
    public void renewVersion() {
        renewVersion(version.stateVersion());
    }

    /**
     * The same for a new master: name servers believe the one with the latest epoch.
     *
     * @param epoch of the master
     */
    public void renewVersion(long epoch) {
        journal.changeLocally(this, () -> nextVersion(epoch));
    }

    /** Whether producers are to be told that no topic of this broker is writable. */
    public boolean isReadOnlyInRoutes() {
        return isReadOnlyInRoutes;
    }

    /** Changes the routes only: sends are accepted as before. Call under the lock of the journal. */
    public void setReadOnlyInRoutes(boolean isReadOnly) {
        if (isReadOnly != isReadOnlyInRoutes) {
            isReadOnlyInRoutes = isReadOnly;
            renewRoutes();
        }
    }

    /** Has all topics registered again, because their routes change and their settings don't. */
    public void renewRoutes() {
        renewVersion();
        listeners.forEach(TopicChangeListener::onRoutesChanged);
    }

    private void nextVersion(long epoch) {
        DataVersion last = version;
        version = last.next(epoch, clock.millis());
    }

    // ---- the journal's side

    @Override
    public void loaded(boolean isComplete) {
        wasComplete = isComplete;
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        List<TopicConfig> wanted = new ArrayList<>();
        List<String> unwanted = new ArrayList<>();
        for (StateEntry entry : entries) {
            if (entry.isRemoval()) {
                unwanted.add(entry.key());
            } else {
                wanted.add(TopicConfigJson.fromJson(entry.value()));
            }
        }
        update(wanted, unwanted);
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        DataVersion now = version;
        List<TopicConfig> all = List.copyOf(topics.values());
        return out -> {
            out.member("dataVersion", now).name(TopicConfigTable.TOPICS).beginObject();
            all.stream()
                    .sorted(Comparator.comparing(TopicConfig::topicName))
                    .forEach(topic -> out.member(topic.topicName(), TopicConfigJson.body(topic)));
            out.endObject();
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        replace(TopicConfigTable.read(snapshot));
    }

    private void replace(TopicConfigTable table) {
        update(
                table.topics().values(),
                topics.keySet().stream()
                        .filter(name -> !table.topics().containsKey(name))
                        .toList());
        version = table.dataVersion();
        graces.endAll();
    }

    private void update(Collection<TopicConfig> wanted, List<String> unwanted) {
        List<TopicConfig> changed = new ArrayList<>();
        for (TopicConfig given : wanted) {
            // The maps that a send passes have interned keys too, so its lookups compare no text.
            TopicConfig topic = given.withTopicName(given.topicName().intern());
            TopicConfig before = topics.get(topic.topicName());
            if (before == null) {
                listeners.forEach(it -> it.onCreated(topic.topicName()));
            } else {
                graces.onChange(before, topic);
            }
            if (!topic.equals(topics.put(topic.topicName(), topic))) {
                changed.add(topic);
            }
        }
        List<String> deleted = unwanted.stream().filter(topics::containsKey).toList();
        deleted.forEach(topics::remove);
        deleted.forEach(graces::end);
        if (!changed.isEmpty() || !deleted.isEmpty()) {
            nextVersion(version.stateVersion());
        }
        deleted.forEach(holdings::topicDeleted);
        for (TopicChangeListener listener : listeners) {
            if (!changed.isEmpty()) {
                listener.onChanged(changed);
            }
            deleted.forEach(listener::onDeleted);
        }
    }
}
