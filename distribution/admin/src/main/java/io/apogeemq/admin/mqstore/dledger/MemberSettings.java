package io.apogeemq.admin.mqstore.dledger;

import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.store.file.StoreLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The configuration file of a DLedger member, as far as the import needs it. Immutable. */
final class MemberSettings {
    /** They shape the files that are built from the log. */
    private static final List<String> OF_STORE =
            List.of(
                    "mappedFileSizeConsumeQueue",
                    "mappedFileSizeTimerLog",
                    "maxMessageSize",
                    "messageDelayLevel",
                    "messageIndexEnable",
                    "maxHashSlotNum",
                    "maxIndexNum");

    private final Path file;
    private final Map<String, String> values = new HashMap<>();

    MemberSettings(Path file) {
        this.file = file;
        try {
            ConfigFile.read(file).entries().forEach(it -> values.put(it.key(), it.value().strip()));
        } catch (ConfigException e) {
            throw new CommandFailed(e.getMessage());
        }
        values.values().removeIf(String::isEmpty);
    }

    /** Without the empty ones. */
    Map<String, String> values() {
        return Collections.unmodifiableMap(values);
    }

    String selfId() {
        return require("dLegerSelfId");
    }

    /** The ids of all members, from {@code n0-host:port;n1-host:port}. */
    Set<String> group() {
        return Arrays.stream(require("dLegerPeers").split(";"))
                .map(peer -> peer.split("-", 2)[0].strip())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String require(String key) {
        if (!values.containsKey(key)) {
            throw new CommandFailed(
                    "'"
                            + file
                            + "' does not set '"
                            + key
                            + "': give the file with which Apache's broker ran on this store");
        }
        return values.get(key);
    }

    /**
     * The directories that a setting lists. Those within the configured root are looked for within
     * the given one, since the store may have been moved or copied.
     */
    List<Path> directories(String key, Path root, Path otherwise) {
        if (!values.containsKey(key)) {
            return List.of(otherwise);
        }
        Path configured =
                Path.of(
                        values.getOrDefault(
                                "storePathRootDir", System.getProperty("user.home") + "/store"));
        return Arrays.stream(values.get(key).split(","))
                .map(text -> Path.of(text.strip()))
                .map(it -> it.startsWith(configured) ? root.resolve(configured.relativize(it)) : it)
                .toList();
    }

    /** The settings with which our broker will open the new store. */
    BrokerConfig forStore(StoreLayout layout, int logFileBytes) {
        List<String> words = new ArrayList<>();
        OF_STORE.stream()
                .filter(values::containsKey)
                .forEach(key -> words.add(key + "=" + values.get(key)));
        words.add("mappedFileSizeCommitLog=" + logFileBytes);
        words.add("storePathRootDir=" + layout.rootDir());
        words.add("storePathCommitLog=" + layout.commitLogDir());
        words.add("brokerIP1=127.0.0.1"); // unused, but otherwise looked up
        try {
            return BrokerConfig.of(
                    BrokerConfigKeys.SCHEMA.resolver().words(words).resolve(),
                    Optional.empty(),
                    layout.rootDir());
        } catch (ConfigException e) {
            throw new CommandFailed("the settings of '" + file + "' don't fit: " + e.getMessage());
        }
    }
}
