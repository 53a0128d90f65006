package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.UsageProblem;
import io.apogeemq.client.error.InvalidMessageException;
import io.apogeemq.common.error.MqException;
import io.apogeemq.remoting.protocol.send.RecallHandle;
import io.apogeemq.remoting.protocol.timer.WaitingTimerList;

/** Recalls a message that is not yet due. Threads: confined to the main thread. */
public final class TimerRecall {
    private static final int MAX_LISTED = 1000; // brokers list no more of one second

    private TimerRecall() {}

    public static Command command() {
        return Command.named("timerRecall", Subject.MESSAGES)
                .changesWhatItNames()
                .destructive()
                .purpose("recall a message before its delivery time, so that it is not delivered")
                .required("b", "brokerAddr", "broker that has it")
                .required("r", "recallHandle", "as 'timerList' shows it")
                .examples("-b 192.0.2.1:10911 -r djEgb3JkZXJzIGJyb2tlci1hIDE3OTUzMzYyMTMwMDEgSUQ=")
                .runs(TimerRecall::run);
    }

    private static void run(Invocation call) {
        String handle = call.arguments().require("recallHandle");
        Existence before =
                RecallHandle.parse(handle).map(it -> look(call, it)).orElse(Existence.UNKNOWN);
        try {
            call.admin().timers().recall(call.arguments().require("brokerAddr"), handle);
        } catch (InvalidMessageException e) {
            throw new UsageProblem("--recallHandle " + e.getMessage());
        }
        call.answerMembers(
                json -> before.write(json.member("recalled", handle)),
                out -> out.println("recalled: the message will not be delivered"));
        before.warnIfAbsent(
                call, "waiting message with this handle; it may have been recalled before");
    }

    /** Lists from the start, since a distant timer may wait under an earlier second. */
    private static Existence look(Invocation call, RecallHandle handle) {
        String broker = call.arguments().require("brokerAddr");
        try {
            WaitingTimerList list =
                    call.admin().timers().waiting(broker, handle.topic(), 0, MAX_LISTED);
            if (list.timers().stream().anyMatch(it -> it.msgId().equals(handle.uniqueKey()))) {
                return Existence.PRESENT;
            }
            boolean isWhole =
                    list.timers().size() < MAX_LISTED && list.nextSecond() == WaitingTimerList.END;
            return isWhole ? Existence.ABSENT : Existence.UNKNOWN;
        } catch (MqException e) {
            return Existence.UNKNOWN;
        }
    }
}
