package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every link from one document to another leads to something. */
class DocumentLinksTest {
    @Test
    void leadToFilesAndHeadingsThatExist() throws IOException {
        assertEquals(List.of(), DocumentLinks.deadIn(Path.of("..").toAbsolutePath().normalize()));
    }

    @Test
    void aMissingFileOrHeadingIsNoticed(@TempDir Path root) throws IOException {
        Files.writeString(
                Files.createDirectory(root.resolve("docs")).resolve("a.md"),
                "# It's `-x`\n[1](#its--x) [2](a.md#gone) [3](b.md)");

        assertEquals(
                List.of("docs/a.md -> a.md#gone", "docs/a.md -> b.md"), DocumentLinks.deadIn(root));
    }
}
