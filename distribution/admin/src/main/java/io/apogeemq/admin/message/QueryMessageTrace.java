package io.apogeemq.admin.message;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.output.message.MessageTrace;
import io.apogeemq.client.admin.KeyMatches;
import io.apogeemq.client.admin.KeySearch;
import io.apogeemq.client.admin.NotFoundException;
import io.apogeemq.common.topic.TopicName;
import java.util.Optional;

/**
 * Shows what clients did with a message, if they traced it.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageTrace {
    private static final int DEFAULT_MESSAGES = 64; // also the limit per broker

    private QueryMessageTrace() {}

    public static Command command() {
        return Command.named("queryMsgTraceById", Subject.MESSAGES)
                .purpose("show who sent and consumed a message, if the clients trace")
                .required("i", "msgId", "the message's producer-assigned id")
                .value(
                        "t",
                        "traceTopic",
                        "topic with the traces (default: " + TopicName.TRACE + ")")
                .with(TimeOptions.since("b", "beginTimestamp"))
                .with(TimeOptions.until("e", "endTimestamp"))
                .value(
                        "c",
                        "maxNum",
                        "maximum number of trace messages, newest first (default:"
                                + " 64, also the limit per broker)")
                .examples("-i 7F0000010A2B3C4D5E6F0001A2B3C4D5")
                .runs(QueryMessageTrace::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        String id = arguments.require("msgId");
        KeySearch search =
                new KeySearch(
                        arguments.text("traceTopic").orElse(TopicName.TRACE),
                        Optional.empty(),
                        arguments.intOr("maxNum", DEFAULT_MESSAGES, 1, Integer.MAX_VALUE),
                        TimeOptions.millis(arguments, "beginTimestamp").orElse(0),
                        TimeOptions.millis(arguments, "endTimestamp").orElse(Long.MAX_VALUE));
        MessageTrace trace = MessageTrace.of(id, written(call, search, id).messages());
        if (trace.isEmpty()) {
            throw new CommandFailed(
                    "topic '"
                            + search.topic()
                            + "' has traces with the key '"
                            + id
                            + "', but none of a message with this id; 'mqadmin queryMsgByKey' finds"
                            + " the id");
        }
        call.answer(trace, trace::print);
    }

    private static KeyMatches written(Invocation call, KeySearch search, String id) {
        try {
            KeyMatches matches = call.admin().messages().byKey(search, id);
            MessageSearch.warnOfUnanswered(call, matches);
            return matches;
        } catch (NotFoundException e) {
            throw new CommandFailed(
                    e.getMessage() + "; clients write traces only if this is switched on");
        }
    }
}
