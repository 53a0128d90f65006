package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.UsageProblem;
import io.apogeemq.common.message.RecordFormatException;
import java.util.List;
import org.apache.commons.cli.Options;

/**
 * Opens a transaction again that the broker has given up. Threads: confined to the main thread.
 */
public final class ResumeTransaction {
    private ResumeTransaction() {}

    public static Command command() {
        return new Command(
                Subject.MESSAGES,
                "resumeCheckHalfMessage",
                "ask the producer again about a transaction that was given up",
                new Options()
                        .addOption(
                                OptionTexts.required(
                                        "i",
                                        "msgId",
                                        "offset id of its message in TRANS_CHECK_MAX_TIME_TOPIC")),
                List.of("-i 7F00000100002A9F0000000000000000"),
                ResumeTransaction::run);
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
        call.answer(
                json -> json.beginObject().member("resumed", id).endObject(),
                out -> out.println("resumed: the broker asks the producer of message " + id));
    }
}
