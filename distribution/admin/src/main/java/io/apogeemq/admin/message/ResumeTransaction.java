package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.common.message.RecordFormatException;

/**
 * Opens a transaction again that the broker has given up. Threads: confined to the main thread.
 */
public final class ResumeTransaction {
    private ResumeTransaction() {}

    public static Command command() {
        return Command.named("resumeCheckHalfMessage", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("ask the producer again about a transaction that was given up")
                .required("i", "msgId", "offset id of its message in TRANS_CHECK_MAX_TIME_TOPIC")
                .examples("-i 7F00000100002A9F0000000000000000")
                .runs(ResumeTransaction::run);
    }

    private static void run(Invocation call) {
        String id = call.arguments().require("msgId");
        try {
            call.admin().transactions().resume(id);
        } catch (RecordFormatException e) {
            throw new UsageProblem(
                    "--msgId '"
                            + id
                            + "' is no offset id; 'mqadmin consumeMessage -t"
                            + " TRANS_CHECK_MAX_TIME_TOPIC --output json' shows them");
        }
        call.answerMembers(
                json -> json.member("resumed", id),
                out -> out.println("resumed: the broker asks the producer of message " + id));
    }
}
