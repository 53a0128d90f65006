package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.operations.UsageProblem;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.apache.commons.cli.Options;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every mqadmin command that a finding, an error text or the manual names exists, with its options. */
class NamedCommandsTest {
    private static final Path ROOT = Path.of("..");
    private static final Set<String> SKIPPED = Set.of("target", "test", ".git", "node_modules");
    private static final CommandTable TABLE = CommandTable.complete();

    /** Prose that follows the program's name has no capital inside its first word, and no option. */
    private static final Pattern IN_TEXT =
            Pattern.compile("mqadmin ([a-z]+[A-Z]\\w*|[a-z]+(?= --?[a-z]))([^`'\"|#\\n]*)");

    private static final Pattern QUOTED =
            Pattern.compile("[`']([a-z]+[A-Z]\\w*)( --?[a-z][^`'\"|\\n]*)");
    private static final Pattern WHOLE_LINE =
            Pattern.compile("(?m)^(?:\\$ )?(?:[\\w/.]*bin/)?mqadmin (\\w+)((?:\\\\\\n|.)*)");
    private static final Pattern WORD = Pattern.compile("'[^']*'|\"[^\"]*\"|\\S+");
    private static final Pattern OF_FINDING =
            Pattern.compile("\\.command\\(\\s*\"(\\w+)\"([^;]*);");
    private static final Pattern OPTION = Pattern.compile("(?<=[\\s\"])--?[a-zA-Z]\\w*");
    private static final Pattern CAMEL_CASE = Pattern.compile("(?<![\\w{.])[a-z]+[A-Z]\\w*");

    private static final Map<String, String> TEXTS = new TreeMap<>(); // by path

    private final List<String> problems = new ArrayList<>();

    @BeforeAll
    static void read() throws IOException {
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes any) {
                        return SKIPPED.contains(folder.getFileName().toString())
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes any)
                            throws IOException {
                        if (file.toString().matches(".*\\.(java|md|properties|jte|yml)")) {
                            TEXTS.put(ROOT.relativize(file).toString(), Files.readString(file));
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    @Test
    void commandsInTextsExistWithTheirOptions() {
        each(".*", IN_TEXT, 100, this::checkNames);
        each(".*\\.(md|properties)", QUOTED, 10, this::checkNames);
        each(".*/admin/diagnosis/.*", OF_FINDING, 10, this::checkNames);

        assertEquals("", String.join("\n", problems));
    }

    /** The manual assumes a context, which supplies the cluster and the controllers. */
    @Test
    void commandLinesOfTheManualParse(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve(Context.FILE_NAME),
                "namesrvAddr=mq1:9876\ncontrollerAddr=mq1:9878\nclusterName=DefaultCluster\n");
        Context context = Context.read(folder);

        each(".*\\.md", WHOLE_LINE, 50, line -> parse(line, context));

        assertEquals("", String.join("\n", problems));
    }

    /** Their sentences name commands without the program, so every such word has to be known. */
    @Test
    void findingsNameOnlyCommandsAndSettings() {
        String settings = TEXTS.get("docs/reference/configuration.md");
        Set<String> otherNames =
                Set.of(
                        "consumeEnable",
                        "consumeBroadcastEnable",
                        "readQueueNums",
                        "writeQueueNums",
                        "retryMaxTimes",
                        "maxRetries", // of our client
                        "maxReconsumeTimes", // of Apache's
                        "setCreateTopicKey",
                        "instanceName",
                        "gRPC",
                        "subjectAltName", // of a certificate
                        "toOrigin", // an option of dlqRedrive
                        // of migrateCheck: an option, and the files and settings of Apache's broker
                        "forStore",
                        "switchFrom",
                        "brokerIdentity",
                        "epochFileCheckpoint",
                        "storePathBrokerIdentity",
                        "storePathEpochFile",
                        "allAckInSyncStateSet");
        each(
                ".*/findings(_zh)?\\.properties",
                CAMEL_CASE,
                50,
                word ->
                        Optional.of("is no command and no setting")
                                .filter(
                                        it ->
                                                TABLE.find(word.group()).isEmpty()
                                                        && !settings.contains(
                                                                "`" + word.group() + "`")
                                                        && !otherNames.contains(word.group())));

        assertEquals("", String.join("\n", problems));
    }

    private void each(
            String paths,
            Pattern pattern,
            int atLeast,
            Function<MatchResult, Optional<String>> check) {
        int count = 0;
        for (String path :
                TEXTS.keySet().stream()
                        .filter(Pattern.compile(paths).asMatchPredicate())
                        .toList()) {
            for (MatchResult found : pattern.matcher(TEXTS.get(path)).results().toList()) {
                count++;
                check.apply(found)
                        .ifPresent(it -> problems.add(path + ": " + found.group() + ": " + it));
            }
        }
        assertTrue(count >= atLeast, pattern + " finds only " + count);
    }

    /** A sentence may leave out required options, and may speak of what only RocketMQ's tool has. */
    private Optional<String> checkNames(MatchResult found) {
        String name = found.group(1);
        Optional<Command> command = TABLE.find(name);
        if (command.isEmpty()) {
            return Optional.of("no such command").filter(it -> NotOffered.command(name).isEmpty());
        }
        Options options = MqAdmin.withCommonOptions(command.get().options());
        String line = found.group(2).replaceAll(" (-a|--attributes) -\\w{3,}", " $1"); // a removal
        return OPTION.matcher(line)
                .results()
                .map(MatchResult::group)
                .filter(it -> !options.hasOption(it) && NotOffered.option(name, it).isEmpty())
                .findFirst()
                .map(it -> "no option " + it);
    }

    private Optional<String> parse(MatchResult found, Context context) {
        Optional<Command> command = TABLE.find(found.group(1));
        if (command.isEmpty()) {
            return Optional.of("no such command")
                    .filter(it -> !Set.of("help", "completion").contains(found.group(1)));
        }
        List<String> words =
                WORD.matcher(found.group(2).replace("\\\n", " "))
                        .results()
                        .map(MatchResult::group)
                        .takeWhile(it -> !it.matches("[#|>&<].*"))
                        .toList();
        try {
            Options options = MqAdmin.withCommonOptions(command.get().options());
            Arguments given = CommandLines.readPartly(options, words, it -> Optional.empty());
            String nameServers = given.text("namesrvAddr").orElse(context.nameServers());
            var destination = new Destination(given, Optional.of(context), nameServers, Map.of());
            List<String> completed =
                    new ArrayList<>(
                            CommandLines.defaults(
                                    options,
                                    given,
                                    name -> destination.defaultOf(command.get(), name)));
            completed.addAll(words);
            CommandLines.read(options, completed, it -> Optional.empty());
            return Optional.empty();
        } catch (UsageProblem e) {
            return Optional.of(e.getMessage());
        }
    }
}
