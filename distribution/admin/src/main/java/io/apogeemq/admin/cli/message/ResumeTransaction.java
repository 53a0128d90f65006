package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.common.error.ErrorCategory;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.RecordFormatException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Opens a transaction again that the broker has given up. Threads: confined to the main thread.
 */
public final class ResumeTransaction {
    private ResumeTransaction() {}

    public static Command command() {
        return Command.named("resumeCheckHalfMessage", Subject.MESSAGES)
                .changesWhatItNames()
                .purpose("ask the producer again about a transaction that was given up")
                .value("i", "msgId", "offset id of its message in TRANS_CHECK_MAX_TIME_TOPIC")
                .value("g", "producerGroup", "instead, all that were given up for this group")
                .examples("-i 7F00000100002A9F0000000000000000", "-g checkout")
                .runs(ResumeTransaction::run);
    }

    private static void run(Invocation call) {
        if (call.arguments().has("msgId") == call.arguments().has("producerGroup")) {
            throw new UsageProblem("give either --msgId or --producerGroup");
        }
        if (call.arguments().has("msgId")) {
            resumeOne(call);
            return;
        }
        String group = call.arguments().require("producerGroup");
        Targets masters = Targets.ofMasters(call, Optional.empty(), IfMissing.GO_ON);
        var resumed = new AtomicLong();
        masters.each(
                it -> {
                    requireIndex(call, it);
                    call.admin().transactions().resumeAll(it, group, resumed::incrementAndGet);
                });
        call.answerMembers(
                json -> json.member("count", resumed.get()),
                out -> out.println("transactions resumed: " + resumed.get()));
        masters.requireAll();
    }

    private static void requireIndex(Invocation call, String address) {
        if ("false"
                .equals(call.admin().cluster().visibleConfig(address).get("messageIndexEnable"))) {
            throw new MqException(
                    ErrorCategory.CALLER,
                    "broker "
                            + address
                            + " has no key index, so it can't tell what was resumed before: name each transaction with --msgId");
        }
    }

    private static void resumeOne(Invocation call) {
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
