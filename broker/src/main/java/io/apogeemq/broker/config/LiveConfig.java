package io.apogeemq.broker.config;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Deadline;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigType;
import io.apogeemq.common.config.ConfigUpdates;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.access.AccessKeys;
import io.apogeemq.remoting.protocol.DataVersion;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Predicate;

/**
 * The current settings of a broker. Reloadable ones are read here each time, or passed on by a
 * listener; all others were passed to their components at start. {@link ConfigUpdates} saves changes.
 *
 * <p>Threads: read by any thread without a lock. {@code changeLock} serialises changes and is held
 * while the file is written and listeners run, so they come from admin threads only.
 */
public final class LiveConfig {
    /** How long sends are still taken after an operator has closed their way. Clients fetch routes every 30 s. */
    public static final Duration SEND_GRACE = Duration.ofSeconds(55);

    /** The store can't be opened with other values. */
    private static final Set<ConfigKey> FILE_SIZES =
            Set.of(
                    BrokerConfigKeys.MAPPED_FILE_SIZE_COMMIT_LOG,
                    BrokerConfigKeys.MAPPED_FILE_SIZE_CONSUME_QUEUE,
                    DelayKeys.TIMER_LOG_FILE_BYTES);

    /** A controller learns these when the broker starts. */
    private static final Set<ConfigKey> ADDRESS =
            Set.of(
                    BrokerConfigKeys.BROKER_IP1,
                    BrokerConfigKeys.LISTEN_PORT,
                    BrokerConfigKeys.ADVERTISED_PORT);

    private static final Duration LOCK_POLL = Duration.ofMillis(2);

    private final Clock clock;
    private final ConfigUpdates updates;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock changeLock = new ReentrantLock();

    // written under changeLock
    private volatile ConfigValues values;
    private volatile DataVersion version = DataVersion.NONE;
    private volatile int brokerPermission;
    private volatile Deadline sendGrace; // null unless the broker was closed while it ran
    private volatile boolean autoCreateTopics;
    private volatile boolean autoCreateGroups;
    private volatile boolean notifiesGroupChanges;
    private volatile boolean isAccessLogOnly;
    private volatile int writtenMinCopies;

    private volatile boolean isDrained; // written under the lock of the journal
    private volatile boolean isStandby; // written by: role
    private volatile Predicate<String> ownRetryTopics = topic -> false; // written by: role
    private volatile IntSupplier defaultCopies = () -> 1; // written by: role

    /**
     * @param file where changes are saved; it need not exist
     */
    public LiveConfig(ConfigValues values, Optional<Path> file, Clock clock) {
        this.clock = clock;
        this.updates = new ConfigUpdates(BrokerConfigKeys.SCHEMA, file);
        publish(values);
    }

    /** Permission bits of the whole broker, see {@code QueuePermission}. */
    public int brokerPermission() {
        return isDrained || isStandby
                ? brokerPermission & ~QueuePermission.WRITE
                : brokerPermission;
    }

    /** Whether only the setting closes the broker, and so recently that producers may have the old route. */
    public boolean isInSendGrace() {
        Deadline end = sendGrace;
        return end != null && !end.hasPassed() && !isDrained && !isStandby;
    }

    /** Whether only the setting closes the broker. It then still takes dead letters. */
    public boolean isClosedBySetting() {
        return !QueuePermission.isWritable(brokerPermission) && !isDrained && !isStandby;
    }

    /** Whether this is a retry topic that stays open although the setting has closed the broker. */
    public boolean keepsOpen(String topic) {
        return isClosedBySetting()
                && QueuePermission.isReadable(brokerPermission)
                && TopicName.isRetry(topic)
                && ownRetryTopics.test(topic);
    }

    /** Tells the retry topics whose messages no other master can take. */
    public void setOwnRetryTopics(Predicate<String> topics) {
        ownRetryTopics = topics;
    }

    /** Why {@link #brokerPermission} has no write bit. */
    public String whyNotWritable() {
        if (isStandby) {
            return "it is a standby; use the NameServers of the active site";
        }
        return isDrained
                ? "'mqadmin brokerDrain' has closed it; fetch the route and use another broker"
                : "brokerPermission has no write bit";
    }

    /** A drained broker takes no messages, whatever its settings say. */
    public void setDrained(boolean drained) {
        isDrained = drained;
    }

    /** A standby registers its queues as read-only. */
    public void setStandby(boolean standby) {
        isStandby = standby;
    }

    /** Whether sending to an unknown topic creates it. */
    public boolean autoCreateTopics() {
        return autoCreateTopics;
    }

    /** Whether unknown groups are created on first use. */
    public boolean autoCreateGroups() {
        return autoCreateGroups;
    }

    /** Whether members of a group are notified of changes. */
    public boolean notifiesGroupChanges() {
        return notifiesGroupChanges;
    }

    /** Whether access control lets pass what it would refuse. */
    public boolean isAccessLogOnly() {
        return isAccessLogOnly;
    }

    /** The {@code minInSyncReplicas} that is in force. Hot. */
    public int minCopies() {
        int written = writtenMinCopies;
        return written > 0 ? written : defaultCopies.getAsInt();
    }

    /** Tells the {@code minInSyncReplicas} that applies while it is not set. */
    public void setDefaultCopies(IntSupplier copies) {
        defaultCopies = copies;
    }

    /** All current settings. */
    public ConfigValues values() {
        return values;
    }

    /** Changes with every {@link #update}. */
    public DataVersion version() {
        return version;
    }

    /** Calls the listener after each change, on the thread that made it. */
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    /**
     * Changes settings at run time. Writes a file: not for io threads.
     *
     * @return warnings for the operator
     * @throws MqException if the change is refused; nothing changes then
     */
    public List<String> update(Map<String, String> changes) {
        lockChanges();
        try {
            requireChangeable(BrokerConfigKeys.SCHEMA.update(values, changes));
            ConfigUpdates.Outcome outcome =
                    updates.apply(values, changes, this::isLive, ConfigConflicts::of);
            List<String> warnings = new ArrayList<>(outcome.warnings());
            if (differs(BrokerConfigKeys.LISTEN_PORT, outcome.values())) {
                warnings.add("the broker listens on its present port until a restart");
            }
            if (ADDRESS.stream().anyMatch(key -> differs(key, outcome.values()))) {
                warnings.add(
                        "the offset ids of new messages have the former address until a restart");
            }
            publish(outcome.values());
            version = version.next(0, clock.millis());
            listeners.forEach(Runnable::run);
            return warnings;
        } finally {
            changeLock.unlock();
        }
    }

    /** Like {@link #update}, but only writes the file: the caller checks and applies the changes. */
    public List<String> save(Map<String, String> changes) {
        lockChanges();
        try {
            return updates.apply(values, changes, key -> true, any -> List.of()).warnings();
        } finally {
            changeLock.unlock();
        }
    }

    /** Removes a key from the file, and takes the value that applies without it. */
    public void unset(ConfigKey key, ConfigValues fallback) {
        lockChanges();
        try {
            if (key.problemWith(fallback.text(key))
                    .isEmpty()) { // no value stands for some defaults
                update(Map.of(key.name(), fallback.text(key)));
            }
            updates.remove(key);
            if (isLive(key)) {
                publish(values.with(key, fallback)); // it may no longer count as set
            }
        } finally {
            changeLock.unlock();
        }
    }

    /** What the file has now. Reads it: not for io threads. */
    public Map<String, String> saved() {
        return updates.saved();
    }

    /** The keys whose value in the file takes effect at the next start. Not for io threads. */
    public List<String> awaitingRestart() {
        return updates.awaitingRestart(values, this::isLive);
    }

    /** Takes the name servers that were looked up. They are not written to the file. */
    public void setFetchedNameServers(String addresses) {
        setUnsaved(LookupKeys.FETCHED, addresses);
    }

    /** Takes a value that comes from elsewhere than the file. */
    public void setUnsaved(ConfigKey key, String value) {
        lockChanges();
        try {
            if (!value.equals(values.text(key))) {
                publish(BrokerConfigKeys.SCHEMA.update(values, Map.of(key.name(), value)));
                listeners.forEach(Runnable::run);
            }
        } finally {
            changeLock.unlock();
        }
    }

    /** Takes a key's value from newer settings without saving it, unless another source has set that key. */
    public void follow(ConfigKey key, ConfigValues newer) {
        lockChanges();
        try {
            if (!newer.text(key).equals(values.text(key)) && values.hasSameSource(key, newer)) {
                publish(values.with(key, newer));
                listeners.forEach(Runnable::run);
            }
        } finally {
            changeLock.unlock();
        }
    }

    /** Calls the listeners, because something else has changed that they derive settings from. */
    public void refresh() {
        lockChanges();
        try {
            listeners.forEach(Runnable::run);
        } finally {
            changeLock.unlock();
        }
    }

    /** Takes the settings of another role, without writing them; drops the old role's listeners. */
    public void replace(ConfigValues inRole) {
        lockChanges();
        try {
            listeners.clear();
            publish(inRole);
        } finally {
            changeLock.unlock();
        }
    }

    /** Waits by the clock, since a listener may wait for the name servers with the lock. */
    private void lockChanges() {
        while (!changeLock.tryLock()) {
            clock.awaitEnd(new CompletableFuture<>(), LOCK_POLL);
        }
    }

    private boolean isLive(ConfigKey key) {
        return key.isReloadable()
                && !(ADDRESS.contains(key) && values.bool(ReplicationKeys.ENABLE_CONTROLLER_MODE));
    }

    private void requireChangeable(ConfigValues asked) {
        List<ConfigProblem> problems = new ArrayList<>();
        for (ConfigKey key : BrokerConfigKeys.SCHEMA.keys()) {
            if (key.type() == ConfigType.PATH && differs(key, asked)) {
                problems.add(
                        asked.problem(
                                key,
                                "tools can't change a path: edit the config file and restart"));
            } else if (FILE_SIZES.contains(key) && values.bytes(key) != asked.bytes(key)) {
                problems.add(asked.problem(key, "the size is fixed once the store exists"));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        if (differs(BrokerConfigKeys.BROKER_IP1, asked)) {
            BrokerIdentity.lookUp(asked.text(BrokerConfigKeys.BROKER_IP1), "update");
        }
    }

    private boolean differs(ConfigKey key, ConfigValues other) {
        return !values.text(key).equals(other.text(key));
    }

    private void publish(ConfigValues current) {
        values = current;
        writtenMinCopies = ReplicationKeys.writtenMinCopies(current);
        isAccessLogOnly = current.bool(AccessKeys.LOG_ONLY);
        int permission = current.intOf(BrokerConfigKeys.BROKER_PERMISSION);
        if (QueuePermission.isWritable(brokerPermission())
                && !QueuePermission.isWritable(permission)) {
            sendGrace = Deadline.after(SEND_GRACE, clock);
        }
        brokerPermission = permission;
        autoCreateTopics = current.bool(BrokerConfigKeys.AUTO_CREATE_TOPIC_ENABLE);
        autoCreateGroups = current.bool(BrokerConfigKeys.AUTO_CREATE_SUBSCRIPTION_GROUP);
        notifiesGroupChanges = current.bool(BrokerConfigKeys.NOTIFY_CONSUMER_IDS_CHANGED_ENABLE);
    }
}
