package io.apogeemq.admin.cli.message;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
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
                .runs(MissingSets.warning(ShowDeadLetter::run));
    }

    private static void run(Invocation call) {
        String topic = call.admin().deadLetters().topic(call.arguments().require("groupName"));
        String id = call.arguments().require("msgId");
        MessageReport.answer(call, List.of(QueryMessageById.find(call, topic, id, false)), true);
    }
}
