package io.apogeemq.admin.cli.pipe;

import io.apogeemq.admin.cli.Arguments;
import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;

/** Prints the messages of a topic, without joining a group. */
public final class ConsumeCommand {
    private ConsumeCommand() {}

    public static Command command() {
        return Command.named("consume", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("print a topic's messages, one a line, and move no group's offset")
                .required("t", "topic", "topic to read")
                .value(
                        "last",
                        "begin with the newest so many messages; 0 with --follow: only new ones")
                .with(
                        OptionTexts.time(
                                null, "since", "begin at this time (default: the oldest message)"))
                .atMostOneOf(
                        OptionTexts.time(
                                null, "until", "end at this time (default: the present end)"),
                        OptionTexts.flag("f", "follow", "go on with new messages, until Ctrl-C"))
                .value("count", "end after so many messages")
                .atMostOneOf(
                        OptionTexts.value("tag", "only these tags, such as 'paid || sent'"),
                        OptionTexts.value(
                                "sql", "only messages whose properties fulfil this condition"))
                .value("k", "key", "only messages with this key")
                .atMostOneOf(
                        OptionTexts.flag(null, "bodies", "print only the bodies"),
                        OptionTexts.flag(
                                null,
                                "raw",
                                "write only the bodies' exact bytes, with nothing between them; not to a terminal"))
                .examples(
                        "-t orders --last 10 --follow",
                        "-t orders --tag paid --bodies",
                        "-t orders --since -1h --output json")
                .runs(ConsumeCommand::run);
    }

    private static void run(Invocation call) {
        Arguments arguments = call.arguments();
        arguments.requireDecoded();
        var printer = new MessagePrinter(call);
        var tail = new TopicTail(call, MessageSelection.of(arguments), printer);
        try {
            tail.print();
        } finally {
            printer.flush();
        }
    }
}
