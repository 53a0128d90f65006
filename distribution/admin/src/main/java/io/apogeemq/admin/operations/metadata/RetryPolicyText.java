package io.apogeemq.admin.operations.metadata;

import io.apogeemq.common.config.DurationText;
import io.apogeemq.common.group.GroupRetryPolicy;
import io.apogeemq.common.topic.Attribute.Values;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** A group's retry policy as one line of text. Threads: pure functions. */
final class RetryPolicyText {
    static final Values<GroupRetryPolicy> VALUES =
            new Values<>(
                    "default, delays like '500ms 10s 5m', or 'exponential 5s 2h 2'",
                    RetryPolicyText::parse);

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
        Duration delay = Duration.ofMillis(millis);
        String exact = DurationText.exact(delay);
        return exact.endsWith("d") ? delay.toHours() + "h" : exact; // 0.9.0 reads no days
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
        return DurationText.delays(words).map(it -> it.stream().map(Duration::toMillis).toList());
    }
}
