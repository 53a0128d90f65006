package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.ApacheTools;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.JsonValue;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.topic.TopicConfigJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.Option;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares our mqadmin with Apache's, and lets Apache's ask our brokers. */
@GateOnly
class ApacheCommandsIT {
    private static final Path FOLDER = Install.folderFor(ApacheCommandsIT.class);
    private static TwoBrokers cluster;
    private static ApacheTools apache;
    private static List<List<String>> apacheSyntax;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(FOLDER);
        apache = new ApacheTools(FOLDER.resolve("apache"));
        apacheSyntax = apache.run("@options").lines().map(it -> List.of(it.split("\t"))).toList();
        cluster.done("updateTopic -c DefaultCluster -t orders -r 1 -w 1 -a +message.type=NORMAL");
        cluster.done("updateSubGroup -c DefaultCluster -g billing -r 5");
        cluster.done("sendMessage -t orders -b broker-a -c A -p first");
        cluster.done("sendMessage -t orders -b broker-a -c B -p second");
        Deadline.await(
                () -> cluster.done("printMsg -t orders").contains("second"),
                () -> "the messages are not readable");
    }

    @AfterAll
    static void stop() {
        apache.close();
        cluster.close();
    }

    @Test
    void everyCommandIsOfferedOrSaysWhyNot() {
        List<String> names =
                apacheSyntax.stream()
                        .filter(it -> it.get(0).equals("@command"))
                        .map(it -> it.get(1))
                        .toList();

        assertEquals(96, names.size());
        for (String name : names) {
            CommandLineRun help = CommandLineRun.of(name, "-h");
            assertTrue(
                    help.exitCode() == 0 || help.err().contains("is not offered: "),
                    help.toString());
        }
    }

    @Test
    void everyOptionIsOfferedAlikeOrSaysWhyNot() {
        List<String> differences = new ArrayList<>();
        for (List<String> row : apacheSyntax) {
            if (row.get(0).equals("@option")
                    && !row.get(2).equals("n")) { // all our commands have -n
                CommandTable.complete()
                        .find(row.get(1))
                        .flatMap(ours -> difference(ours, row))
                        .ifPresent(it -> differences.add(row + ": " + it));
            }
        }

        assertEquals(List.of(), differences);
    }

    /** Apache's parser takes the beginning of a long name, so users type one with a blank up to there. */
    private static Optional<String> difference(Command ours, List<String> row) {
        String shortName = row.get(2);
        String longName = row.get(3).split(" ", -1)[0];
        if (NotOffered.option(ours.name(), "--" + longName).isPresent()) {
            return NotOffered.option(ours.name(), "-" + shortName).isPresent()
                    ? Optional.empty()
                    : Optional.of("no reason for the short name");
        }
        for (String name : shortName.isEmpty() ? List.of(longName) : List.of(shortName, longName)) {
            Option option = ours.options().getOption(name);
            if (option == null) {
                return Optional.of("we lack " + name);
            }
            if (option.hasArg() != Boolean.parseBoolean(row.get(4))) {
                return Optional.of("only one of the two takes a value");
            }
            if (option.isRequired() && !Boolean.parseBoolean(row.get(5))) {
                return Optional.of("we require it");
            }
        }
        boolean isOneOption =
                shortName.isEmpty()
                        || ours.options()
                                .getOption(shortName)
                                .equals(ours.options().getOption(longName));
        boolean isAlias = shortName.equals("c") && longName.equals("cluster");
        return isOneOption || isAlias
                ? Optional.empty()
                : Optional.of("the two names are two options");
    }

    @Test
    void bothToolsPrintTheSameEntriesOfAQueue() {
        String command = "queryCq -t orders -q 0 -i 0 -g nobody -b " + cluster.address("broker-a");
        List<String> ours = cluster.done(command).lines().toList();

        Deadline.await(
                () -> lines(apache.run(at(command))).equals(ours),
                () -> ours + " differs from " + lines(apache.run(at(command))));
    }

    @Test
    void apachesToolCleansUnusedTopics() {
        apache.awaitPrinted("success", at("cleanUnusedTopic -c DefaultCluster"));
    }

    @Test
    void bothToolsExportTheSameAndOursImportsApaches(@TempDir Path exports) throws IOException {
        Path ours = exports.resolve("ours");
        Path theirs = exports.resolve("theirs");
        cluster.done("exportMetadata -c DefaultCluster -f " + ours);
        apache.awaitPrinted("success", at("exportMetadata -c DefaultCluster -f " + theirs));

        assertEquals(contents(theirs), contents(ours));
        assertEquals(
                "nothing to change\n",
                cluster.done(
                        "importMetadata -c DefaultCluster -f " + theirs.resolve("metadata.json")));
    }

    @Test
    void apachesLibraryGetsTimeSpansAndTheOffsetsOfMembers() {
        List<Long> stored =
                cluster.json("printMsg -t orders")
                        .arrayOrEmpty("messages")
                        .toObjects(it -> it.requireLong("storeTimestamp"));
        String span = "span broker-a 0 min=" + stored.get(0) + " max=" + stored.get(1);
        awaitInspected(
                span + " consumed=" + stored.get(0) + " waiting=true", "No Any Consumer online");

        apache.run("@consume " + cluster.nameServer() + " orders billing");

        awaitInspected(
                span + " consumed=" + stored.get(1) + " waiting=false", "offset broker-a 0 2");
        JsonObject member =
                cluster.json("consumerStatus -g billing")
                        .arrayOrEmpty("members")
                        .toObjects(it -> it)
                        .get(0);
        assertEquals("*", member.requireObject("subscriptions").requireString("orders"));
    }

    private static void awaitInspected(String span, String members) {
        String command = "@inspect " + cluster.nameServer() + " orders billing";
        Deadline.await(
                () -> {
                    String printed = apache.run(command);
                    return printed.contains(span) && printed.contains(members);
                },
                () -> "no '" + span + "' and '" + members + "' in " + apache.run(command));
    }

    private static String at(String command) {
        return command + " -n " + cluster.nameServer();
    }

    private static List<String> lines(String text) {
        return text.lines().map(String::strip).filter(it -> !it.isEmpty()).toList();
    }

    private static List<Object> contents(Path folder) throws IOException {
        JsonObject file = WireJson.object(Files.readAllBytes(folder.resolve("metadata.json")));
        return List.of(
                file.requireObject("topicConfigTable")
                        .toMap(JsonValue::asString, it -> TopicConfigJson.read(it.asObject())),
                file.requireObject("subscriptionGroupTable")
                        .toMap(
                                JsonValue::asString,
                                it -> SubscriptionGroupConfigJson.read(it.asObject())));
    }
}
