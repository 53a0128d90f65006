package io.apogeemq.common.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.apogeemq.common.io.TextInput;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Merges the settings of one start. Precedence, highest first: options, {@code key=value}
 * arguments, environment, file, defaults. The order of the calls does not matter.
 *
 * <p>Threads: confined to its creator.
 */
public final class ConfigResolver {
    private static final String ENVIRONMENT_PREFIX = "APOGEE_";
    private static final int MAX_PROBLEMS = 50;

    private static final int MAX_SHOWN_KEY = 80;
    private static final Pattern COMMENT_SIGN = Pattern.compile("[<;/*]");
    private static final Pattern ODD_PATH = Pattern.compile("^~|[$#;\\p{Cc}]");

    /** A value as it was meant, and as it was written; see {@link TypedLine}. */
    private record Given(
            String key,
            String value,
            String literal,
            String source,
            boolean isProse,
            boolean hasLoneBackslash) {
        Given(String key, String literal, String source) {
            this(key, TypedLine.meant(literal), literal, source, false, false);
        }
    }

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
        for (TypedLine line : file.typedLines()) {
            ConfigFile.Entry entry = line.entry();
            fromFile.add(
                    new Given(
                            entry.key(),
                            entry.value(),
                            garbledPath(line).orElse(line.literal()),
                            file.name() + ":" + entry.line(),
                            line.isProse(),
                            line.hasLoneBackslash()));
        }
        return this;
    }

    /** RocketMQ reads a file as Latin-1, and so did 0.9.0 beside a GBK comment. The data is then under that name. */
    private static Optional<String> garbledPath(TypedLine line) {
        String meant = line.entry().value();
        return Optional.of(new String(meant.getBytes(UTF_8), ISO_8859_1))
                .filter(
                        it ->
                                TextInput.isValid(meant)
                                        && !it.equals(meant)
                                        && !exists(meant)
                                        && exists(it));
    }

    private static boolean exists(String path) {
        return ConfigText.path(path).filter(Files::exists).isPresent();
    }

    /** Reads the settings of a file in another format, whose values are meant as they are. */
    public ConfigResolver file(String name, Map<String, String> settings) {
        settings.forEach(
                (key, value) -> fromFile.add(new Given(key, value, value, name, false, false)));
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
                String name = word.substring(0, equals).trim();
                String key = schema.keyOfArgument(name).map(ConfigKey::name).orElse(name);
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
        ConfigNotices notices = new ConfigNotices();
        List<Given> all =
                Stream.of(fallbacks, fromFile, fromEnvironment, fromWords, fromOptions)
                        .flatMap(List::stream)
                        .toList();
        boolean isStrict =
                schema.key(ConfigSchema.STRICT.name()).isEmpty()
                        || last(all, ConfigSchema.STRICT).flatMap(ConfigText::bool).orElse(false);
        for (Given given : all) {
            if (problems.size() >= MAX_PROBLEMS) {
                break; // not a config file, and each problem costs a search
            }
            if (!given.isProse && schema.key(given.key).isPresent()) {
                accept(given, isStrict, settings, notices);
                continue;
            }
            Optional<String> danger = danger(given, all);
            if (danger.isPresent() || isStrict) {
                problems.add(problem(given, danger.orElseGet(() -> unknownText(given))));
            } else {
                notices.doubt(() -> problem(given, ignoredText(given)));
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
        return new ConfigValues(settings, notices, overriding);
    }

    /** See {@link ConfigSchema#update}. */
    ConfigValues update(ConfigValues current, Map<String, String> changes) {
        Map<String, ConfigSetting> changed = new LinkedHashMap<>();
        ConfigNotices notices = new ConfigNotices();
        for (Map.Entry<String, String> change : changes.entrySet()) {
            Given given =
                    new Given(
                            change.getKey(),
                            change.getValue(),
                            change.getValue(),
                            ConfigSetting.UPDATE,
                            false,
                            false);
            if (schema.key(given.key).isPresent()) {
                accept(given, true, changed, notices);
            } else if (problems.size() < MAX_PROBLEMS) {
                problems.add(problem(given, unknownText(given)));
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigException(problems);
        }
        return current.with(changed);
    }

    private static Optional<String> last(List<Given> all, ConfigKey key) {
        return all.stream()
                .filter(given -> !given.isProse && given.key.equals(key.name()))
                .reduce((earlier, later) -> later)
                .map(Given::value);
    }

    private void accept(
            Given given,
            boolean isStrict,
            Map<String, ConfigSetting> settings,
            ConfigNotices notices) {
        ConfigKey key = schema.key(given.key).orElseThrow();
        if (!key.name().equals(given.key)) {
            notices.renamed(given.key, key);
        }
        if (!key.hasEffect()) {
            notices.withoutEffect(key, given.value);
        } else {
            String value = key.evaluated(value(key, given, notices));
            if (!TextInput.isValid(value)) {
                problems.add(problem(given, TextInput.NOT_UTF_8));
                return;
            }
            Optional<String> wrong = key.problemWith(value);
            if (wrong.isEmpty()) {
                settings.put(key.name(), new ConfigSetting(key, value, given.source));
                return;
            }
            String shown = key.isSecret() ? "has a wrong value; " : "is '" + value + "'; ";
            if (key.isLenient() && !isStrict) {
                notices.doubt(() -> problem(given, shown + wrong.get() + "; it is ignored"));
            } else {
                problems.add(problem(given, shown + wrong.get()));
            }
        }
    }

    /** Any text is a valid name or path, so those that are not taken as written get a warning. */
    private static String value(ConfigKey key, Given given, ConfigNotices notices) {
        String meant = given.value.trim();
        String literal = given.literal.trim();
        boolean isPath = key.type() == ConfigType.PATH;
        if (!meant.equals(literal) && (isPath || key.type() == ConfigType.STRING)) {
            String extras = "has a comment, quotes or an invisible character; ";
            if (isPath && exists(literal)) {
                // RocketMQ takes it literally, so the data is there.
                notices.doubt(
                        () -> problem(given, extras + "'" + literal + "' exists and is used"));
                return literal;
            }
            String shown = new ConfigSetting(key, meant, given.source).shownText();
            notices.doubt(() -> problem(given, extras + "it is read as '" + shown + "'"));
        }
        if (isPath && meant.isEmpty()) { // often a variable that a template did not fill in
            notices.doubt(() -> problem(given, "is empty; the default is used"));
        }
        if (isPath && given.hasLoneBackslash) {
            String advice = "a backslash escapes what follows it, so write '/' or two of them";
            notices.doubt(() -> problem(given, "is read as '" + meant + "'; " + advice));
        } else if (isPath && ODD_PATH.matcher(meant).find()) {
            notices.doubt(() -> problem(given, "is taken literally: '" + meant + "'"));
        }
        return meant;
    }

    /** Why an unknown key can't be ignored; empty if it can. */
    private Optional<String> danger(Given given, List<Given> all) {
        if (given.isProse || COMMENT_SIGN.matcher(given.key).lookingAt()) {
            return Optional.empty();
        }
        String name = name(given);
        return schema.replaced(name)
                .filter(replaced -> last(all, replaced.by()).isEmpty())
                .map(replaced -> "is not supported; " + replaced.advice())
                .or(() -> schema.nearlyCritical(name).map(key -> unknownText(given)));
    }

    /** A full-width '=' or ':' does not end the key of a property. */
    private static String name(Given given) {
        return given.key.split("[\uFF1D\uFF1A]", 2)[0];
    }

    private Optional<String> suggestion(Given given) {
        if (given.isProse) {
            return Optional.of("; if the line is a comment, begin it with '#'");
        }
        if (!name(given).equals(given.key)) {
            return Optional.of("; write an ASCII '=' after it");
        }
        Optional<ConfigKey> critical = schema.nearlyCritical(given.key);
        return schema.keyOfArgument(given.key)
                .or(() -> schema.nearest(given.key))
                .filter(key -> critical.isEmpty() || key.hasEffect())
                .or(() -> critical)
                .map(key -> "; did you mean '" + key + "'?");
    }

    private String unknownText(Given given) {
        return "is unknown" + suggestion(given).orElse("; the option -p lists all keys");
    }

    private String ignoredText(Given given) {
        return (given.isProse ? "is taken for text and ignored" : "is unknown and ignored")
                + suggestion(given).orElse("");
    }

    private static ConfigProblem problem(Given given, String text) {
        String name = name(given);
        return new ConfigProblem(
                name.substring(0, Math.min(name.length(), MAX_SHOWN_KEY)),
                given.value,
                given.source,
                text);
    }
}
