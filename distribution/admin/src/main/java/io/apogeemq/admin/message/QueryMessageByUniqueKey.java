package io.apogeemq.admin.message;

import io.apogeemq.admin.Arguments;
import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.client.admin.LocatedMessage;
import java.util.List;
import org.apache.commons.cli.Options;

/**
 * Shows the newest message with a producer-assigned id, or all. There are several if the producer
 * retried after a broker had stored the message.
 *
 * <p>Threads: confined to the main thread.
 */
public final class QueryMessageByUniqueKey {
    private QueryMessageByUniqueKey() {}

    public static Command command() {
        return new Command(
                Subject.MESSAGES,
                "queryMsgByUniqueKey",
                "show a message by its producer-assigned id",
                options(),
                List.of("-t orders -i 7F0000010A2B3C4D5E6F0001A2B3C4D5"),
                QueryMessageByUniqueKey::run);
    }

    private static Options options() {
        Options options =
                new Options()
                        .addOption(OptionTexts.required("t", "topic", "its topic"))
                        .addOption(OptionTexts.required("i", "msgId", "producer-assigned id"))
                        .addOption(
                                OptionTexts.flag(
                                        "a",
                                        "showAll",
                                        "all messages with this id, newest first; at most "
                                                + MessageSearch.MAX_MESSAGES))
                        .addOption(
                                OptionTexts.value(
                                        "c", "cluster", "only the brokers of this cluster"))
                        .addOption(TimeOptions.since("s", "startTime"))
                        .addOption(TimeOptions.until("e", "endTime"));
        DirectDelivery.addOptions(options);
        return options;
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        boolean isDelivery = DirectDelivery.isWanted(arguments);
        List<LocatedMessage> found =
                MessageSearch.newestFirst(
                        call,
                        arguments.require("topic"),
                        arguments.require("msgId"),
                        TimeOptions.millis(arguments, "startTime").orElse(0),
                        TimeOptions.millis(arguments, "endTime").orElse(Long.MAX_VALUE));
        List<LocatedMessage> shown = arguments.has("showAll") ? found : found.subList(0, 1);
        if (isDelivery) {
            DirectDelivery.run(call, shown);
        } else {
            MessageReport.answer(call, MessageReport.of(call, shown), false);
        }
    }
}
