package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import java.util.List;
import org.apache.commons.cli.Options;

/** Shows one dead letter with all fields and its body. Threads: confined to the main thread. */
public final class ShowDeadLetter {
    private ShowDeadLetter() {}

    public static Command command() {
        return new Command(
                Subject.MESSAGES,
                "dlqShow",
                "show a dead letter with all properties and its body",
                new Options()
                        .addOption(OptionTexts.required("g", "groupName", "consumer group"))
                        .addOption(
                                OptionTexts.required(
                                        "i", "msgId", "producer-assigned id or offset id")),
                List.of("-g billing -i 7F00000100002A9F0000000000000000"),
                ShowDeadLetter::run);
    }

    private static void run(Invocation call) {
        String topic = call.admin().deadLetters().topic(call.arguments().require("groupName"));
        MessageReport.answer(
                call,
                MessageReport.of(
                        call,
                        List.of(
                                QueryMessageById.find(
                                        call, topic, call.arguments().require("msgId")))),
                true);
    }
}
