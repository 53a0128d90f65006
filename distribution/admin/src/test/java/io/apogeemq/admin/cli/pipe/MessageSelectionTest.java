package io.apogeemq.admin.cli.pipe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.admin.cli.Arguments;
import java.util.List;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code consume} reads its options. */
class MessageSelectionTest {
    @ParameterizedTest
    @ValueSource(strings = {"latest", "-1"})
    void theEndOfTheQueuesDependsOnNoClock(String end) throws ParseException {
        assertEquals(selection("--last 0"), selection("--since " + end));
        assertEquals(selection("--last 3"), selection("--last 3 --until " + end));
    }

    private static MessageSelection selection(String line) throws ParseException {
        var options = new Options();
        for (String name : List.of("topic", "last", "since", "until")) {
            options.addOption(null, name, true, "");
        }
        String[] words = ("--topic orders " + line).split(" ");
        return MessageSelection.of(new Arguments(new DefaultParser().parse(options, words)));
    }
}
