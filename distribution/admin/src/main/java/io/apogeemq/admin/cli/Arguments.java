package io.apogeemq.admin.cli;

import static java.util.Objects.requireNonNull;

import io.apogeemq.admin.operations.AttributeChanges;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.admin.output.StrictText;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.admin.output.TypedTime;
import io.apogeemq.common.config.ByteSize;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.Option;

/**
 * Typed access to the options of a command line, by long name.
 *
 * <p>Threads: immutable.
 *
 * <p>Errors: an invalid value throws a {@link UsageProblem} that names the option.
 */
public final class Arguments {
    private final CommandLine line;
    private final long nowMillis = System.currentTimeMillis();

    public Arguments(CommandLine line) {
        this.line = requireNonNull(line, "line");
    }

    /** The parsed command line, for commands that need more than options. */
    public CommandLine line() {
        return line;
    }

    /** Whether the option is set. */
    public boolean has(String longName) {
        return line.hasOption(longName);
    }

    /** The trimmed value of an option. */
    public Optional<String> text(String longName) {
        return Optional.ofNullable(line.getOptionValue(longName)).map(String::trim);
    }

    /** The value of an option, untrimmed. */
    public Optional<String> exactText(String longName) {
        return Optional.ofNullable(line.getOptionValue(longName));
    }

    /** Refuses values that the JVM, which decodes them by the locale, has changed in silence. */
    public void requireDecoded() {
        for (Option option : line.getOptions()) {
            if (option.getValuesList().stream()
                    .anyMatch(it -> it.indexOf(StrictText.REPLACEMENT) >= 0)) {
                throw new UsageProblem(
                        "--%s has characters that this locale can't read; set LC_ALL to a UTF-8 locale that 'locale -a' lists"
                                .formatted(option.getLongOpt()));
            }
        }
    }

    /** The trimmed values of a {@link OptionTexts#repeatable} option, in their order. */
    public List<String> all(String longName) {
        return has(longName)
                ? Stream.of(line.getOptionValues(longName)).map(String::trim).toList()
                : List.of();
    }

    /** The names in an option's values, which commas separate. */
    public List<String> names(String longName) {
        return all(longName).stream()
                .flatMap(it -> Stream.of(it.split(",")))
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .toList();
    }

    /** One of two or more words. The first is the default. */
    public String choice(String longName, String... words) {
        String text = text(longName).orElse(words[0]);
        if (!List.of(words).contains(text)) {
            String all = String.join(", ", words).replaceFirst(", (\\w+)$", " or $1");
            throw new UsageProblem("--" + longName + " '" + text + "' must be " + all);
        }
        return text;
    }

    /** The changes of {@code --attributes}, by name with its sign. */
    public Map<String, String> attributeChanges() {
        try {
            return AttributeChanges.parse(text("attributes").orElse(""));
        } catch (IllegalArgumentException e) {
            throw new UsageProblem("--attributes: " + e.getMessage());
        }
    }

    /** The value of a required option. */
    public String require(String longName) {
        return text(longName)
                .filter(value -> !value.isEmpty())
                .orElseThrow(() -> new UsageProblem("--" + longName + " needs a value"));
    }

    /** An integer within a range, or the default if the option is absent. */
    public int intOr(String longName, int otherwise, int min, int max) {
        return (int) longOr(longName, otherwise, min, max);
    }

    /** An integer within a range; empty if the option is absent. */
    public OptionalInt optionalInt(String longName, int min, int max) {
        return has(longName) ? OptionalInt.of(intOr(longName, min, min, max)) : OptionalInt.empty();
    }

    /** An integer within a range, or the default if the option is absent. */
    public long longOr(String longName, long otherwise, long min, long max) {
        Optional<String> text = text(longName);
        if (text.isEmpty()) {
            return otherwise;
        }
        try {
            long value = Long.parseLong(text.get());
            if (value >= min && value <= max) {
                return value;
            }
        } catch (NumberFormatException e) {
            // reported below, like numbers out of range
        }
        throw new UsageProblem(
                "--"
                        + longName
                        + " '"
                        + text.get()
                        + "' must be a whole number from "
                        + min
                        + " to "
                        + max);
    }

    /** A size with an optional unit, or the default if the option is absent. */
    public long bytesOr(String longName, long otherwise) {
        if (!has(longName)) {
            return otherwise;
        }
        String text = require(longName);
        long bytes = ByteSize.parse(text).orElse(0);
        if (bytes <= 0 || bytes > 1L << 40) {
            throw new UsageProblem("--" + longName + " '" + text + "' must be a size, e.g. 64m");
        }
        return bytes;
    }

    /** What {@code now} means in all options. */
    public long nowMillis() {
        return nowMillis;
    }

    /** A {@link TypedTime} in milliseconds since 1970; empty if the option is absent. */
    public OptionalLong time(String longName) {
        if (!has(longName)) {
            return OptionalLong.empty();
        }
        String text = require(longName);
        OptionalLong time = TypedTime.parse(text, nowMillis, ZoneId.systemDefault());
        if (time.isEmpty()) {
            throw new UsageProblem(
                    "--" + longName + " '" + text + "' " + TypedTime.Mistake.in(text).text());
        }
        return time;
    }

    /** The same for a time that decides what is skipped, dropped or sent again. */
    public OptionalLong plausibleTime(String longName) {
        OptionalLong time = time(longName);
        if (time.isPresent()
                && !TypedTime.isPlausible(require(longName), time.getAsLong(), nowMillis)) {
            throw new UsageProblem(
                    "--%s '%s' is no plausible time, because a number means milliseconds since 1970; write it like -1h or 2026-01-31T08:00"
                            .formatted(longName, require(longName)));
        }
        return time;
    }

    /** Says how each time was read. Leaves out the present, and what stands for an end of a queue. */
    public List<String> understoodTimes() {
        List<String> lines = new ArrayList<>();
        for (Option option : line.getOptions()) {
            String name = option.getLongOpt();
            if (OptionTexts.isTime(option)
                    && !require(name).matches("(?i)now|earliest|latest|0|-?1")) {
                String time = TimeText.zoned(time(name).orElseThrow(), ZoneId.systemDefault());
                lines.add("--" + name + " '" + require(name) + "' is read as " + time);
            }
        }
        return lines;
    }

    /** A boolean, or the default if the option is absent. */
    public boolean booleanOr(String longName, boolean otherwise) {
        Optional<String> text = text(longName);
        if (text.isEmpty()) {
            return has(longName) || otherwise;
        }
        return switch (text.get().toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default ->
                    throw new UsageProblem(
                            "--" + longName + " '" + text.get() + "' must be true or false");
        };
    }
}
