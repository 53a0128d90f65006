package io.apogeemq.console.change;

import io.apogeemq.common.topic.Quota;
import io.apogeemq.common.topic.TopicAttributes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What a form shows of the settings of several brokers: only that on which all agree. */
public record Shown<T>(List<T> brokers) {
    /** Empty if the brokers differ. */
    public Optional<String> value(Function<T, Object> setting) {
        List<Object> values = brokers.stream().map(setting).distinct().toList();
        return values.size() > 1
                ? Optional.empty()
                : Optional.of(values.isEmpty() ? "" : values.get(0).toString());
    }

    /** The attributes that all have, without those that have fields, as lines of {@code name=value}. */
    public static String lines(List<Map<String, String>> attributes) {
        return attributes.stream()
                .limit(1)
                .flatMap(first -> first.entrySet().stream())
                .filter(it -> !Quota.ATTRIBUTES.contains(it.getKey()))
                .filter(it -> !it.getKey().equals(TopicAttributes.RETENTION.name()))
                .filter(it -> attributes.stream().allMatch(all -> all.entrySet().contains(it)))
                .map(it -> it.getKey() + "=" + it.getValue())
                .sorted()
                .collect(Collectors.joining("\n"));
    }
}
