package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.client.error.InvalidMessageException;

/** Recalls a message that is not yet due. Threads: confined to the main thread. */
public final class TimerRecall {
    private TimerRecall() {}

    public static Command command() {
        return Command.named("timerRecall", Subject.MESSAGES)
                .purpose("recall a message before its delivery time, so that it is not delivered")
                .required("b", "brokerAddr", "broker that has it")
                .required("r", "recallHandle", "as 'timerList' shows it")
                .examples("-b 192.0.2.1:10911 -r djEgb3JkZXJzIGJyb2tlci1hIDE3OTUzMzYyMTMwMDEgSUQ=")
                .runs(TimerRecall::run);
    }

    private static void run(Invocation call) {
        String handle = call.arguments().require("recallHandle");
        try {
            call.admin().timers().recall(call.arguments().require("brokerAddr"), handle);
        } catch (InvalidMessageException e) {
            throw new UsageProblem("--recallHandle " + e.getMessage());
        }
        call.answerMembers(
                json -> json.member("recalled", handle),
                out -> out.println("recalled: the message will not be delivered"));
    }
}
