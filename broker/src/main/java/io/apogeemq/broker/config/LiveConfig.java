package io.apogeemq.broker.config;

import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.DataVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The current settings of a broker. Reloadable ones are read here each time; all others were passed
 * to their components at start.
 *
 * <p>A change takes effect after it was written to the configuration file, if there is one.
 *
 * <p>Threads: read by any thread without a lock. {@code changeLock} serialises changes and is held
 * while the file is written, so they come from admin threads only.
 */
public final class LiveConfig {
    private final Clock clock;
    private final ConfigValues given; // at the start
    private final Optional<Path> file;
    private final boolean isFileMissing; // at start: the first change creates it
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock changeLock = new ReentrantLock();

    // written under changeLock
    private volatile ConfigValues values;
    private volatile DataVersion version = DataVersion.NONE;
    private volatile int brokerPermission;
    private volatile boolean autoCreateTopics;
    private volatile boolean autoCreateGroups;
    private volatile boolean notifiesGroupChanges;

    /**
     * @param file where changes are saved; it need not exist
     */
    public LiveConfig(ConfigValues values, Optional<Path> file, Clock clock) {
        this.clock = clock;
        this.given = values;
        this.file = file;
        this.isFileMissing = file.isPresent() && !Files.exists(file.get());
        publish(values);
    }

    /** Permission bits of the whole broker, see {@code QueuePermission}. */
    public int brokerPermission() {
        return brokerPermission;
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
     * @return keys that will revert at the next start, because the command line or the
     *     environment sets them too
     * @throws ConfigException if a key is unknown or needs a restart, or a value is invalid;
     *     nothing changes then
     * @throws MqException if the file can't be written; nothing changes then
     */
    public List<String> update(Map<String, String> changes) {
        changeLock.lock();
        try {
            ConfigValues changed = BrokerConfigKeys.SCHEMA.update(values, changes);
            requireReloadable(changes, changed);
            writeFile(changes);
            publish(changed);
            version = version.next(0, clock.millis());
        } finally {
            changeLock.unlock();
        }
        for (Runnable listener : listeners) {
            listener.run();
        }
        return temporary(changes);
    }

    /** Like {@link #update}, but only writes the file: the caller puts the changes into effect. */
    public List<String> save(Map<String, String> changes) {
        changeLock.lock();
        try {
            writeFile(changes);
        } finally {
            changeLock.unlock();
        }
        return temporary(changes);
    }

    private List<String> temporary(Map<String, String> changes) {
        return given.settings().stream()
                .filter(ConfigSetting::beatsFile)
                .map(setting -> setting.key().name())
                .filter(changes::containsKey)
                .toList();
    }

    /** Takes the settings of another role, without writing them or calling listeners. */
    public void replace(ConfigValues inRole) {
        changeLock.lock();
        try {
            publish(inRole);
        } finally {
            changeLock.unlock();
        }
    }

    private void requireReloadable(Map<String, String> changes, ConfigValues changed) {
        List<ConfigProblem> problems = new ArrayList<>();
        changes.forEach(
                (name, value) -> {
                    ConfigKey key = BrokerConfigKeys.SCHEMA.key(name).orElseThrow();
                    boolean isSame = !key.hasEffect() || values.text(key).equals(changed.text(key));
                    if (!isSame && !key.isReloadable()) {
                        problems.add(
                                new ConfigProblem(
                                        name,
                                        value,
                                        "update",
                                        "takes effect at start only: change it in the config file and"
                                                + " restart the broker"));
                    }
                });
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
    }

    private void writeFile(Map<String, String> changes) {
        if (file.isEmpty()) {
            return;
        }
        ConfigFile content =
                isFileMissing && !Files.exists(file.get())
                        ? ConfigFile.parse(file.get().toString(), "")
                        : ConfigFile.read(file.get());
        for (Map.Entry<String, String> change : changes.entrySet()) {
            if (BrokerConfigKeys.SCHEMA.key(change.getKey()).orElseThrow().hasEffect()) {
                content = content.with(change.getKey(), change.getValue());
            }
        }
        try {
            content.write(file.get());
        } catch (IOException e) {
            throw new MqException(
                    ErrorCategory.FAULT,
                    "config file '" + file.get() + "' can't be written, nothing was changed: " + e,
                    e);
        }
    }

    private void publish(ConfigValues current) {
        values = current;
        brokerPermission = current.intOf(BrokerConfigKeys.BROKER_PERMISSION);
        autoCreateTopics = current.bool(BrokerConfigKeys.AUTO_CREATE_TOPIC_ENABLE);
        autoCreateGroups = current.bool(BrokerConfigKeys.AUTO_CREATE_SUBSCRIPTION_GROUP);
        notifiesGroupChanges = current.bool(BrokerConfigKeys.NOTIFY_CONSUMER_IDS_CHANGED_ENABLE);
    }
}
