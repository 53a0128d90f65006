package io.apogeemq.admin.operations.backup;

import io.apogeemq.admin.cluster.SettingValue;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.access.SavedUsers;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.ReplicationKeys;
import io.apogeemq.broker.config.RetentionKeys;
import io.apogeemq.broker.config.UserKeys;
import io.apogeemq.broker.reconfigure.SettingsTable;
import io.apogeemq.common.access.SecretFile;
import io.apogeemq.common.config.ByteSize;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.remoting.access.KeyRing;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.store.file.StoreFiles;
import io.apogeemq.store.retention.RetentionConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/** The backup of one replica set, compared with the broker of a node that is to serve it. */
public record SetBackup(BrokerConfig broker, BackupFolder folder, RestorePoint point) {

    /** @throws CommandFailed if there is none, or it is that of another broker */
    public static SetBackup find(Path backups, BrokerConfig broker, OptionalLong until)
            throws IOException {
        String name = broker.identity().brokerName();
        if (!isIn(backups.resolve(name))) {
            throw new CommandFailed(
                    "'%s' has no backup of %s that this user can read; name the folder of 'mqadmin backup -d', or restore single sets with 'mqstore restore'"
                            .formatted(backups, name));
        }
        var folder = new BackupFolder(backups.resolve(name));
        try {
            var found =
                    new SetBackup(
                            broker, folder, RestorePoint.find(folder, OptionalInt.empty(), until));
            for (String key : List.of(Manifest.CLUSTER_NAME, Manifest.BROKER_NAME)) {
                if (found.differsIn(key)) {
                    throw new CommandFailed(
                            "the backup has %s, but the node has '%s'; name the backup of this cluster, or correct node.conf"
                                    .formatted(found.saved(key), found.own(key)));
                }
            }
            return found;
        } catch (CommandFailed e) {
            throw new CommandFailed(name + ": " + e.getMessage());
        }
    }

    public static boolean isIn(Path folder) throws IOException {
        return Files.isReadable(folder) && !new BackupFolder(folder).numbers().isEmpty();
    }

    public String name() {
        return broker.identity().brokerName();
    }

    public Path store() {
        return broker.store().rootDir();
    }

    /** Reads all that a restore would. Returns false if the broker's log had damage already when it was copied. */
    public boolean verify() throws IOException {
        folder.tables(point.after());
        folder.tables(point.before().orElse(point.after()));
        boolean isSound = true;
        for (Chunk chunk : point.chunks()) {
            folder.read(chunk, (at, part) -> {});
            isSound &= folder.hasWholeRecords(chunk);
        }
        if (point.before().isEmpty()
                && (point.chunks().isEmpty() || point.oldestMillis(folder) > point.millis())) {
            throw point.tooEarly();
        }
        return isSound;
    }

    /** Queues and index take about a tenth of the log. */
    public long neededBytes() {
        return point.chunks().stream().mapToLong(Chunk::bytes).sum() / 10 * 11;
    }

    /** A sentence for each setting with which the broker would refuse the restored users or messages. */
    public List<String> misfits() throws IOException {
        List<String> sentences = new ArrayList<>();
        for (String key : Manifest.SETTINGS) {
            if (differsIn(key)) {
                sentences.add(
                        "the node has %s=%s, unlike the backup; set %s on all nodes before you start them"
                                .formatted(key, own(key), saved(key)));
            }
        }
        Optional<KeyRing> keys =
                broker.values()
                        .path(UserKeys.PASSWORD_KEY_FILE)
                        .filter(Files::isReadable)
                        .map(it -> new KeyRing(SecretFile.read(it), List.of()));
        if (keys.isPresent() && SavedUsers.areLocked(folder.tables(point.after()), keys.get())) {
            sentences.add(
                    "the node's password.key opens no password of the backup; give all nodes the keys of the former cluster before you start them");
        }
        return sentences;
    }

    /** The same about the disk, once the store is on it. */
    public List<String> misfitsOfDisk() throws IOException {
        List<String> sentences = new ArrayList<>();
        RetentionConfig retention = RetentionKeys.read(broker.values());
        StoreFiles files = StoreFiles.onDisk();
        Path log = broker.store().commitLogDir();
        if (retention.isForced()
                && files.usableBytes(log) < files.totalBytes(log) * (1 - retention.forceRatio())) {
            sentences.add(
                    "the disk of '%s' is fuller than diskSpaceCleanForciblyRatio, so the node would delete the oldest messages; make room before you start it"
                            .formatted(log));
        }
        return sentences;
    }

    /** The hours that the node's retention needs, if it would let the messages expire early. */
    public OptionalLong lackingHours() throws IOException {
        ConfigKey key = RetentionKeys.FILE_RESERVED_TIME;
        Duration ofNode = broker.values().duration(key);
        Optional<Duration> stored = storedRetention();
        // What the set has stored counts, unless the node's own is set to a longer one.
        Duration kept =
                stored.filter(it -> !broker.values().isSet(key) || it.compareTo(ofNode) > 0)
                        .orElse(ofNode);
        Duration needed =
                BackupRetention.of(folder, point, stored).needed(kept, System.currentTimeMillis());
        return needed.equals(kept)
                ? OptionalLong.empty()
                : OptionalLong.of(needed.plusHours(1).minusMillis(1).toHours());
    }

    private Optional<Duration> storedRetention() throws IOException {
        String row =
                SettingsTable.keyOf(ReplicationKeys.siteName(broker.values()), Manifest.RETENTION);
        return Optional.ofNullable(
                        folder.tables(point.after()).files().get(SettingsTable.FILE_NAME))
                .map(file -> SettingsTable.read(WireJson.object(file)).get(row))
                .flatMap(SettingsTable.Row::value)
                .map(text -> (Duration) SettingValue.of(Manifest.RETENTION, text));
    }

    private boolean differsIn(String key) {
        String own = own(key);
        String saved = point.after().settings().getOrDefault(key, own);
        OptionalLong size = ByteSize.parse(own);
        return size.isPresent() ? !size.equals(ByteSize.parse(saved)) : !own.equals(saved);
    }

    private String own(String key) {
        return broker.values().text(BrokerConfigKeys.SCHEMA.key(key).orElseThrow());
    }

    private String saved(String key) {
        return key + '=' + point.after().settings().get(key);
    }
}
