package io.apogeemq.common.topic;

import java.util.List;
import java.util.Optional;

/** How a topic recognises repeated sends. */
public final class Deduplication {
    /** The names of its attributes. */
    public static final List<String> ATTRIBUTES = List.of();

    private Deduplication() {}

    /** What is wrong with the value of one of its attributes. */
    public static Optional<String> problem(String key, String value) {
        return Optional.empty();
    }
}
