package io.apogeemq.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.commons.cli.Option;
import org.apache.commons.cli.OptionGroup;
import org.junit.jupiter.api.Test;

/**
 * Checks the reference of mqadmin against the commands. After a change write it again: {@code
 * mvn -pl distribution -am test -Dtest=CommandReferenceTest -Ddocs.write=true
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
class CommandReferenceTest {
    private static final Path REFERENCE = Path.of("..", "docs", "reference", "mqadmin.md");

    @Test
    void isWhatTheCommandsSay() throws IOException {
        StringBuilder expected =
                new StringBuilder(
                        """
                        # mqadmin

                        Generated from the commands; a test checks it. Names, options and columns are those of
                        RocketMQ's tool. Options in **bold** are required; `mqadmin help COMMAND` explains all of them.

                        Every command takes `-n/--namesrvAddr` (or the environment variable `NAMESRV_ADDR`),
                        [`--context`](../operating/mqadmin.md#contexts), [`--credentials`](../operating/mqadmin.md#credentials) and `--output json`,
                        which prints one JSON object in one line. The exit code is 0 when everything was done, 1 when not, 2
                        when the command line is wrong; the reason is on standard error. `doctor` and `explainConsumer` exit with 3, 4
                        or 5 by what they find.
                        """);
        for (Subject subject : Subject.values()) {
            expected.append("\n## ").append(subject.title()).append("\n\n");
            expected.append("| command | | options |\n|---|---|---|\n");
            for (Command command : CommandTable.complete().commands()) {
                if (command.subject() == subject) {
                    expected.append(row(command)).append('\n');
                }
            }
        }

        expected.append(
                "\n## Not offered\n\n| RocketMQ's command or option | why, and what to use |\n|---|---|\n");
        for (NotOffered.Reason reason : NotOffered.COMMANDS) {
            expected.append(missing(String.join("`, `", reason.names()), reason.text()));
        }
        for (NotOffered.MissingOption option : NotOffered.OPTIONS) {
            expected.append(missing(option.command() + " --" + option.longName(), option.reason()));
        }

        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(REFERENCE, expected);
        }

        assertEquals(expected.toString(), Files.readString(REFERENCE));
    }

    private static String missing(String names, String reason) {
        return "| `" + names + "` | " + reason.replaceAll("'(mq[^']+)'", "`$1`") + " |\n";
    }

    private static String row(Command command) {
        Set<String> options = new LinkedHashSet<>();
        for (Option option : command.options().getOptions()) {
            OptionGroup group = command.options().getOptionGroup(option);
            options.add(
                    group == null
                            ? name(option, option.isRequired())
                            : group.getOptions().stream()
                                    .map(one -> name(one, group.isRequired()))
                                    .collect(Collectors.joining(" or ")));
        }
        return "| `"
                + command.name()
                + "` | "
                + command.purpose()
                + " | "
                + String.join(", ", options)
                + " |";
    }

    private static String name(Option option, boolean isRequired) {
        String shortName = option.getOpt() == null ? "" : "-" + option.getOpt() + "/";
        String name = "`" + shortName + "--" + option.getLongOpt() + "`";
        return isRequired ? "**" + name + "**" : name;
    }
}
