package io.apogeemq.common.config;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Merges the settings of one start. Precedence, highest first: options, {@code key=value}
 * arguments, environment, file, defaults. The order of the calls does not matter.
 *
 * <p>Threads: confined to its creator.
 */
public final class ConfigResolver {
    private static final String ENVIRONMENT_PREFIX = "APOGEE_";
    private static final int MAX_PROBLEMS = 50;

    /** A value as it was given. */
    private record Given(String key, String value, String source) {}

    private final ConfigSchema schema;
    private final List<Given> fallbacks = new ArrayList<>();
    private final List<Given> fromFile = new ArrayList<>();
    private final List<Given> fromEnvironment = new ArrayList<>();
    private final List<Given> fromWords = new ArrayList<>();
    private final List<Given> fromOptions = new ArrayList<>();
    private final List<ConfigProblem> problems = new ArrayList<>();

    ConfigResolver(ConfigSchema schema) {
        this.schema = schema;
    }

    public ConfigResolver file(ConfigFile file) {
        for (ConfigFile.Entry entry : file.entries()) {
            fromFile.add(new Given(entry.key(), entry.value(), file.name() + ":" + entry.line()));
        }
        return this;
    }

    /**
     * Reads {@code APOGEE_LISTEN_PORT} or {@code APOGEE_LISTENPORT} as {@code listenPort}. Other
     * variables with the prefix belong to the start scripts and are ignored.
     */
    public ConfigResolver environment(Map<String, String> variables) {
        Map<String, ConfigKey> byPlainName = new LinkedHashMap<>();
        for (ConfigKey key : schema.keys()) {
            byPlainName.put(plain(key.environmentName()), key);
        }
        variables.forEach(
                (name, value) -> {
                    ConfigKey key = byPlainName.get(plain(name));
                    if (name.startsWith(ENVIRONMENT_PREFIX) && key != null) {
                        fromEnvironment.add(
                                new Given(key.name(), value, ConfigSetting.ENVIRONMENT + name));
                    }
                });
        return this;
    }

    private static String plain(String name) {
        return name.replace("_", "").toUpperCase(Locale.ROOT);
    }

    /** Reads the {@code key=value} arguments after the options of a command line. */
    public ConfigResolver words(List<String> words) {
        for (String word : words) {
            int equals = word.indexOf('=');
            if (equals <= 0) {
                problems.add(
                        new ConfigProblem(
                                word,
                                "",
                                ConfigSetting.COMMAND_LINE,
                                "is not a setting; write it as key=value"));
            } else {
                String key = word.substring(0, equals).trim();
                fromWords.add(
                        new Given(key, word.substring(equals + 1), ConfigSetting.COMMAND_LINE));
            }
        }
        return this;
    }

    /** Reads the value of an option such as {@code -n}. */
    public ConfigResolver option(String option, ConfigKey key, String value) {
        fromOptions.add(new Given(key.name(), value, ConfigSetting.OPTION + option));
        return this;
    }

    /** Like {@link #option}, for one that every other source overrides. */
    public ConfigResolver fallback(String option, ConfigKey key, String value) {
        fallbacks.add(new Given(key.name(), value, ConfigSetting.OPTION + option));
        return this;
    }

    /**
     * @throws ConfigException with all problems of all sources, including overridden values
     */
    public ConfigValues resolve() {
        Map<String, ConfigSetting> settings = new LinkedHashMap<>();
        for (ConfigKey key : schema.keys()) {
            if (key.hasEffect()) {
                settings.put(
                        key.name(),
                        new ConfigSetting(key, key.defaultText(), ConfigSetting.DEFAULT_SOURCE));
            }
        }
        Notices notices = new Notices();
        for (List<Given> layer :
                List.of(fallbacks, fromFile, fromEnvironment, fromWords, fromOptions)) {
            for (Given given : layer) {
                accept(given, settings, notices);
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        Set<String> overriding = new HashSet<>();
        for (List<Given> layer : List.of(fromEnvironment, fromWords, fromOptions)) {
            layer.forEach(
                    given -> schema.key(given.key).map(ConfigKey::name).ifPresent(overriding::add));
        }
        return new ConfigValues(settings, notices.text(), overriding);
    }

    /** See {@link ConfigSchema#update}. */
    ConfigValues update(ConfigValues current, Map<String, String> changes) {
        Map<String, ConfigSetting> changed = new LinkedHashMap<>();
        Notices notices = new Notices();
        changes.forEach((key, value) -> accept(new Given(key, value, "update"), changed, notices));
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return current.with(changed);
    }

    private void accept(Given given, Map<String, ConfigSetting> settings, Notices notices) {
        if (problems.size() >= MAX_PROBLEMS) {
            return; // not a config file, and each problem costs a search
        }
        Optional<ConfigKey> known = schema.key(given.key);
        if (known.isEmpty()) {
            problems.add(problem(given, unknownText(given.key)));
            return;
        }
        ConfigKey key = known.get();
        String value = given.value.trim();
        if (!key.name().equals(given.key)) {
            notices.renamed(given.key, key);
        }
        if (!key.hasEffect()) {
            notices.withoutEffect(key);
        } else {
            Optional<String> wrong = key.problemWith(value);
            if (wrong.isPresent()) {
                String shown = key.isSecret() ? "has a wrong value; " : "is '" + value + "'; ";
                problems.add(problem(given, shown + wrong.get()));
            } else {
                settings.put(key.name(), new ConfigSetting(key, value, given.source));
            }
        }
    }

    private String unknownText(String name) {
        return schema.nearest(name)
                .map(nearest -> "is unknown; did you mean '" + nearest + "'?")
                .orElse("is unknown; the option -p lists all keys");
    }

    private static ConfigProblem problem(Given given, String text) {
        return new ConfigProblem(given.key, given.value, given.source, text);
    }

    /** Collects keys that an operator may want to remove or rename. */
    private static final class Notices {
        private final Set<String> renamed = new LinkedHashSet<>();
        private final Map<String, Set<String>> withoutEffect = new LinkedHashMap<>(); // by reason

        void renamed(String oldName, ConfigKey key) {
            renamed.add(oldName + " (now " + key + ")");
        }

        void withoutEffect(ConfigKey key) {
            withoutEffect
                    .computeIfAbsent(key.meaning(), why -> new LinkedHashSet<>())
                    .add(key.name());
        }

        /** One line for all of them. */
        Optional<String> text() {
            List<String> parts = new ArrayList<>();
            if (!renamed.isEmpty()) {
                parts.add("config keys with an old name: " + String.join(", ", renamed));
            }
            if (!withoutEffect.isEmpty()) {
                List<String> groups = new ArrayList<>();
                withoutEffect.forEach(
                        (why, names) -> groups.add(String.join(", ", names) + " (" + why + ")"));
                parts.add("config keys without effect: " + String.join("; ", groups));
            }
            return parts.isEmpty() ? Optional.empty() : Optional.of(String.join("; ", parts));
        }
    }
}
