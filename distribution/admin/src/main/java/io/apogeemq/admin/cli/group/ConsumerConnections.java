package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.client.admin.Groups;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.io.PrintStream;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Shows the members of a consumer group and their subscriptions. Threads: confined to the main
 * thread.
 */
public final class ConsumerConnections {
    private ConsumerConnections() {}

    public static Command command() {
        return Command.named("consumerConnection", Subject.GROUPS)
                .readsOnly()
                .purpose("show the connected members of a consumer group and their subscriptions")
                .required("g", "consumerGroup", "name of the group")
                .value("b", "brokerAddr", "only members connected to this broker")
                .examples("-g billing")
                .runs(MissingSets.warning(ConsumerConnections::run));
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("consumerGroup");
        Groups groups = call.admin().groups();
        Optional<ConsumerConnection> members =
                call.arguments()
                        .text("brokerAddr")
                        .map(address -> groups.members(address, group))
                        .orElseGet(() -> groups.members(group));
        if (members.isEmpty()) {
            throw new CommandFailed(
                    "no consumer of group '"
                            + group
                            + "' is connected; check the name and whether the application runs");
        }
        call.answer(members.get(), out -> print(out, members.get()));
    }

    private static void print(PrintStream out, ConsumerConnection members) {
        TextTable.of(members.connectionSet())
                .column("#ClientId", 36, ClientConnection::clientId)
                .column("#ClientAddr", 22, ClientConnection::clientAddr)
                .column("#Language", 10, ClientConnection::language)
                .column("#Version", 8, ClientConnection::releaseName)
                .print(out);
        out.println();
        out.println("Below is subscription:");
        TextTable.of(new TreeMap<>(members.subscriptionTable()).values())
                .column("#Topic", 20, SubscriptionData::topic)
                .column("#SubExpression", 20, SubscriptionData::subString)
                .print(out);
        out.println();
        out.println("ConsumeType: " + members.consumeType());
        out.println("MessageModel: " + members.messageModel());
        out.println("ConsumeFromWhere: " + members.consumeFromWhere());
    }
}
