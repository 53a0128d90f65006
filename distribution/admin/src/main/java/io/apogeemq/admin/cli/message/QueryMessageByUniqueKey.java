package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.admin.LocatedMessage;
import java.util.List;

/**
 * Shows the newest message with a producer-assigned id, or all. There are several if the producer
 * retried after a broker had stored the message.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageByUniqueKey {
    private QueryMessageByUniqueKey() {}

    public static Command command() {
        return Command.named("queryMsgByUniqueKey", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("show a message by its producer-assigned id")
                .value("t", "topic", "its topic (default: all; needed with -d)")
                .required("i", "msgId", "producer-assigned id")
                .flag(
                        "a",
                        "showAll",
                        "all messages with this id, newest first; at most "
                                + MessageSearch.MAX_MESSAGES)
                .value("c", "cluster", "only the brokers of this cluster")
                .with(OptionTexts.time("s", "startTime", "stored since then"))
                .with(OptionTexts.time("e", "endTime", "stored until then"))
                .with(DirectDelivery.options())
                .examples("-t orders -i 7F0000010A2B3C4D5E6F0001A2B3C4D5")
                .runs(MissingSets.warning(QueryMessageByUniqueKey::run));
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        boolean isDelivery = DirectDelivery.isWanted(arguments);
        String topic = arguments.text("topic").orElse("");
        if (topic.isEmpty() && isDelivery) {
            throw new UsageProblem("--clientId needs --topic");
        }
        List<LocatedMessage> found =
                MessageSearch.newestFirst(
                        call,
                        topic,
                        arguments.require("msgId"),
                        arguments.time("startTime").orElse(0),
                        arguments.time("endTime").orElse(Long.MAX_VALUE),
                        !isDelivery);
        List<LocatedMessage> shown = arguments.has("showAll") ? found : found.subList(0, 1);
        if (isDelivery) {
            DirectDelivery.run(call, shown);
        } else {
            MessageReport.answer(call, shown, false);
        }
    }
}
