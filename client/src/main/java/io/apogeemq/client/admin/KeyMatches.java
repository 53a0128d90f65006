package io.apogeemq.client.admin;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of a search on all brokers of a topic.
 *
 * @param messages of all brokers in storage order, and at least one; of a single broker in any order
 * @param unanswered by name, the brokers that may have more matches, and why they have not told
 */
public record KeyMatches(List<LocatedMessage> messages, SortedMap<String, String> unanswered) {
    public KeyMatches {
        messages = List.copyOf(messages);
        unanswered = Collections.unmodifiableSortedMap(new TreeMap<>(unanswered));
    }
}
