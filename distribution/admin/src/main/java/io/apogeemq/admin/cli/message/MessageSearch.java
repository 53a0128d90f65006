package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.Messages;
import io.apogeemq.common.group.GroupName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Searches messages for the query commands. Warns about brokers that did not respond, because the
 * result may be incomplete.
 *
 * <p>Threads: confined to the main thread.
 */
final class MessageSearch {
    /** Maximum number of messages that brokers return per id. */
    static final int MAX_MESSAGES = 32;

    private MessageSearch() {}

    /** The newest message with a producer-assigned id. */
    static LocatedMessage newest(Invocation call, String topic, String id, boolean withWaiting) {
        return newestFirst(call, topic, id, 0, Long.MAX_VALUE, withWaiting).get(0);
    }

    /**
     * All messages with a producer-assigned id; at least one.
     *
     * @param topic empty: all topics, and retries and dead letters only if there is nothing else
     * @param withWaiting whether those count that are not in their topic yet
     */
    static List<LocatedMessage> newestFirst(
            Invocation call,
            String topic,
            String id,
            long beginMillis,
            long endMillis,
            boolean withWaiting) {
        Messages messages = call.admin().messages();
        var search =
                new KeySearch(
                        topic,
                        call.arguments().text("cluster"),
                        topic.isEmpty() ? Integer.MAX_VALUE : MAX_MESSAGES,
                        beginMillis,
                        endMillis);
        KeyMatches matches =
                withWaiting ? messages.find(search, id, true) : messages.byUniqueKey(search, id);
        warnOfUnanswered(call, matches);
        List<LocatedMessage> newestFirst = new ArrayList<>(matches.messages());
        Collections.reverse(newestFirst);
        if (topic.isEmpty() && !newestFirst.stream().allMatch(MessageSearch::isOfGroup)) {
            newestFirst.removeIf(MessageSearch::isOfGroup);
        }
        return newestFirst;
    }

    private static boolean isOfGroup(LocatedMessage located) {
        return GroupName.ofRetryOrDeadLetterTopic(located.message().addressedTopic()).isPresent();
    }

    /** Warns about brokers that did not respond. */
    static void warnOfUnanswered(Invocation call, KeyMatches matches) {
        matches.unanswered()
                .forEach(
                        (broker, reason) ->
                                call.warn(
                                        "broker '"
                                                + broker
                                                + "' may have more matches: "
                                                + reason));
    }
}
