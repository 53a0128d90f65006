package io.apogeemq.broker.archive;

import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.broker.state.StateJournal;
import io.apogeemq.broker.state.StateTable;
import io.apogeemq.broker.topic.TopicConfigs;
import io.apogeemq.broker.topic.TopicDependent;
import io.apogeemq.common.topic.Retention;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonOut;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.archive.ObjectName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The chains of this broker, by folder. An object counts only when this table has it. Its record comes
 * after the messages in the log, so a failover or a power cut that takes them back takes the object back too.
 *
 * <p>Threads: changed under the lock of the journal; any thread reads.
 */
public final class ChainTable extends StateTable implements TopicDependent {

    public static final String FILE_NAME = "archive.json";

    /** Member of the file that a restore sets. As the key of a removal, it releases the store. */
    public static final String RESTORED = "isRestored";

    private static final String NAME = "archive";

    private final StateJournal journal;
    private final TopicConfigs topics;
    private final Map<String, Chain> byFolder = new ConcurrentSkipListMap<>();
    private final Map<String, Chain> byTopic = new ConcurrentHashMap<>(); // without deleted topics
    private final Map<String, Long> recordedAt = new HashMap<>(); // physical offsets, by folder
    private final boolean hasArchive;
    private volatile boolean isRestored;

    private ChainTable(StateJournal journal, TopicConfigs topics, boolean hasArchive) {
        super(NAME, FILE_NAME);
        this.hasArchive = hasArchive;
        this.journal = journal;
        this.topics = topics;
    }

    static ChainTable open(StateJournal journal, TopicConfigs topics, boolean hasArchive) {
        ChainTable table = journal.open(new ChainTable(journal, topics, hasArchive));
        topics.addDependent(table);
        return table;
    }

    Optional<Chain> ofTopic(String topic) {
        return Optional.ofNullable(byTopic.get(topic));
    }

    Optional<Chain> inFolder(String folder) {
        return Optional.ofNullable(byFolder.get(folder));
    }

    /** Whether an object belongs to a chain. */
    boolean has(String object) {
        return ObjectName.parse(object)
                .flatMap(it -> inFolder(it.folder()).filter(chain -> chain.has(it)))
                .isPresent();
    }

    List<Chain> all() {
        return List.copyOf(byFolder.values());
    }

    /** Whether the store came from a backup. Its original may still be writing these chains. */
    boolean isRestored() {
        return isRestored;
    }

    /** Changes a chain as it is now; false if it is gone or stays the same. */
    boolean update(String folder, UnaryOperator<Chain> change) {
        return journal.change(
                () ->
                        inFolder(folder).stream()
                                .flatMap(
                                        now ->
                                                Optional.of(change.apply(now))
                                                        .filter(it -> !it.equals(now))
                                                        .stream())
                                .map(ChainTable::entry)
                                .toList());
    }

    /** Records the chains again whose last record may lie below a physical offset. So the log can replace a lost file. */
    void recordAgain(long below) {
        journal.change(
                () ->
                        all().stream()
                                .filter(it -> recordedAt.getOrDefault(it.folder(), 0L) < below)
                                .map(ChainTable::entry)
                                .toList());
    }

    static StateEntry entry(Chain chain) {
        return new StateEntry(NAME, chain.folder(), chain.toJson());
    }

    static StateEntry removal(String key) {
        return StateEntry.removal(NAME, key);
    }

    static long retentionMillis(TopicConfig topic) {
        return Retention.of(topic).map(Duration::toMillis).orElse(0L);
    }

    List<StateEntry> entriesForDeleted(String topic, long nowMillis) {
        return ofTopic(topic).map(it -> entry(it.deletedAt(nowMillis))).stream().toList();
    }

    /** All waits begin again: the original may have revoked them after the backup. */
    List<StateEntry> entriesForRelease() {
        List<StateEntry> entries = new ArrayList<>();
        if (isRestored) {
            for (Chain chain : all()) {
                entries.add(entry(chain.with(chain.deletions().restarted())));
            }
            entries.add(removal(RESTORED));
        }
        return entries;
    }

    /** Only a change of the attribute counts: a topic that was rebuilt from its queues has lost it. */
    @Override
    public List<StateEntry> entriesFor(TopicConfig wanted) {
        long retention = retentionMillis(wanted);
        long before = topics.find(wanted.topicName()).map(ChainTable::retentionMillis).orElse(0L);
        return ofTopic(wanted.topicName())
                .filter(it -> retention != before)
                .map(it -> entry(it.withRetention(retention)))
                .stream()
                .toList();
    }

    @Override
    public boolean isUnused() {
        return byFolder.isEmpty() && !isRestored;
    }

    @Override
    public boolean mayHaveHadFile() {
        return hasArchive
                && topics.table().topics().values().stream()
                        .anyMatch(it -> retentionMillis(it) > 0);
    }

    @Override
    public void apply(List<StateEntry> entries, long endOffset) {
        for (StateEntry entry : entries) {
            if (entry.key().equals(RESTORED)) {
                isRestored = false;
            } else if (entry.isRemoval()) {
                remove(entry.key());
            } else {
                put(Chain.read(WireJson.object(entry.value())));
                recordedAt.put(entry.key(), endOffset);
            }
        }
    }

    private void put(Chain chain) {
        Chain before = byFolder.put(chain.folder(), chain);
        if (!chain.isDeleted()) {
            byTopic.put(chain.topic(), chain);
        } else if (before != null) {
            byTopic.remove(chain.topic(), before);
        }
    }

    private void remove(String folder) {
        recordedAt.remove(folder);
        Chain before = byFolder.remove(folder);
        if (before != null) {
            byTopic.remove(before.topic(), before);
        }
    }

    @Override
    public Consumer<JsonOut> snapshot() {
        List<Chain> all = all();
        boolean wasRestored = isRestored;
        return out -> {
            out.objects("chains", all);
            if (wasRestored) {
                out.member(RESTORED, true);
            }
        };
    }

    @Override
    public void restore(JsonObject snapshot) {
        List<Chain> chains = snapshot.arrayOrEmpty("chains").toObjects(Chain::read);
        isRestored = snapshot.booleanOr(RESTORED, false);
        var gone = new HashSet<>(byFolder.keySet());
        for (Chain chain : chains) { // readers must never miss a chain that stays
            put(chain);
            gone.remove(chain.folder());
        }
        gone.forEach(this::remove);
    }
}
