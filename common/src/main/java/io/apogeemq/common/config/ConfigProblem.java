package io.apogeemq.common.config;

import static java.util.Objects.requireNonNull;

/**
 * One problem with the settings given at start.
 */
public record ConfigProblem(
        String key,
        String value,
        String source, // where the value came from: conf/broker.conf:3
        String problem) {

    private static final int MAX_LENGTH = 1000;

    public ConfigProblem {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        requireNonNull(source, "source");
        requireNonNull(problem, "problem");
    }

    /** A one-line message for the operator. */
    public String message() {
        String text = "config key '" + key + "' (" + source + ") " + problem;
        text = text.replaceAll("\\p{Cc}", "?");
        return text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
    }
}
