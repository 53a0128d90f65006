package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each Chinese page has the commands and code of the English page to which it links. */
class ChinesePagesTest {
    private static final Pattern ORIGINAL = Pattern.compile("\\[English]\\(([^)]+)\\)");

    /** A block, or a command within a sentence. */
    private static final Pattern CODE =
            Pattern.compile("```.*?```|`(bin/|mqadmin )[^`]+`", Pattern.DOTALL);

    @Test
    void haveTheCommandsAndCodeOfTheEnglishOnes() throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.list(Path.of("../docs/zh"))) {
            pages = files.toList();
        }

        assertFalse(pages.isEmpty());
        for (Path page : pages) {
            Matcher link = ORIGINAL.matcher(Files.readString(page));
            Path english = page.resolveSibling(link.results().findFirst().orElseThrow().group(1));
            assertEquals(code(english), code(page), page.toString());
        }
    }

    /** The labels of diagrams are translated, so only their places count. */
    private static List<String> code(Path page) throws IOException {
        return CODE.matcher(Files.readString(page))
                .results()
                .map(MatchResult::group)
                .map(code -> code.startsWith("```mermaid") ? "diagram" : code)
                .toList();
    }
}
