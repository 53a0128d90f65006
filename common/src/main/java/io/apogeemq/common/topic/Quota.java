package io.apogeemq.common.topic;

import java.util.List;
import java.util.Optional;

/** Limits of messages and bytes a second. */
public final class Quota {
    /** The names of its attributes. */
    public static final List<String> ATTRIBUTES = List.of();

    private Quota() {}

    /** What is wrong with the value of one of its attributes. */
    public static Optional<String> problem(String key, String value) {
        return Optional.empty();
    }
}
