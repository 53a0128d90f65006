package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.client.error.InvalidMessageException;
import java.util.List;
import org.apache.commons.cli.Options;

/** Recalls a message that is not yet due. Threads: confined to the main thread. */
public final class TimerRecall {
    private TimerRecall() {}

    public static Command command() {
        return new Command(
                Subject.MESSAGES,
                "timerRecall",
                "recall a message before its delivery time, so that it is not delivered",
                new Options()
                        .addOption(OptionTexts.required("b", "brokerAddr", "broker that has it"))
                        .addOption(
                                OptionTexts.required(
                                        "r", "recallHandle", "as 'timerList' shows it")),
                List.of("-b 192.0.2.1:10911 -r djEgb3JkZXJzIGJyb2tlci1hIDE3OTUzMzYyMTMwMDEgSUQ="),
                TimerRecall::run);
    }

    private static void run(Invocation call) {
        String handle = call.arguments().require("recallHandle");
        try {
            call.admin().timers().recall(call.arguments().require("brokerAddr"), handle);
        } catch (InvalidMessageException e) {
            throw new UsageProblem("--recallHandle " + e.getMessage());
        }
        call.answer(
                json -> json.beginObject().member("recalled", handle).endObject(),
                out -> out.println("recalled: the message will not be delivered"));
    }
}
