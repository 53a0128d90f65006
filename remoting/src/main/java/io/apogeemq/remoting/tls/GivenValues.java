package io.apogeemq.remoting.tls;

import io.apogeemq.common.config.ConfigException;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.common.config.ConfigKey;
import io.apogeemq.common.config.ConfigProblem;
import io.apogeemq.common.config.ConfigSchema;
import io.apogeemq.common.config.ConfigSetting;
import io.apogeemq.common.config.ConfigValues;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * The {@code tls.*} values that were given, each with its source. Precedence, highest first: the
 * program's own settings, {@code tls.config.file}, system properties. As in RocketMQ, the two
 * switches are an exception: their system properties beat the file, and the file in the default
 * place does not set them.
 *
 * <p>Threads: confined to its creator. Errors: {@link ConfigException}.
 */
final class GivenValues {
    private static final List<ConfigKey> SWITCHES = List.of(TlsKeys.MODE, TlsKeys.ENABLE);

    /** By the name of the variable, which both spellings of a key share. */
    private final Map<String, ConfigSetting> given = new HashMap<>();

    private final List<String> warnings = new ArrayList<>();

    /**
     * @param usualFile read if it exists and no other is named
     */
    GivenValues(List<ConfigSetting> own, Properties system, Optional<Path> usualFile) {
        addProperties(system, TlsKeys.ALL);
        own.forEach(this::add);
        Optional<Path> named = path(TlsKeys.FILE);
        if (named.isPresent()) {
            addFile(named.get(), true);
        } else if (usualFile.isPresent() && Files.isReadable(usualFile.get())) {
            addFile(usualFile.get(), false);
        }
        addProperties(system, SWITCHES);
        own.forEach(this::add);
    }

    private void addProperties(Properties system, List<ConfigKey> keys) {
        for (ConfigKey key : keys) {
            String text = system.getProperty(key.name(), "").strip();
            add(new ConfigSetting(key, text, "system property"));
        }
    }

    private void addFile(Path path, boolean setsSwitches) {
        ConfigFile file = ConfigFile.read(path);
        ConfigValues values =
                ConfigSchema.builder()
                        .add(TlsKeys.ALL.toArray(new ConfigKey[0]))
                        .add(ConfigSchema.STRICT)
                        .build()
                        .resolver()
                        .file(file)
                        .resolve();
        values.warning().ifPresent(warnings::add);
        for (ConfigSetting setting : values.settings()) {
            if (setting.key().isSecret()) {
                add(new ConfigSetting(setting.key(), literal(file, setting), setting.source()));
            } else if (setsSwitches || !SWITCHES.contains(setting.key())) {
                add(setting);
            } else if (!setting.isDefault()) {
                warnings.add(
                        "%s (%s) is ignored unless tls.config.file names that file"
                                .formatted(setting.key(), setting.source()));
            }
        }
    }

    /** In a password, quotes and '#' mean themselves. */
    private static String literal(ConfigFile file, ConfigSetting setting) {
        String text = setting.text();
        for (ConfigFile.Entry entry : file.entries()) {
            text = entry.key().equals(setting.key().name()) ? entry.value() : text;
        }
        return text;
    }

    private void add(ConfigSetting setting) {
        if (!setting.text().isEmpty()) {
            given.put(setting.key().environmentName(), setting);
        }
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Empty if the key was not given. */
    String text(ConfigKey key) {
        ConfigSetting setting = given.get(key.environmentName());
        return setting == null ? "" : setting.text();
    }

    Optional<Path> path(ConfigKey key) {
        try {
            return text(key).isEmpty() ? Optional.empty() : Optional.of(Path.of(text(key)));
        } catch (InvalidPathException e) {
            throw wrong(key, "expected a path");
        }
    }

    boolean bool(ConfigKey key, boolean otherwise) {
        return switch (text(key).toLowerCase(Locale.ROOT)) {
            case "" -> otherwise;
            case "true" -> true;
            case "false" -> false;
            default -> throw wrong(key, "expected true or false");
        };
    }

    <E extends Enum<E>> E choice(ConfigKey key, E otherwise) {
        if (text(key).isEmpty()) {
            return otherwise;
        }
        E[] choices = otherwise.getDeclaringClass().getEnumConstants();
        for (E choice : choices) {
            if (choice.name().equalsIgnoreCase(text(key))) {
                return choice;
            }
        }
        throw wrong(key, "expected one of " + Arrays.toString(choices).toLowerCase(Locale.ROOT));
    }

    List<String> list(ConfigKey key, List<String> otherwise) {
        return text(key).isEmpty() ? otherwise : List.of(text(key).split("[,:\\s]+"));
    }

    /** A problem with a key that was given. */
    ConfigException wrong(ConfigKey key, String advice) {
        ConfigSetting setting = given.get(key.environmentName());
        String problem = "is '" + setting.shownText() + "'; " + advice;
        return new ConfigException(
                List.of(
                        new ConfigProblem(
                                setting.key().name(),
                                setting.shownText(),
                                setting.source(),
                                problem)));
    }
}
