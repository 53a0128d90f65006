package io.apogeemq.admin.operations.growth;

import io.apogeemq.remoting.protocol.growth.Work;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a step still waits for.
 *
 * @param count of messages or the like, from which the time left is estimated; 0: the wait is over
 * @param words for example "1200 of 5000 messages are not copied yet"
 */
public record Remaining(long count, String words) {
    public static final Remaining NOTHING = new Remaining(0, "nothing");

    private static final int MAX_NAMED = 10;

    /** The sum of several, which names the largest. */
    static Remaining of(List<Remaining> parts) {
        List<Remaining> open =
                parts.stream()
                        .filter(part -> !part.isNothing())
                        .sorted(Comparator.comparingLong(Remaining::count).reversed())
                        .toList();
        if (open.isEmpty()) {
            return NOTHING;
        }
        String named =
                open.stream()
                        .limit(MAX_NAMED)
                        .map(Remaining::words)
                        .collect(Collectors.joining("; "));
        return new Remaining(
                open.stream().mapToLong(Remaining::count).sum(),
                open.size() > MAX_NAMED
                        ? named + "; and " + (open.size() - MAX_NAMED) + " more"
                        : named);
    }

    static Remaining ofWork(Stream<Work> work) {
        return of(work.map(it -> new Remaining(it.count(), it.words())).toList());
    }

    /** Of a group that is behind. */
    static Remaining unread(String group, String topic, long messages) {
        return new Remaining(
                messages,
                "group '%s' has not consumed %d messages of '%s'"
                        .formatted(group, messages, topic));
    }

    public boolean isNothing() {
        return count <= 0;
    }
}
