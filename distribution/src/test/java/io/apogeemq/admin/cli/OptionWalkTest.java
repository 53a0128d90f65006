package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.admin.operations.UsageProblem;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.cli.Option;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** All commands read groups, topics and times alike. */
class OptionWalkTest {
    /** These name another group or topic than the one that the command is about. */
    private static final Set<String> SECONDARY =
            Set.of(
                    "srcGroup",
                    "toGroup",
                    "ignoreGroup",
                    "messageGroup",
                    "toTopic",
                    "originTopic",
                    "ignoreTopic",
                    "liteTopic",
                    "traceTopic");

    static List<Command> commands() {
        return CommandTable.complete().commands();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void takesGroupAndTopicBesideItsOwnSpelling(Command command) {
        for (Option option : command.options().getOptions()) {
            String name = option.getLongOpt();
            if (!option.hasArg() || SECONDARY.contains(name)) {
                continue;
            }
            if ("g".equals(option.getOpt()) || name.matches("(?i).*group(name)?")) {
                assertSpelled(command, name, "--group");
            } else if (name.matches("(?i).*topic(name)?")) {
                assertSpelled(
                        command,
                        command.options().hasLongOption("topic") ? "topic" : name,
                        "--topic");
            }
        }
    }

    @Test
    void topicNeverSelectsDeadLettersBecauseARedriveSendsThere() {
        for (String name : List.of("dlqList", "dlqDismiss")) {
            Command command = CommandTable.complete().find(name).orElseThrow();
            assertThrows(UsageProblem.class, () -> read(command, "--topic", "orders"));
        }
    }

    @Test
    void refusesTwoGroupsInTwoSpellings() {
        Command command = CommandTable.complete().find("deleteSubGroup").orElseThrow();

        assertThrows(UsageProblem.class, () -> read(command, "-g", "a", "--group", "b"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void showsEachTimeAndRefusesSeconds(Command command) {
        for (Option option : command.options().getOptions()) {
            String name = option.getLongOpt();
            if (name.matches("(?i).*(time|timestamp|since|until)")) {
                Arguments relative = read(command, "--" + name, "-1h");
                Arguments seconds = read(command, "--" + name, "1798736400");

                assertEquals(relative.nowMillis() - 3_600_000, relative.time(name).orElseThrow());
                assertEquals(1, relative.understoodTimes().size(), name);
                assertThrows(UsageProblem.class, seconds::understoodTimes);
            }
        }
    }

    private static void assertSpelled(Command command, String name, String alias) {
        assertEquals("x", read(command, "--" + name, "x").require(name));
        assertEquals("x", read(command, alias, "x").require(name));
        assertEquals("x=y", read(command, alias + "=x=y").require(name));
    }

    private static Arguments read(Command command, String... words) {
        return CommandLines.readPartly(
                MqAdmin.withCommonOptions(command.options()),
                List.of(words),
                it -> Optional.empty());
    }
}
