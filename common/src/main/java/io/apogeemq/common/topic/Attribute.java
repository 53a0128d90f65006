package io.apogeemq.common.topic;

import io.apogeemq.common.config.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An attribute of topics or groups. Parsing, checks, the console's forms and the manual come from this description.
 *
 * @param usual the value that counts while it is not set; empty if there is none
 * @param isFixed whether it stays as it was at creation
 */
public record Attribute<T>(
        String name, Values<T> values, String usual, boolean isFixed, String meaning) {

    /** The only form that tables hold. A broker of 0.9.0 would take any other for no value, and delete messages early. */
    private static final Pattern STORED_DURATION = Pattern.compile("[0-9]{1,9}[smhd]");

    /** The valid values: in words, and as a parser that returns nothing for all others. */
    public record Values<T>(String expected, Function<String, Optional<T>> parser) {

        /** The choices, each as it prints. */
        public static <T> Values<T> oneOf(List<T> choices) {
            return new Values<>(
                    choices.stream().map(T::toString).collect(Collectors.joining(" or ")),
                    text -> choices.stream().filter(it -> it.toString().equals(text)).findAny());
        }

        public static Values<Long> number(String expected, long min, long max) {
            return new Values<>(
                    expected, text -> parseNumber(text).filter(it -> it >= min && it <= max));
        }

        public static Values<Duration> duration(int maxDays) {
            return new Values<>(
                    "a duration from 1s to " + maxDays + "d, such as 30s, 10m or 2h",
                    text ->
                            DurationText.parse(text)
                                    .filter(it -> it.toSeconds() > 0)
                                    .filter(it -> it.compareTo(Duration.ofDays(maxDays)) <= 0)
                                    .filter(
                                            it ->
                                                    STORED_DURATION
                                                            .matcher(DurationText.exact(it))
                                                            .matches()));
        }

        /** Also takes these lower-case values in capitals. */
        public Values<T> inAnyCase() {
            return new Values<>(expected, text -> parser.apply(text.toLowerCase(Locale.ROOT)));
        }

        private static Optional<Long> parseNumber(String text) {
            try {
                return Optional.of(Long.parseLong(text));
            } catch (NumberFormatException e) {
                return Optional.empty();
            }
        }
    }

    /** One that may change, and has no value unless it is set. */
    public Attribute(String name, Values<T> values, String meaning) {
        this(name, values, "", false, meaning);
    }

    /** Empty if the text is no valid value. */
    public Optional<T> parse(String text) {
        return values.parser().apply(text);
    }

    /** Empty if it is not set, or has an invalid value, as from an edited file. */
    public Optional<T> in(Map<String, String> attributes) {
        String text = attributes.get(name);
        return text == null || !stored(text).equals(text) ? Optional.empty() : parse(text);
    }

    /** A value as tables hold it: {@code 1h30m} becomes {@code 90m}. Any other text stays as it is. */
    public String stored(String text) {
        return parse(text).orElse(null) instanceof Duration time
                        && !STORED_DURATION.matcher(text).matches()
                ? DurationText.exact(time)
                : text;
    }

    /** Whether the second attributes give it another value than the first. */
    public boolean differs(Map<String, String> before, Map<String, String> after) {
        return !before.getOrDefault(name, usual).equals(after.getOrDefault(name, usual));
    }

    /** What is wrong with a value. */
    public Optional<String> problem(String text) {
        return parse(text).isPresent()
                ? Optional.empty()
                : Optional.of("is '" + text + "', expected " + values.expected());
    }
}
