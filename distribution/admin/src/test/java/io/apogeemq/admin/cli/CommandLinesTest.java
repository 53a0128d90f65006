package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.admin.operations.UsageProblem;
import java.util.List;
import java.util.Optional;
import org.apache.commons.cli.Options;
import org.junit.jupiter.api.Test;

class CommandLinesTest {
    @Test
    void anAttributeToRemoveMayBeginLikeAnOption() {
        assertEquals("-retention", read("-a -retention").require("attributes"));
        Arguments both = read("--attributes -retention,+order=key -r 4");
        assertEquals("-retention,+order=key", both.require("attributes"));
        assertEquals("4", both.require("readQueueNums"));
    }

    @Test
    void anOptionIsNoAttribute() {
        assertThrows(UsageProblem.class, () -> read("-a -r"));
        assertThrows(UsageProblem.class, () -> read("-a --readQueueNums=4"));
    }

    @Test
    void aSecondValueIsRefused() {
        var refusal = assertThrows(UsageProblem.class, () -> read("-r 4 --readQueueNums=8"));

        assertEquals("-r/--readQueueNums can be given only once", refusal.getMessage());
        assertEquals("4", read("-r 4 -r 4").require("readQueueNums"));
    }

    @Test
    void aRepeatableOptionKeepsAllValues() {
        Arguments given = read("-f a b -r 4 --file c -f a");

        assertEquals(List.of("a", "b", "c", "a"), given.all("file"));
        assertEquals(List.of(), read("-r 4").all("file"));
    }

    private static Arguments read(String line) {
        Options options =
                new Options()
                        .addOption("a", "attributes", true, "")
                        .addOption("r", "readQueueNums", true, "")
                        .addOption(OptionTexts.repeatable(OptionTexts.value("f", "file", "")));
        return CommandLines.read(options, List.of(line.split(" ")), word -> Optional.empty());
    }
}
