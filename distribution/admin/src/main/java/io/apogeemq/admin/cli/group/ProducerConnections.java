package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ProducerConnection;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;

/** Shows the connected members of a producer group. Threads: confined to the main thread. */
public final class ProducerConnections {
    private ProducerConnections() {}

    public static Command command() {
        return Command.named("producerConnection", Subject.GROUPS)
                .readsOnly()
                .purpose("show the connected members of a producer group")
                .required("g", "producerGroup", "name of the group")
                .required("t", "topic", "a topic it sends to")
                .examples("-g shop -t orders")
                .runs(MissingSets.warning(ProducerConnections::run));
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("producerGroup");
        String topic = call.arguments().require("topic");
        ProducerConnection members = call.admin().groups().producers(group, topic);
        if (members.connectionSet().isEmpty()) {
            throw new CommandFailed(
                    "no producer of group '"
                            + group
                            + "' is connected to a broker of topic '"
                            + topic
                            + "'; check the names and whether the application runs");
        }
        call.answer(members, out -> print(out, members.connectionSet()));
    }

    private static void print(PrintStream out, List<ClientConnection> members) {
        int number = 0;
        for (ClientConnection member : members) {
            out.println(
                    String.format(
                            Locale.ROOT,
                            "%04d  %-32s %-22s %-8s %s",
                            ++number,
                            member.clientId(),
                            member.clientAddr(),
                            member.language(),
                            member.releaseName()));
        }
    }
}
