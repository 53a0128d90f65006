package io.apogeemq.admin.message;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.Subject;
import java.util.List;

/** Shows one dead letter with all fields and its body. Threads: confined to the main thread. */
public final class ShowDeadLetter {
    private ShowDeadLetter() {}

    public static Command command() {
        return Command.named("dlqShow", Subject.MESSAGES)
                .readsOnly()
                .purpose("show a dead letter with all properties and its body")
                .required("g", "groupName", "consumer group")
                .required("i", "msgId", "producer-assigned id or offset id")
                .examples("-g billing -i 7F00000100002A9F0000000000000000")
                .runs(ShowDeadLetter::run);
    }

    private static void run(Invocation call) {
        String topic = call.admin().deadLetters().topic(call.arguments().require("groupName"));
        String id = call.arguments().require("msgId");
        MessageReport.answer(call, List.of(QueryMessageById.find(call, topic, id, false)), true);
    }
}
