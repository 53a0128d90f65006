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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Chinese texts have the commands and code of the English ones, and one word for each term. */
class ChinesePagesTest {
    private static final Pattern ORIGINAL = Pattern.compile("\\[English]\\(([^)]+)\\)");

    /** A block, or a command within a sentence. */
    private static final Pattern CODE =
            Pattern.compile("```.*?```|`(bin/|mqadmin )[^`]+`", Pattern.DOTALL);

    /** We write 消费者组, 副本集, Controller, 主题, 主节点 and 从节点. A resource, as in Topic:orders, is no term. */
    private static final Pattern SYNONYM =
            Pattern.compile("消费组|副本组|控制器|\\p{IsHan} (Topic|Master|Slave)(?![A-Za-z:])");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "../docs/zh",
                "admin/src/main/resources/io/apogeemq/admin/diagnosis/finding",
                "console/src/main/resources/io/apogeemq/console/texts"
            })
    void useOneWordForEachTerm(String folder) throws IOException {
        for (Path file : filesIn(folder)) {
            List<String> lines = Files.readAllLines(file);
            assertEquals(
                    List.of(),
                    lines.stream().filter(SYNONYM.asPredicate()).toList(),
                    file.toString());
        }
    }

    @Test
    void haveTheCommandsAndCodeOfTheEnglishOnes() throws IOException {
        for (Path page : filesIn("../docs/zh")) {
            Matcher link = ORIGINAL.matcher(Files.readString(page));
            Path english = page.resolveSibling(link.results().findFirst().orElseThrow().group(1));
            assertEquals(code(english), code(page), page.toString());
        }
    }

    private static List<Path> filesIn(String folder) throws IOException {
        try (Stream<Path> listed = Files.list(Path.of(folder))) {
            List<Path> files = listed.toList();
            assertFalse(files.isEmpty(), folder);
            return files;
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
