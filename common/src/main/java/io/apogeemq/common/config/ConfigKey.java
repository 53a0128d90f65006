package io.apogeemq.common.config;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * One setting: name, type, range, default and description.
 *
 * <p>Threads: immutable.
 */
public final class ConfigKey {

    private final String name;
    private final ConfigType type;
    private final boolean hasEffect;
    private final String defaultText;
    private final String defaultNote;
    private final long min;
    private final long max;
    private final TimeUnit plainUnit;
    private final List<String> choices;
    private final Function<String, Optional<String>> check;
    private final String meaning;
    private final boolean isReloadable;
    private final boolean isSecret;
    private final boolean isLenient;

    private ConfigKey(Builder from) {
        this.name = from.name;
        this.type = from.type;
        this.hasEffect = from.hasEffect;
        this.defaultText = from.defaultText;
        this.defaultNote = from.defaultNote;
        this.min = from.min;
        this.max = from.max;
        this.plainUnit = from.plainUnit;
        this.choices = from.choices;
        this.check = from.check;
        this.meaning = from.meaning;
        this.isReloadable = from.isReloadable;
        this.isSecret = from.isSecret;
        this.isLenient = from.isLenient;
        if (hasEffect && !(defaultText.isEmpty() && mayBeEmpty())) {
            problemWith(defaultText)
                    .ifPresent(
                            problem -> {
                                throw new IllegalArgumentException(
                                        "default of config key '" + name + "': " + problem);
                            });
        }
    }

    public static Builder string(String name) {
        return new Builder(name, ConfigType.STRING);
    }

    /** Default 0. */
    public static Builder integer(String name) {
        return new Builder(name, ConfigType.INT)
                .range(Integer.MIN_VALUE, Integer.MAX_VALUE)
                .defaultsTo(0);
    }

    /** Default 0. */
    public static Builder longInteger(String name) {
        return new Builder(name, ConfigType.LONG).defaultsTo(0);
    }

    /** Default false. */
    public static Builder bool(String name) {
        return new Builder(name, ConfigType.BOOL).defaultsTo("false");
    }

    /** A size in bytes, see {@link ByteSize}; default 0. */
    public static Builder bytes(String name) {
        return new Builder(name, ConfigType.BYTES).range(0, Long.MAX_VALUE).defaultsTo(0);
    }

    /** A duration; a number without a unit, and the range, are in {@code plainUnit}; default 0. */
    public static Builder duration(String name, TimeUnit plainUnit) {
        Builder builder = new Builder(name, ConfigType.DURATION);
        builder.plainUnit = plainUnit;
        return builder.range(0, Long.MAX_VALUE).defaultsTo(0);
    }

    /** An enum constant, case-insensitive; the default is the first. */
    public static <E extends Enum<E>> Builder oneOf(String name, Class<E> type) {
        return oneOf(name, List.of(type.getEnumConstants()));
    }

    /** The same for some of the constants. The default may be empty, which no setting can say. */
    public static Builder oneOf(String name, List<? extends Enum<?>> constants) {
        Builder builder = new Builder(name, ConfigType.ENUM);
        builder.choices = constants.stream().map(Enum::name).toList();
        return builder.defaultsTo(builder.choices.get(0));
    }

    public static Builder path(String name) {
        return new Builder(name, ConfigType.PATH);
    }

    /** {@code host:port}, several separated by {@code ;}. */
    public static Builder addresses(String name) {
        return new Builder(name, ConfigType.ADDRESSES);
    }

    /** A RocketMQ key that is accepted but has no effect; {@code why} is one sentence. */
    public static ConfigKey withoutEffect(String name, String why) {
        Builder builder = string(name).means(why);
        builder.hasEffect = false;
        return builder.build();
    }

    /** The same setting under another name. */
    public ConfigKey named(String otherName) {
        Builder same = new Builder(otherName, type).range(min, max).checkedBy(check);
        same.defaultsTo(defaultText).defaultShownAs(defaultNote).means(meaning);
        same.hasEffect = hasEffect;
        same.plainUnit = plainUnit;
        same.choices = choices;
        same.isReloadable = isReloadable;
        same.isSecret = isSecret;
        return same.build();
    }

    public String name() {
        return name;
    }

    public ConfigType type() {
        return type;
    }

    public String defaultText() {
        return defaultText;
    }

    public String meaning() {
        return meaning;
    }

    public boolean isReloadable() {
        return isReloadable;
    }

    public boolean isSecret() {
        return isSecret;
    }

    boolean isLenient() {
        return isLenient;
    }

    public boolean hasEffect() {
        return hasEffect;
    }

    TimeUnit plainUnit() {
        return plainUnit;
    }

    /** The canonical environment variable: {@code listenPort} is {@code APOGEE_LISTEN_PORT}. */
    public String environmentName() {
        StringBuilder text = new StringBuilder("APOGEE_");
        char previous = '_';
        for (char c : name.toCharArray()) { // no regex: called for every key at start
            boolean beginsWord = Character.isUpperCase(c) && !Character.isUpperCase(previous);
            if (beginsWord && previous != '_') {
                text.append('_');
            }
            previous = c == '.' || c == '-' ? '_' : c;
            text.append(previous);
        }
        return text.toString().toUpperCase(Locale.ROOT);
    }

    /** Why the text is not a valid value of this key; empty if it is valid. */
    public Optional<String> problemWith(String text) {
        boolean isGood =
                switch (type) {
                    case STRING -> true;
                    case INT, LONG -> isInRange(ConfigText.wholeNumber(text));
                    case BYTES -> isInRange(ByteSize.parse(text));
                    case BOOL -> ConfigText.bool(text).isPresent();
                    case DURATION -> isDuration(text);
                    case ENUM -> choices.stream().anyMatch(text::equalsIgnoreCase);
                    case PATH -> ConfigText.path(text).isPresent();
                    case ADDRESSES -> ConfigText.addresses(text).isPresent();
                };
        if (type == ConfigType.DURATION
                && DurationText.isTooLong(ConfigText.withUnit(text, plainUnit))) {
            return Optional.of(
                    "the duration is too long to count in milliseconds; write a shorter one");
        }
        Optional<String> unmet = isGood ? check.apply(text) : Optional.of(expected());
        return unmet.map(expected -> "expected " + expected);
    }

    /** Whether the text means the default, however it is written: {@code 1k} is {@code 1024}. */
    public boolean isDefault(String text) {
        return switch (type) {
            case INT, LONG ->
                    ConfigText.wholeNumber(text).equals(ConfigText.wholeNumber(defaultText));
            case BYTES -> ByteSize.parse(text).equals(ByteSize.parse(defaultText));
            case DURATION ->
                    ConfigText.duration(text, plainUnit)
                            .equals(ConfigText.duration(defaultText, plainUnit));
            case BOOL, ENUM, STRING, PATH, ADDRESSES ->
                    evaluated(text).equals(evaluated(defaultText));
        };
    }

    /** The text in the form that tools compare: products and sums worked out, words in their usual case. */
    String evaluated(String text) {
        return switch (type) {
            case INT, LONG, BYTES, DURATION -> {
                OptionalLong product = ConfigText.product(text);
                if (product.isPresent()) {
                    yield Long.toString(product.getAsLong());
                }
                // Servers of 0.9.0 read what we save, and know no sums.
                yield type == ConfigType.DURATION && text.matches("\\+.*|.*\\p{L}\\p{Nd}.*")
                        ? ConfigText.duration(text, plainUnit).map(DurationText::exact).orElse(text)
                        : text;
            }
            case BOOL -> ConfigText.bool(text).map(String::valueOf).orElse(text);
            case ENUM -> choices.stream().filter(text::equalsIgnoreCase).findFirst().orElse(text);
            case STRING, PATH, ADDRESSES -> text;
        };
    }

    private boolean isInRange(OptionalLong number) {
        return number.isPresent() && number.getAsLong() >= min && number.getAsLong() <= max;
    }

    private boolean isDuration(String text) {
        Optional<Duration> value = ConfigText.duration(text, plainUnit);
        if (value.isEmpty()) {
            return false;
        }
        long plain = plainUnit.convert(value.get());
        return plain >= min && plain <= max;
    }

    private boolean mayBeEmpty() {
        return switch (type) {
            case STRING, PATH, ADDRESSES, ENUM -> true;
            default -> false;
        };
    }

    private String expected() {
        return switch (type) {
            case STRING -> "a text";
            case INT, LONG -> "an integer" + rangeText();
            case BYTES -> "a size in bytes such as 4194304, 64k or 1g" + rangeText();
            case BOOL -> "true or false";
            case DURATION ->
                    "a duration such as 500ms, 30s or 2h, or a number of "
                            + plainUnit.name().toLowerCase(Locale.ROOT)
                            + rangeText();
            case ENUM -> "one of " + String.join(", ", choices);
            case PATH -> "a path";
            case ADDRESSES -> "host:port, several separated by ';'";
        };
    }

    private String rangeText() {
        String range = range();
        return range.isEmpty() ? "" : ", " + range;
    }

    /** The range in words; empty if there is none beyond that of the type. */
    String range() {
        boolean isUpperOpen =
                max == Long.MAX_VALUE || (type == ConfigType.INT && max == Integer.MAX_VALUE);
        boolean isLowerOpen =
                min == Long.MIN_VALUE || (type == ConfigType.INT && min == Integer.MIN_VALUE);
        if (isLowerOpen && isUpperOpen) {
            return "";
        }
        if (isUpperOpen) {
            return "at least " + limit(min);
        }
        return isLowerOpen ? "at most " + limit(max) : limit(min) + " to " + limit(max);
    }

    private String limit(long value) {
        return type == ConfigType.BYTES ? ByteSize.format(value) : Long.toString(value);
    }

    /** Type and unit as shown in the reference. */
    String typeText() {
        return switch (type) {
            case DURATION -> type.label() + " (" + plainUnit.name().toLowerCase(Locale.ROOT) + ")";
            case ENUM -> type.label() + " " + String.join(", ", choices);
            default -> type.label();
        };
    }

    /** The default as shown in the reference. */
    public String shownDefault() {
        return defaultNote.isEmpty() ? defaultText : defaultNote;
    }

    @Override
    public String toString() {
        return name;
    }

    /** Builds a key. Threads: confined to its creator. */
    public static final class Builder {
        private final String name;
        private final ConfigType type;
        private boolean hasEffect = true;
        private String defaultText = "";
        private String defaultNote = "";
        private long min = Long.MIN_VALUE;
        private long max = Long.MAX_VALUE;
        private TimeUnit plainUnit = TimeUnit.MILLISECONDS;
        private List<String> choices = List.of();
        private Function<String, Optional<String>> check = text -> Optional.empty();
        private String meaning = "";
        private boolean isReloadable;
        private boolean isSecret;
        private boolean isLenient;

        private Builder(String name, ConfigType type) {
            this.name = requireNonNull(name, "name");
            this.type = type;
        }

        public Builder defaultsTo(String text) {
            defaultText = requireNonNull(text, "text");
            return this;
        }

        public Builder defaultsTo(long number) {
            return defaultsTo(Long.toString(number));
        }

        /** Shown in the reference if the default depends on the machine, such as the host name. */
        public Builder defaultShownAs(String note) {
            defaultNote = requireNonNull(note, "note");
            return this;
        }

        /** Both limits are allowed values. */
        public Builder range(long lowest, long highest) {
            min = lowest;
            max = highest;
            return this;
        }

        /** Adds a check: the function returns what is expected, or empty if the value is valid. */
        public Builder checkedBy(Function<String, Optional<String>> whatIsExpected) {
            check = requireNonNull(whatIsExpected, "whatIsExpected");
            return this;
        }

        public Builder means(String sentence) {
            meaning = requireNonNull(sentence, "sentence");
            return this;
        }

        /** A change takes effect without a restart. */
        public Builder reloadable() {
            isReloadable = true;
            return this;
        }

        /** A wrong value does not stop a start: for harmless keys that a release has ignored. */
        public Builder lenient() {
            isLenient = true;
            return this;
        }

        /** The value is never printed. */
        public Builder secret() {
            isSecret = true;
            return this;
        }

        /**
         * @throws IllegalArgumentException if the default is not a valid value
         */
        public ConfigKey build() {
            return new ConfigKey(this);
        }
    }
}
