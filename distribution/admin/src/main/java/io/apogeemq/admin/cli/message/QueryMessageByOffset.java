package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.client.admin.LocatedMessage;
import io.apogeemq.client.admin.PulledMessages;
import io.apogeemq.client.admin.TopicReader;
import io.apogeemq.common.topic.MessageQueue;
import java.util.List;

/** Shows the message at an offset of a queue. Threads: confined to the main thread. */
public final class QueryMessageByOffset {
    private QueryMessageByOffset() {}

    public static Command command() {
        return Command.named("queryMsgByOffset", Subject.MESSAGES)
                .readsOnly()
                .purpose("show the message at an offset of a queue")
                .required("t", "topic", "its topic")
                .required("b", "brokerName", "name of its broker")
                .required("i", "queueId", "its queue")
                .required("o", "offset", "its offset in the queue")
                .with(BodyCharset.option("f", "bodyFormat"))
                .examples("-t orders -b broker-a -i 0 -o 4711")
                .runs(QueryMessageByOffset::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        long offset = arguments.longOr("offset", 0, 0, Long.MAX_VALUE);
        BodyCharset charset = BodyCharset.of(arguments, "bodyFormat");
        TopicReader reader = call.admin().reader(arguments.require("topic"));
        MessageQueue queue = NamedQueue.of(arguments, reader);
        PulledMessages pulled = reader.pull(queue, offset, 1);
        if (pulled.messages().isEmpty() || pulled.messages().get(0).queueOffset() != offset) {
            throw new CommandFailed(
                    "there is no message at offset "
                            + offset
                            + "; the queue "
                            + (pulled.minOffset() < pulled.maxOffset()
                                    ? "has the offsets "
                                            + pulled.minOffset()
                                            + " to "
                                            + (pulled.maxOffset() - 1)
                                    : "is empty"));
        }
        var found = new LocatedMessage(queue.brokerName(), pulled.messages().get(0));
        MessageReport.answer(call, List.of(charset.converted(found)), true);
    }
}
