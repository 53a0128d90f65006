package io.apogeemq.server;

import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.broker.config.PeerSettings;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.namesrv.NamesrvConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an operator must see at a start without opening the log: settings that are ignored, and data
 * that RocketMQ would have used with the same settings.
 *
 * <p>Threads: confined to the main thread.
 */
final class StartWarnings {
    private static final Logger log = LoggerFactory.getLogger(StartWarnings.class);

    private final Path userHome = Path.of(System.getProperty("user.home"));
    private final List<String> lines = new ArrayList<>();

    /** The end of the printout of {@code -p}, as comments. */
    static List<String> withoutEffect(ConfigValues values) {
        return values.keysWithoutEffect().stream().map(key -> "# without effect: " + key).toList();
    }

    void add(String line) {
        log.warn(line);
        lines.add(line);
    }

    void check(ConfigValues values) {
        values.warning().ifPresent(lines::add);
    }

    void checkBroker(ConfigValues values) {
        check(values);
        PeerSettings.warnings(values).forEach(this::add);
        Path store = userHome.resolve("store");
        if (Files.exists(store.resolve("commitlog"))
                || Files.exists(store.resolve("consumequeue"))) {
            warnUnlessSet(values, BrokerConfigKeys.STORE_PATH_ROOT_DIR, store);
        }
    }

    void checkNameServer(ConfigValues values) {
        check(values);
        Path file = userHome.resolve("namesrv").resolve("kvConfig.json");
        if (Files.exists(file)) {
            warnUnlessSet(values, NamesrvConfig.KV_CONFIG_PATH, file);
        }
    }

    private void warnUnlessSet(ConfigValues values, ConfigKey key, Path data) {
        if (values.path(key).isEmpty()) {
            String line =
                    String.format(
                            "'%s' has data in RocketMQ's default place, which is not the default here;"
                                    + " to use it set %s=%1$s, or set another path to silence this",
                            data, key);
            add(line);
        }
    }

    List<String> lines() {
        return List.copyOf(lines);
    }
}
