package io.apogeemq.remoting.access;

import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigType;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Keeps whoever may change the settings of a server from granting itself more. Threads: stateless. */
public final class SettingsChange {
    private SettingsChange() {}

    /**
     * Notes the changes for the audit log, and refuses those to access control. A super user may
     * switch the log-only mode, and change with whom the server talks, and how.
     */
    public static void check(
            Map<String, String> changes, ConfigSchema schema, ConfigValues now, Rights rights) {
        changes.forEach(
                (name, value) -> {
                    Optional<ConfigKey> key = schema.key(name).filter(ConfigKey::hasEffect);
                    // An unknown key may be a misspelled secret one.
                    rights.note(
                            "settings",
                            key.map(it -> name + "=" + new ConfigSetting(it, value, "").shownText())
                                    .orElse("?"));
                    if (key.isPresent() && AccessKeys.contains(name)) {
                        check(key.get(), value, now, rights);
                    } else if (key.filter(SettingsChange::isAboutConnections).isPresent()) {
                        rights.requireSuperUser();
                    }
                });
    }

    private static void check(ConfigKey key, String value, ConfigValues now, Rights rights) {
        // A secret is not compared: the answer would tell whether it was guessed.
        if (value.equals(now.text(key)) && (!key.isSecret() || value.isEmpty())) {
            return;
        }
        if (!key.isReloadable()) {
            throw new RequestRefused(
                    ResponseCode.NO_PERMISSION,
                    "tools can't change '" + key + "': edit the config file and restart");
        }
        rights.requireSuperUser();
    }

    /** A server that is sent to another address would show its signatures there. */
    private static boolean isAboutConnections(ConfigKey key) {
        String name = key.name().toLowerCase(Locale.ROOT);
        return key.type() == ConfigType.ADDRESSES
                || Stream.of("addr", "brokerip", "host", "tls").anyMatch(name::contains);
    }
}
