package io.apogeemq.admin.cli.group;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.MissingSets;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.output.EscapingOutput;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.common.io.DurableFiles;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.protocol.admin.ConsumerRunningInfo;
import io.apogeemq.remoting.protocol.group.ClientConnection;
import io.apogeemq.remoting.protocol.group.ConsumerConnection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Asks the members of a group for their state, and checks that they subscribe alike and that no two
 * hold the same queue. As in RocketMQ's tool, the state of one member is printed and those of all go
 * into files.
 *
 * <p>Threads: confined to the main thread.
 */
public final class ConsumerStates {
    private static final int MAX_FILE_NAME = 200;

    private ConsumerStates() {}

    public static Command command() {
        return Command.named("consumerStatus", Subject.GROUPS)
                .readsOnly()
                .purpose("ask the members of a group for their queues, rates and threads")
                .required("g", "consumerGroup", "name of the group")
                .value("i", "clientId", "print the state of this member; no files")
                .value("b", "brokerAddr", "ask through this broker, host:port")
                .flag("s", "jstack", "include the stacks of their threads")
                .value(
                        "f",
                        "filePath",
                        "folder for a file per member (default: named by the time, in the working directory)")
                .examples("-g billing", "-g billing -i 192.0.2.7@4711#1 -s")
                .runs(MissingSets.warning(ConsumerStates::run));
    }

    private static void run(Invocation call) {
        String group = call.arguments().require("consumerGroup");
        List<String> brokers =
                call.arguments()
                        .text("brokerAddr")
                        .map(List::of)
                        .orElseGet(() -> call.admin().groups().brokerAddresses(group));
        Optional<String> wanted = call.arguments().text("clientId");
        SortedMap<String, MemberState> states = new TreeMap<>();
        Map<String, String> failures = new TreeMap<>(); // reason by client id or broker
        boolean isBroadcasting = false;
        for (String broker : brokers) {
            try {
                Optional<ConsumerConnection> members = call.admin().groups().members(broker, group);
                isBroadcasting |=
                        members.filter(it -> it.messageModel() == MessageModel.BROADCASTING)
                                .isPresent();
                for (ClientConnection client :
                        members.map(ConsumerConnection::connectionSet).orElse(List.of())) {
                    String id = client.clientId();
                    if (wanted.orElse(id).equals(id)
                            && !states.containsKey(id)
                            && !failures.containsKey(id)) {
                        ask(call, broker, client, states, failures);
                    }
                }
            } catch (MqException e) {
                failures.put(broker, e.getMessage());
            }
        }
        if (!states.isEmpty()) {
            report(call, List.copyOf(states.values()), isBroadcasting, failures);
        }
        if (!failures.isEmpty()) {
            throw new CommandFailed(String.join("; ", failures.values()));
        }
        if (states.isEmpty()) {
            throw new CommandFailed(
                    wanted.map(id -> "client '" + id + "'").orElse("no member")
                            + " of group '"
                            + group
                            + "' is "
                            + (wanted.isPresent() ? "not " : "")
                            + "online; see 'mqadmin consumerConnection'");
        }
    }

    private static void ask(
            Invocation call,
            String broker,
            ClientConnection client,
            Map<String, MemberState> states,
            Map<String, String> failures) {
        String group = call.arguments().require("consumerGroup");
        try {
            ConsumerRunningInfo info =
                    call.admin()
                            .cluster()
                            .consumerState(
                                    broker,
                                    group,
                                    client.clientId(),
                                    call.arguments().has("jstack"));
            states.put(client.clientId(), new MemberState(client, info));
        } catch (MqException e) {
            failures.put(client.clientId(), e.getMessage());
        }
    }

    private static void report(
            Invocation call,
            List<MemberState> members,
            boolean isBroadcasting,
            Map<String, String> failures) {
        boolean isAlike = members.stream().map(MemberState::subscriptions).distinct().count() == 1;
        List<MessageQueue> held =
                members.stream().flatMap(it -> it.info().heldQueues().stream()).toList();
        boolean isShared = !isBroadcasting && Set.copyOf(held).size() < held.size();
        call.answerMembers(
                json ->
                        json.texts("failed", failures)
                                .objects("members", members)
                                .member("queuesHeldTwice", isShared)
                                .member("sameSubscription", isAlike),
                out -> {
                    if (call.arguments().has("clientId")) {
                        members.get(0).print(out);
                        return;
                    }
                    writeFiles(call, members).print(out);
                    out.println();
                    out.println(
                            isAlike
                                    ? "Same subscription in the same group of consumer"
                                    : "WARN: Different subscription in the same group of consumer");
                    out.println(isShared ? "Rebalance Failed" : "Rebalance OK");
                });
    }

    private static TextTable writeFiles(Invocation call, List<MemberState> members) {
        Path folder =
                Path.of(
                        call.arguments()
                                .text("filePath")
                                .orElse(Long.toString(System.currentTimeMillis())));
        TextTable table =
                new TextTable()
                        .column("#Index", 10)
                        .column("#ClientId", 40)
                        .column("#Version", 20)
                        .column("#ConsumerRunningInfoFile", 20);
        for (int i = 0; i < members.size(); i++) {
            ClientConnection client = members.get(i).client();
            Path file = folder.resolve(fileName(i + 1, client.clientId()));
            try {
                DurableFiles.onDisk().createPrivateDirectory(folder);
                var text = new ByteArrayOutputStream();
                members.get(i)
                        .print(
                                new EscapingOutput(
                                        new PrintStream(text, true, StandardCharsets.UTF_8)));
                Files.write(file, text.toByteArray());
            } catch (IOException e) {
                throw new CommandFailed(
                        "can't write '"
                                + file
                                + "': "
                                + e
                                + "; choose a folder with -f, or use --output json");
            }
            table.row(i + 1, client.clientId(), client.releaseName(), file);
        }
        return table;
    }

    /** Clients choose their ids, so an id is a file name only if it is harmless. */
    private static String fileName(int index, String clientId) {
        return clientId.length() <= MAX_FILE_NAME && clientId.matches("\\w[\\w.#-]*@[\\w.@#-]+")
                ? clientId
                : "member-" + index;
    }
}
