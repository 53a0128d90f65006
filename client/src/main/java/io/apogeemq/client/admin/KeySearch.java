package io.apogeemq.client.admin;

import static java.util.Objects.requireNonNull;

import java.util.Optional;

/**
 * The scope of a search for messages, and the maximum number of results, newest first. Threads:
 * immutable.
 *
 * @param cluster limits the search to this cluster
 * @param beginMillis earliest store time, milliseconds since 1970
 * @param endMillis latest store time, inclusive
 */
public record KeySearch(
        String topic, Optional<String> cluster, int maxMessages, long beginMillis, long endMillis) {
    public KeySearch {
        requireNonNull(topic, "topic");
        requireNonNull(cluster, "cluster");
        if (maxMessages < 1) {
            throw new IllegalArgumentException("maxMessages " + maxMessages + " below 1");
        }
    }
}
