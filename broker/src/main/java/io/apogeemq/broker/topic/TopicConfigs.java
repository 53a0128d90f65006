package io.apogeemq.broker.topic;

import io.apogeemq.broker.persist.JsonTable;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.json.JsonBody;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * The topics of this broker and the version of the table; stored in {@code config/topics.json}.
 *
 * <p>A change is durable before it is visible. Source: broker spec, "Topics"; store spec,
 * "Directory layout" section 3.
 *
 * <p>Threads: any thread looks up without a lock. {@code changeLock} serialises changes and is held
 * while the file is written, so they come from admin threads only. Listeners are called without it.
 *
 * <p>Errors: {@link MqException} (fault) if a change can't be written; it does not happen then.
 */
public final class TopicConfigs {
    private final ConcurrentHashMap<String, TopicConfig> topics = new ConcurrentHashMap<>();
    private final JsonTable<TopicConfigTable> file;
    private final Clock clock;
    private final List<TopicChangeListener> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock changeLock = new ReentrantLock();
    private final boolean wasComplete;
    private volatile DataVersion version; // written under changeLock

    private TopicConfigs(JsonTable<TopicConfigTable> file, TopicConfigTable loaded, Clock clock) {
        this.file = file;
        this.clock = clock;
        this.version = loaded.dataVersion();
        this.wasComplete = file.wasNewest();
        topics.putAll(loaded.topics());
    }

    /** Reads {@code topics.json} in the directory; see {@link #wasComplete}. */
    public static TopicConfigs open(DurableFiles files, Path configDir, Clock clock) {
        JsonTable<TopicConfigTable> file =
                new JsonTable<>(files, configDir.resolve("topics.json"), TopicConfigTable::read);
        TopicConfigTable loaded =
                file.loadIfReadable().orElse(TopicConfigTable.of(DataVersion.NONE, List.of()));
        return new TopicConfigs(file, loaded, clock);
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

    /** Number of queues of a topic that are both read and written; 0 if it does not exist. */
    public int queuesInUse(String topic) {
        TopicConfig found = topics.get(topic);
        return found == null
                ? 0
                : Math.max(1, Math.min(found.readQueueNums(), found.writeQueueNums()));
    }

    /** All topics with the version of the table. */
    public TopicConfigTable table() {
        changeLock.lock();
        try {
            return TopicConfigTable.of(version, new TreeMap<>(topics).values());
        } finally {
            changeLock.unlock();
        }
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

    /** Forgets the listeners of a role that has ended. */
    void dropListeners() {
        listeners.clear();
    }

    /** Creates or updates a topic; true if that changed something. */
    public boolean createOrUpdate(TopicConfig topic) {
        return createOrUpdateAll(List.of(topic));
    }

    /** The same for several topics with one write. */
    public boolean createOrUpdateAll(Collection<TopicConfig> wanted) {
        return change(
                table -> {
                    wanted.forEach(topic -> table.put(topic.topicName(), topic));
                    return table;
                });
    }

    /** Creates a topic; false if it exists. */
    public boolean createIfAbsent(TopicConfig topic) {
        return !topics.containsKey(topic.topicName())
                && change(
                        table -> {
                            table.putIfAbsent(topic.topicName(), topic);
                            return table;
                        });
    }

    /** Removes a topic; false if it does not exist. */
    public boolean delete(String topic) {
        return deleteAll(List.of(topic));
    }

    /** The same for several topics with one write. */
    public boolean deleteAll(Collection<String> unwanted) {
        return change(
                table -> {
                    unwanted.forEach(table::remove);
                    return table;
                });
    }

    /** Takes over all topics of a master, with the version of its table. */
    public void replaceAll(TopicConfigTable table) {
        change(before -> new TreeMap<>(table.topics()), Optional.of(table.dataVersion()));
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
        changeLock.lock();
        try {
            DataVersion next = version.next(epoch, clock.millis());
            file.write(fileForm(next, new TreeMap<>(topics)));
            version = next;
        } finally {
            changeLock.unlock();
        }
    }

    private boolean change(UnaryOperator<Map<String, TopicConfig>> edit) {
        return change(edit, Optional.empty());
    }

    /** @param adopted version of the changed table; by default the next one */
    private boolean change(
            UnaryOperator<Map<String, TopicConfig>> edit, Optional<DataVersion> adopted) {
        List<TopicConfig> changed = new ArrayList<>();
        List<String> deleted = new ArrayList<>();
        changeLock.lock();
        try {
            Map<String, TopicConfig> after = edit.apply(new TreeMap<>(topics));
            for (TopicConfig topic : after.values()) {
                if (!topic.equals(topics.get(topic.topicName()))) {
                    changed.add(topic);
                }
            }
            for (String name : topics.keySet()) {
                if (!after.containsKey(name)) {
                    deleted.add(name);
                }
            }
            if (changed.isEmpty() && deleted.isEmpty() && adopted.isEmpty()) {
                return false;
            }
            DataVersion next =
                    adopted.orElseGet(() -> version.next(version.stateVersion(), clock.millis()));
            file.write(fileForm(next, after));
            changed.forEach(topic -> topics.put(topic.topicName(), topic));
            deleted.forEach(topics::remove);
            version = next;
        } finally {
            changeLock.unlock();
        }
        for (TopicChangeListener listener : listeners) {
            if (!changed.isEmpty()) {
                listener.onChanged(changed);
            }
            deleted.forEach(listener::onDeleted);
        }
        return true;
    }

    /** The format of RocketMQ's file. */
    private static JsonBody fileForm(DataVersion version, Map<String, TopicConfig> topics) {
        return out -> {
            out.beginObject().member("dataVersion", version).name("topicConfigTable").beginObject();
            topics.forEach(
                    (name, topic) -> {
                        out.name(name);
                        TopicConfigJson.write(out, topic);
                    });
            out.endObject().endObject();
        };
    }
}
