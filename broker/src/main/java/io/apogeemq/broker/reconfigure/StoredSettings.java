package io.apogeemq.broker.reconfigure;

import static io.apogeemq.broker.config.RetentionKeys.FILE_RESERVED_TIME;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.LiveConfig;
import io.apogeemq.broker.config.SetKeys;
import io.apogeemq.broker.feature.FeatureHost;
import io.apogeemq.broker.feature.Lasting;
import io.apogeemq.broker.reconfigure.SettingsTable.Row;
import io.apogeemq.broker.site.Site;
import io.apogeemq.broker.state.JsonTable;
import io.apogeemq.broker.state.StateFeature;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.admin.SettingRows;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link SetKeys} of a node's broker in step with the table of its replica set.
 *
 * <pre>
 * a row is new to this member        its value goes into the member's own file, and into effect
 * the file has changed since then    the file counts, and the member stores its value when it is the master
 * </pre>
 *
 * A file changes by itself on a standby, under a release without the table, and while the log takes nothing. It never
 * shortens the retention of its set that way.
 *
 * <p>Threads: not for io threads, and never under the lock of the journal, which the listeners of the settings may take.
 */
public final class StoredSettings {
    private static final Logger log = LoggerFactory.getLogger(StoredSettings.class);
    private static final Lasting<SettingsTable> TABLE = new Lasting<>();
    private static final String TASK = "stored-settings";
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final FeatureHost host;
    private final LiveConfig live;
    private final StateFeature state;
    private final Site site;
    private final ConfigValues ofNode;
    private final SettingsTable table;
    private final JsonTable<Map<String, Row>> takenFile;

    // guarded by this
    private final Map<String, Row> taken; // the rows that the own file has got
    private Map<String, Row> followed; // null until all rows are in effect
    private boolean isRestored;
    private boolean hasUnstored = true;

    /**
     * Puts the stored values into effect. Build it before the features that read settings, and before the store leads.
     *
     * @param ofNode the settings without the broker's own file
     * @param isRestored whether the store is fresh from a backup
     */
    public StoredSettings(
            FeatureHost host,
            StateFeature state,
            Site site,
            ConfigValues ofNode,
            boolean isRestored) {
        this.host = host;
        this.live = host.live();
        this.state = state;
        this.site = site;
        this.ofNode = ofNode;
        this.isRestored = isRestored;
        this.table = TABLE.in(host, () -> state.journal().open(new SettingsTable()));
        this.takenFile =
                new JsonTable<>(
                        host.store().smallFiles(),
                        host.configDir().resolve("settingsTaken.json"),
                        SettingsTable::read);
        this.taken = new TreeMap<>(takenFile.loadIfReadable().orElse(Map.of()));
        state.holdings().in(table.name()).nothing("it has no topics or groups");
        follow();
        if (host.isMaster()) {
            host.onStart(this::storeOwn);
            host.every(RETRY, "own-settings", this::storeOwn, host.admin());
        }
    }

    /** Whether the set's master stores changes. That of a standby can't append. */
    boolean isActive() {
        return !site.isStandby() && site.isActive();
    }

    /** Takes the rows that have arrived. A slave calls this before it deletes anything by age. */
    public synchronized void follow() {
        Map<String, Row> rows = table.all();
        if (rows == followed) {
            return;
        }
        Map<String, Row> before = Map.copyOf(taken);
        try {
            MqException refusal = null;
            for (ConfigKey key : SetKeys.all()) {
                try {
                    take(key, rows.get(rowOf(key)));
                } catch (MqException e) { // the other keys still count
                    refusal = e;
                    keepLonger(key);
                }
            }
            if (!taken.equals(before)) {
                takenFile.write(SettingsTable.fileOf(taken));
            }
            if (refusal != null) {
                throw refusal;
            }
            followed = rows;
            isRestored = false;
            host.store().failingTasks().succeeded(TASK);
        } catch (MqException e) {
            host.store().failingTasks().failed(TASK, e.getMessage());
        }
    }

    private void take(ConfigKey key, Row row) {
        if (row == null) {
            return;
        }
        Optional<String> own = saved(key);
        Optional<String> value = choose(key, row, own);
        // An argument of the node overrides the file at a start, but not a stored value.
        boolean isOverridden =
                key.isReloadable() && value.isPresent() && !value.equals(running(key));
        if (!value.equals(own) || isOverridden) {
            put(key, value);
        }
        if (!value.equals(own)) {
            log.info("setting of the replica set taken {}={}", key, value.orElse("(the node's)"));
        }
        if (!value.equals(saved(key))) {
            throw new MqException(
                    ErrorCategory.FAULT, key + " can't be saved in the broker's own file");
        }
        taken.put(rowOf(key), row);
    }

    /** The value of the row, unless this member has a reason to keep its own. */
    private Optional<String> choose(ConfigKey key, Row row, Optional<String> own) {
        Optional<String> value = row.value();
        if (isRestored && live.values().isSet(key) && isShorter(key, value, running(key))) {
            return running(key); // the operator has raised it, to read old messages
        }
        if (own.isEmpty()) {
            return value;
        }
        if (row.equals(taken.get(rowOf(key))) && !(host.isMaster() && isShorter(key, own, value))) {
            return own; // the file has changed since it got this row
        }
        // That master may have missed a raise, or its node has a longer value.
        boolean mayKeepLonger = row.keepsLonger() && (value.isEmpty() || isUnstored(key, own));
        return mayKeepLonger && isShorter(key, value, own) ? own : value;
    }

    /** Whether a value of the own file has come from elsewhere than a row. */
    private boolean isUnstored(ConfigKey key, Optional<String> own) {
        return own.isPresent()
                && !own.equals(Optional.ofNullable(taken.get(rowOf(key))).flatMap(Row::value));
    }

    /** Whatever is wrong with the file, no message may expire early. */
    private void keepLonger(ConfigKey key) {
        if (stored(key).isPresent() && isShorter(key, running(key), stored(key))) {
            live.setUnsaved(key, stored(key).get());
        }
    }

    private void put(ConfigKey key, Optional<String> value) {
        if (value.isPresent()) {
            live.update(Map.of(key.name(), value.get()));
        } else {
            live.unset(key, ofNode);
        }
    }

    /** Stores what only the master's own file has. */
    private synchronized void storeOwn() {
        follow();
        if (!hasUnstored) {
            return;
        }
        Map<ConfigKey, Optional<String>> newer = new LinkedHashMap<>();
        Map<String, String> saved = live.saved();
        for (ConfigKey key : SetKeys.all()) {
            Optional<String> own = Optional.ofNullable(saved.get(key.name()));
            Row row = table.all().get(rowOf(key)); // it can get lost during an upgrade
            boolean isTaken = row == null || row.equals(taken.get(rowOf(key)));
            boolean differs = own.isPresent() && !own.equals(stored(key));
            if (isTaken && differs && !isShorter(key, own, stored(key))) {
                newer.put(key, own);
            }
        }
        try {
            append(newer, true);
            hasUnstored = false;
        } catch (RequestRefused e) {
            log.debug("the settings of the own file are stored later keys={}", newer.keySet(), e);
        }
    }

    /**
     * Changes settings on a master, and stores those of the set. They are in force here even if the log takes nothing,
     * because a shorter retention is the remedy for a full disk.
     *
     * @return warnings for the operator
     * @throws RequestRefused if the other members will not learn of the change
     */
    synchronized List<String> change(Map<String, String> changes) {
        List<String> warnings = live.update(changes);
        ConfigValues asked = BrokerConfigKeys.SCHEMA.update(live.values(), changes);
        Map<ConfigKey, Optional<String>> values = new LinkedHashMap<>();
        for (String name : changes.keySet()) {
            BrokerConfigKeys.SCHEMA
                    .key(name)
                    .filter(SetKeys.all()::contains)
                    .ifPresent(key -> values.put(key, Optional.of(asked.text(key))));
        }
        try {
            state.confirmations().requireReplicas();
            append(values, false);
        } catch (RequestRefused e) {
            hasUnstored = true;
            throw new RequestRefused(
                    ResponseCode.SYSTEM_ERROR,
                    "the change is in force on this master alone, so a failover would undo it; repeat the request when the replica set takes messages again: "
                            + e.getMessage().replaceFirst("^nothing was changed: ", ""));
        }
        return warnings;
    }

    /**
     * Lets all members use the value of their node again.
     *
     * @param mayShorten whether the operator accepts a shorter retention
     */
    synchronized void remove(ConfigKey key, boolean mayShorten) {
        if (!mayShorten) {
            requireNotShorterOnNode(key);
        }
        state.confirmations().requireReplicas();
        append(Map.of(key, Optional.empty()), !mayShorten);
    }

    void requireNotShorterOnNode(ConfigKey key) {
        if (isShorter(key, Optional.empty(), running(key))) {
            throw RequestRefused.invalid(
                    "without its stored value, %s would fall from %s to %s, and older messages would be deleted; nothing was changed. To go on, add --dropUnconsumed"
                            .formatted(key, live.values().text(key), ofNode.text(key)));
        }
    }

    private void append(Map<ConfigKey, Optional<String>> values, boolean keepsLonger) {
        state.journal()
                .change(
                        () ->
                                values.entrySet().stream()
                                        .map(
                                                it ->
                                                        table.entry(
                                                                rowOf(it.getKey()),
                                                                it.getValue(),
                                                                keepsLonger))
                                        .toList());
        follow();
    }

    /** For {@code brokerStatus}. */
    Map<String, String> statusRows() {
        Map<String, String> rows = new TreeMap<>();
        rows.put(SettingRows.ARE_STORED, Boolean.toString(isActive()));
        for (ConfigKey key : SetKeys.all()) {
            stored(key).ifPresent(value -> rows.put(SettingRows.STORED + key.name(), value));
        }
        return rows;
    }

    private String rowOf(ConfigKey key) {
        return SettingsTable.keyOf(site.name(), key.name());
    }

    private Optional<String> stored(ConfigKey key) {
        return Optional.ofNullable(table.all().get(rowOf(key))).flatMap(Row::value);
    }

    private Optional<String> saved(ConfigKey key) {
        return Optional.ofNullable(live.saved().get(key.name()));
    }

    private Optional<String> running(ConfigKey key) {
        return Optional.of(live.values().text(key));
    }

    /** Whether one value deletes messages sooner than another. An empty one stands for the node's. */
    private boolean isShorter(ConfigKey key, Optional<String> one, Optional<String> other) {
        return key.equals(FILE_RESERVED_TIME) && retention(one).compareTo(retention(other)) < 0;
    }

    private Duration retention(Optional<String> value) {
        String text = value.orElse(ofNode.text(FILE_RESERVED_TIME));
        return BrokerConfigKeys.SCHEMA
                .update(ofNode, Map.of(FILE_RESERVED_TIME.name(), text))
                .duration(FILE_RESERVED_TIME);
    }
}
