package io.apogeemq.admin.cli;

import io.apogeemq.docs.ReferencePage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link ReferencePage} of mqadmin is what the commands say. */
class CommandReferenceTest {
    private static final String FULL_CONTEXT =
            """
            namesrvAddr=mq1:9876
            controllerAddr=mq1:9878
            clusterName=DefaultCluster
            """;

    @Test
    void isWhatTheCommandsSay(@TempDir Path folder) throws IOException {
        Context context =
                Context.read(Files.writeString(folder.resolve(Context.FILE_NAME), FULL_CONTEXT));
        StringBuilder expected = new StringBuilder();
        for (Subject subject : Subject.values()) {
            expected.append("\n## ").append(subject.title()).append("\n\n");
            expected.append("| command | | options |\n|---|---|---|\n");
            for (Command command : CommandTable.complete().commands()) {
                if (command.subject() == subject) {
                    expected.append(row(command, context)).append('\n');
                }
            }
        }

        new ReferencePage("mqadmin.md")
                .put("commands", expected.toString())
                .put("notOffered", notOffered())
                .check();
    }

    private static String notOffered() {
        Stream<String> commands = NotOffered.COMMANDS.stream().flatMap(it -> it.names().stream());
        Stream<String> options =
                NotOffered.OPTIONS.stream().map(it -> it.command() + " --" + it.longName());
        return Stream.concat(commands, options).collect(Collectors.joining("`, `", "`", "`"));
    }

    private static String row(Command command, Context context) {
        Set<String> options = new LinkedHashSet<>();
        for (Option option : command.options().getOptions()) {
            OptionGroup group = command.options().getOptionGroup(option);
            Collection<Option> choices = group == null ? List.of(option) : group.getOptions();
            boolean isRequired = group == null ? option.isRequired() : group.isRequired();
            String emphasis = isRequired ? emphasis(command, choices, context) : "";
            options.add(
                    choices.stream()
                            .map(
                                    one ->
                                            emphasis
                                                    + name(one)
                                                    + emphasis
                                                    + (makesDestructive(one, command) ? "†" : ""))
                            .collect(Collectors.joining(" or ")));
        }
        return "| `"
                + command.name()
                + "` | "
                + command.purpose()
                + (command.destructive().test(Set.of()) ? "†" : "")
                + " | "
                + String.join(", ", options)
                + " |";
    }

    /** Italics if a context supplies one of these required options, and otherwise bold. */
    private static String emphasis(Command command, Collection<Option> choices, Context context) {
        boolean isSupplied =
                Destination.takesDefaults(command)
                        && choices.stream()
                                .anyMatch(it -> context.defaultOf(it.getLongOpt()).isPresent());
        return isSupplied ? "*" : "**";
    }

    private static boolean makesDestructive(Option option, Command command) {
        return command.destructive().test(Set.of(option.getLongOpt()))
                && !command.destructive().test(Set.of());
    }

    private static String name(Option option) {
        String shortName = option.getOpt() == null ? "" : "-" + option.getOpt() + "/";
        return "`" + shortName + "--" + option.getLongOpt() + "`";
    }
}
