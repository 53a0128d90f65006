package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.TagExpression;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.util.Optional;
import java.util.OptionalLong;

/** The messages that the options of {@code consume} ask for. Both times are included. */
record MessageSelection(
        String topic,
        TagExpression tags,
        Optional<String> sql,
        Optional<String> key,
        long sinceMillis,
        long untilMillis,
        OptionalLong last,
        boolean follows) {

    static MessageSelection of(Arguments arguments) {
        long since = time(arguments, "since", 0);
        long until = time(arguments, "until", Long.MAX_VALUE);
        if (since > until) {
            throw new UsageProblem("--since is later than --until");
        }
        long last = arguments.longOr("last", 0, 0, Integer.MAX_VALUE);
        boolean beginsAtEnd = isEnd(arguments, "since");
        return new MessageSelection(
                arguments.require("topic"),
                arguments.has("tag")
                        ? TagExpression.parse(arguments.require("tag"))
                        : TagExpression.ALL,
                arguments.text("sql").map(any -> arguments.require("sql")),
                arguments.text("key").map(any -> arguments.require("key")),
                beginsAtEnd ? 0 : since,
                isEnd(arguments, "until") ? Long.MAX_VALUE : until,
                beginsAtEnd || arguments.has("last")
                        ? OptionalLong.of(beginsAtEnd ? 0 : last)
                        : OptionalLong.empty(),
                arguments.has("follow"));
    }

    /** The present time would miss messages of a broker whose clock differs. */
    private static boolean isEnd(Arguments arguments, String option) {
        return arguments.text(option).orElse("").matches("(?i)latest|-1");
    }

    /** RocketMQ's -1 stands for the end of the queues. */
    private static long time(Arguments arguments, String option, long otherwise) {
        long millis = arguments.time(option).orElse(otherwise);
        return millis < 0 ? arguments.nowMillis() : millis;
    }

    /** The broker applies the filter, but may return more than {@link #includes} allows. */
    PulledMessages pull(
            TopicReader reader, MessageQueue queue, long offset, int maxMessages, int maxBytes) {
        return reader.pull(
                queue,
                offset,
                maxMessages,
                maxBytes,
                sql.isPresent() ? SubscriptionData.SQL92 : SubscriptionData.TAG,
                sql.orElse(tags.toString()));
    }

    boolean includes(MessageExt message) {
        return message.storeTimestamp() >= sinceMillis
                && message.storeTimestamp() <= untilMillis
                && key.map(message.keys()::contains).orElse(true)
                && (tags.matchesAll() || tags.matchesTag(message.tags().orElse("")));
    }
}
