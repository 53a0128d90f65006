package io.apogeemq.admin.message;

import io.apogeemq.admin.Invocation;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.LocatedMessage;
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
    static LocatedMessage newest(Invocation call, String topic, String id) {
        return newestFirst(call, topic, id, 0, Long.MAX_VALUE).get(0);
    }

    /** All messages with a producer-assigned id; at least one. */
    static List<LocatedMessage> newestFirst(
            Invocation call, String topic, String id, long beginMillis, long endMillis) {
        KeyMatches matches =
                call.admin()
                        .messages()
                        .byUniqueKey(
                                new KeySearch(
                                        topic,
                                        call.arguments().text("cluster"),
                                        MAX_MESSAGES,
                                        beginMillis,
                                        endMillis),
                                id);
        warnOfUnanswered(call, matches);
        List<LocatedMessage> newestFirst = new ArrayList<>(matches.messages());
        Collections.reverse(newestFirst);
        return newestFirst;
    }

    /** Warns about brokers that did not respond. */
    static void warnOfUnanswered(Invocation call, KeyMatches matches) {
        matches.unanswered()
                .forEach(
                        (broker, reason) ->
                                call.warn(
                                        "broker '"
                                                + broker
                                                + "' may have more matches, but did not respond: "
                                                + reason));
    }
}
