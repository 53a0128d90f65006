package io.apogeemq.common.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings in effect: a valid value and its source for every key of a schema.
 *
 * <p>Threads: immutable. Errors: {@link IllegalArgumentException} for a key of another schema or a
 * getter of the wrong type, both programming errors.
 */
public final class ConfigValues {
    private final Map<String, ConfigSetting> settings;
    private final ConfigNotices notices;
    private final Set<String> overriding; // names of keys

    ConfigValues(
            Map<String, ConfigSetting> settings, ConfigNotices notices, Set<String> overriding) {
        this.settings = settings;
        this.notices = notices;
        this.overriding = overriding;
    }

    public String text(ConfigKey key) {
        return setting(key).text();
    }

    public int intOf(ConfigKey key) {
        return (int) number(key, ConfigType.INT);
    }

    public long longOf(ConfigKey key) {
        return number(key, ConfigType.LONG);
    }

    private long number(ConfigKey key, ConfigType type) {
        return ConfigText.wholeNumber(text(key, type)).orElseThrow();
    }

    public long bytes(ConfigKey key) {
        return ByteSize.parse(text(key, ConfigType.BYTES)).orElseThrow();
    }

    public boolean bool(ConfigKey key) {
        return ConfigText.bool(text(key, ConfigType.BOOL)).orElseThrow();
    }

    public Duration duration(ConfigKey key) {
        return ConfigText.duration(text(key, ConfigType.DURATION), key.plainUnit()).orElseThrow();
    }

    public <E extends Enum<E>> E enumOf(ConfigKey key, Class<E> type) {
        return Enum.valueOf(type, text(key, ConfigType.ENUM).toUpperCase(Locale.ROOT));
    }

    /** Empty when the key is not set and has no default. */
    public Optional<Path> path(ConfigKey key) {
        String text = text(key, ConfigType.PATH);
        return text.isEmpty() ? Optional.empty() : ConfigText.path(text);
    }

    /** Empty when the key is not set and has no default. */
    public List<String> addresses(ConfigKey key) {
        return ConfigText.addresses(text(key, ConfigType.ADDRESSES)).orElseThrow();
    }

    /** Whether the key was set explicitly. */
    public boolean isSet(ConfigKey key) {
        return !setting(key).isDefault();
    }

    /** Whether other values have a key from the same place, such as the same line of a file. */
    public boolean hasSameSource(ConfigKey key, ConfigValues others) {
        return setting(key).source().equals(others.setting(key).source());
    }

    /** All settings in schema order, as printed by {@code -p}. */
    public List<ConfigSetting> settings() {
        return List.copyOf(settings.values());
    }

    /** A one-line notice with the {@link #warning}, renamed and ineffective keys, to be logged at start. */
    public Optional<String> notice() {
        return notices.text();
    }

    /** One line about ignored keys and doubtful values, for the operator's terminal. */
    public Optional<String> warning() {
        return notices.warning();
    }

    /** What was given at the start for a key without effect, as it was written; empty if nothing. */
    public String ignoredText(ConfigKey key) {
        return notices.ignoredText(key.name());
    }

    /** The given keys that have no effect, each with the reason. */
    public List<String> keysWithoutEffect() {
        return notices.keysWithoutEffect();
    }

    /** A problem with the value of a key; the text says what to do. */
    public ConfigProblem problem(ConfigKey key, String text) {
        ConfigSetting setting = setting(key);
        return new ConfigProblem(
                key.name(),
                setting.text(),
                setting.source(),
                "is '" + setting.shownText() + "'; " + text);
    }

    /** Ends a start, or a change, for that one {@link #problem}. */
    public ConfigException refusal(ConfigKey key, String advice) {
        return new ConfigException(List.of(problem(key, advice)));
    }

    /** Whether the command line or the environment set the key at the start. */
    boolean overridesFile(String name) {
        return overriding.contains(name);
    }

    /** These values, but one key has the value and the source that it has in others. */
    public ConfigValues with(ConfigKey key, ConfigValues others) {
        return with(Map.of(key.name(), others.setting(key)));
    }

    ConfigValues with(Map<String, ConfigSetting> changed) {
        Map<String, ConfigSetting> merged = new LinkedHashMap<>(settings);
        merged.putAll(changed);
        return new ConfigValues(merged, notices, overriding);
    }

    private String text(ConfigKey key, ConfigType type) {
        if (key.type() != type) {
            throw new IllegalArgumentException(
                    "config key '" + key + "' is declared as " + key.type() + ", read as " + type);
        }
        return setting(key).text();
    }

    private ConfigSetting setting(ConfigKey key) {
        ConfigSetting setting = settings.get(key.name());
        if (setting == null) {
            throw new IllegalArgumentException("config key '" + key + "' is not in this schema");
        }
        return setting;
    }
}
