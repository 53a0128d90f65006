package io.apogeemq.admin.group;

import io.apogeemq.admin.Command;
import io.apogeemq.admin.CommandFailed;
import io.apogeemq.admin.Invocation;
import io.apogeemq.admin.OptionTexts;
import io.apogeemq.admin.Subject;
import io.apogeemq.admin.output.VersionText;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ProducerConnection;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import org.apache.commons.cli.Options;

/** Shows the connected members of a producer group. Threads: confined to the main thread. */
public final class ProducerConnections {
    private ProducerConnections() {}

    public static Command command() {
        return new Command(
                Subject.GROUPS,
                "producerConnection",
                "show the connected members of a producer group",
                new Options()
                        .addOption(OptionTexts.required("g", "producerGroup", "name of the group"))
                        .addOption(OptionTexts.required("t", "topic", "a topic it sends to")),
                List.of("-g shop -t orders"),
                ProducerConnections::run);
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
                            VersionText.of(member.version())));
        }
    }
}
