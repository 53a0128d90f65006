package io.apogeemq.admin.metadata;

import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.topic.Attribute.Values;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A group's retry policy as one line of text. Threads: pure functions. */
final class RetryPolicyText {
    static final Values<GroupRetryPolicy> VALUES =
            new Values<>(
                    "default, delays like '500ms 10s 5m', or 'exponential 5s 2h 2'",
                    RetryPolicyText::parse);

    private static final Pattern DELAY = Pattern.compile("([0-9]{1,12})(ms|s|m|h)");
    private static final Map<String, Long> UNIT_MILLIS =
            Map.of("ms", 1L, "s", 1000L, "m", 60_000L, "h", 3_600_000L);

    private RetryPolicyText() {}

    static String of(GroupRetryPolicy policy) {
        if (policy instanceof GroupRetryPolicy.Exponential it) {
            return "exponential "
                    + text(it.initialMillis())
                    + " "
                    + text(it.maxMillis())
                    + " "
                    + it.multiplier();
        }
        List<Long> delays = ((GroupRetryPolicy.Customized) policy).nextMillis();
        return delays.isEmpty()
                ? "default"
                : delays.stream().map(RetryPolicyText::text).collect(Collectors.joining(" "));
    }

    private static String text(long millis) {
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    private static Optional<GroupRetryPolicy> parse(String text) {
        if (text.equals("default")) {
            return Optional.of(GroupRetryPolicy.DEFAULT);
        }
        List<String> words = List.of(text.split("[ ,]+", -1));
        if (words.size() == 4
                && words.get(0).equals("exponential")
                && words.get(3).matches("[0-9]{1,9}")) {
            return millis(words.subList(1, 3))
                    .map(
                            it ->
                                    new GroupRetryPolicy.Exponential(
                                            it.get(0), it.get(1), Long.parseLong(words.get(3))));
        }
        return millis(words).map(GroupRetryPolicy.Customized::new);
    }

    private static Optional<List<Long>> millis(List<String> words) {
        List<Long> delays =
                words.stream()
                        .map(DELAY::matcher)
                        .filter(Matcher::matches)
                        .map(it -> Long.parseLong(it.group(1)) * UNIT_MILLIS.get(it.group(2)))
                        .toList();
        return delays.size() == words.size() ? Optional.of(delays) : Optional.empty();
    }
}
