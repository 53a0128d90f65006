package io.apogeemq.admin.cli.cluster;

import io.apogeemq.admin.cli.Command;
import io.apogeemq.admin.cli.Existence;
import io.apogeemq.admin.cli.Invocation;
import io.apogeemq.admin.cli.OptionTexts;
import io.apogeemq.admin.cli.Subject;
import io.apogeemq.admin.cli.Targets;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.admin.operations.IfMissing;
import io.apogeemq.admin.output.TextTable;
import io.apogeemq.admin.output.TimeText;
import io.apogeemq.client.error.BrokerRefusedException;
import io.apogeemq.remoting.protocol.admin.ArchiveChangeHeader;
import io.apogeemq.remoting.protocol.admin.ArchiveStatus;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Shows and changes the archive of masters. Threads: confined to the main thread. */
public final class ArchiveCommands {

    private static final String BROKER = "-b 192.0.2.1:10911";
    private static final String FOLDER =
            " --folder DefaultCluster/broker-a/orders/019c0f3a5e00a41d77c2";

    private ArchiveCommands() {}

    public static Command status() {
        return Command.named("archiveStatus", Subject.CLUSTER)
                .readsOnly()
                .purpose("show what masters have archived, what waits, and what is wrong")
                .with(OptionTexts.brokerOrCluster())
                .examples("-c DefaultCluster", BROKER)
                .runs(ArchiveCommands::showStatus);
    }

    public static Command adopt() {
        return ofMaster(
                        "archiveAdopt",
                        "bring a topic's archived messages back, after a restore or the loss of a store")
                .with(
                        OptionTexts.oneOf(
                                OptionTexts.value("f", "folder", "as archiveStatus prints it"),
                                OptionTexts.flag(
                                        "a",
                                        "all",
                                        "every folder of foreign objects that leaves no choice")))
                .examples(BROKER + " --all", BROKER + FOLDER)
                .runs(ArchiveCommands::adopt);
    }

    public static Command remove() {
        return ofFolder(
                "archiveRemove",
                "delete the foreign objects in a folder of the archive",
                ArchiveChangeHeader.REMOVE);
    }

    public static Command forget() {
        return ofFolder(
                "archiveForget",
                "let a topic go on without archived objects that are lost",
                ArchiveChangeHeader.FORGET);
    }

    public static Command release() {
        return ofMaster(
                        "archiveRelease",
                        "let a restored store, or a site that was replaced, change the archive")
                .destructive()
                .examples(BROKER)
                .runs(call -> change(call, ArchiveChangeHeader.RELEASE, ""));
    }

    private static Command.Builder ofMaster(String name, String purpose) {
        return Command.named(name, Subject.CLUSTER)
                .changesWhatItNames()
                .purpose(purpose)
                .required("b", "brokerAddr", "address of the master, host:port");
    }

    private static Command ofFolder(String name, String purpose, String action) {
        return ofMaster(name, purpose)
                .destructive()
                .required("f", "folder", "as archiveStatus prints it")
                .examples(BROKER + FOLDER)
                .runs(call -> change(call, action, call.arguments().require("folder")));
    }

    private static void change(Invocation call, String action, String folder) {
        if (!action.equals(ArchiveChangeHeader.FORGET)) {
            ask(call, action, folder);
        } else if (!call.admin()
                .cluster()
                .forgetArchived(call.arguments().require("brokerAddr"), folder)) {
            Existence.ABSENT.warnIfAbsent(call, "lost object in '" + folder + "'");
        }
        call.answerMembers(
                json -> json.member("action", action).memberUnlessEmpty("folder", folder),
                out -> out.println((action + ' ' + folder).strip() + ": done"));
    }

    private static void ask(Invocation call, String action, String folder) {
        call.admin()
                .cluster()
                .changeArchive(
                        call.arguments().require("brokerAddr"),
                        new ArchiveChangeHeader(action, folder));
    }

    private static void adopt(Invocation call) {
        if (!call.arguments().has("all")) {
            change(call, ArchiveChangeHeader.ADOPT, call.arguments().require("folder"));
            return;
        }
        ArchiveStatus status =
                call.admin().cluster().archiveStatus(call.arguments().require("brokerAddr"));
        List<String> failures = new ArrayList<>(status.problems());
        List<String> adopted = new ArrayList<>();
        for (List<String> folders : foldersByTopic(status)) {
            if (folders.size() > 1) {
                failures.add("choose one of " + String.join(", ", folders) + " with --folder");
                continue;
            }
            try {
                ask(call, ArchiveChangeHeader.ADOPT, folders.get(0));
                adopted.add(folders.get(0));
            } catch (BrokerRefusedException e) {
                failures.add(e.getMessage());
            }
        }
        call.answerMembers(
                json -> json.strings("adopted", adopted),
                out -> {
                    adopted.forEach(folder -> out.println("adopt " + folder + ": done"));
                    out.println("topics adopted: " + adopted.size());
                });
        if (!failures.isEmpty()) {
            throw new CommandFailed(String.join("; ", failures));
        }
    }

    /** A topic that the broker has takes each of its folders. Any other can be made from only one. */
    private static List<List<String>> foldersByTopic(ArchiveStatus status) {
        Set<String> existing = new HashSet<>();
        Set<String> ofDeleted = new HashSet<>();
        for (ArchiveStatus.Topic topic : status.topics()) {
            if (topic.deletedMillis() == 0) {
                existing.add(topic.topic());
            } else {
                ofDeleted.add(topic.folder());
            }
        }
        Map<String, List<String>> choices = new TreeMap<>();
        for (ArchiveStatus.Foreign foreign : status.foreign()) {
            String folder = foreign.folder();
            String parent = folder.substring(0, Math.max(0, folder.lastIndexOf('/')));
            String topic = parent.substring(parent.lastIndexOf('/') + 1);
            if (!ofDeleted.contains(folder)) {
                choices.computeIfAbsent(
                                existing.contains(topic) ? folder : parent, it -> new ArrayList<>())
                        .add(folder);
            }
        }
        return List.copyOf(choices.values());
    }

    private static void showStatus(Invocation call) {
        Targets targets = Targets.of(call, IfMissing.SHOW);
        Map<String, ArchiveStatus> results = targets.ask(call.admin().cluster()::archiveStatus);
        call.answerMembers(
                json -> json.objectsByName("brokers", results),
                out -> results.forEach((address, status) -> print(out, address, status)));
        targets.requireAll();
        if (results.values().stream().anyMatch(it -> !it.problems().isEmpty())) {
            throw new CommandFailed("the archive has a problem");
        }
    }

    private static void print(PrintStream out, String address, ArchiveStatus status) {
        out.println(
                address + ": " + (status.location().isEmpty() ? "no archive" : status.location()));
        if (status.restored()) {
            out.println(
                    "restored from a backup: it only reads the archive until 'mqadmin archiveRelease'");
        }
        status.problems().forEach(problem -> out.println("PROBLEM  " + problem));
        status.removals()
                .forEach(
                        it ->
                                out.println(
                                        toDelete(
                                                it.objects(),
                                                it.folder(),
                                                it.deleteInMillis(),
                                                "archiveAdopt")));
        if (status.topics().isEmpty() && status.foreign().isEmpty()) {
            return;
        }
        var table =
                new TextTable()
                        .column("#Topic", 20)
                        .column("#Objects", 9)
                        .column("#Bytes", 14)
                        .column("#Archived Until", 20)
                        .column("#Waiting", 9)
                        .column("#Folder", 0);
        for (ArchiveStatus.Topic topic : status.topics()) {
            table.row(
                    topic.topic() + (topic.deletedMillis() == 0 ? "" : " (deleted)"),
                    topic.objects(),
                    topic.bytes(),
                    topic.lastStoreTimestamp() == 0
                            ? "-"
                            : TimeText.seconds(topic.lastStoreTimestamp()),
                    topic.waitingMessages(),
                    topic.folder());
        }
        status.foreign()
                .forEach(
                        it ->
                                table.row(
                                        "(foreign)",
                                        it.objects(),
                                        it.bytes(),
                                        "-",
                                        "-",
                                        it.folder()));
        table.print(out);
        for (ArchiveStatus.Topic topic : status.topics()) {
            if (topic.objectsToDelete() > 0) {
                out.println(
                        toDelete(
                                topic.objectsToDelete(),
                                topic.folder(),
                                topic.deleteInMillis(),
                                topic.deletedMillis() == 0
                                        ? "a longer retention"
                                        : "archiveAdopt"));
            }
        }
    }

    private static String toDelete(long objects, String folder, long inMillis, String remedy) {
        return "TO DELETE  %d objects in %s, beginning in about %d minutes; %s brings them back"
                .formatted(objects, folder, Duration.ofMillis(inMillis).toMinutes(), remedy);
    }
}
