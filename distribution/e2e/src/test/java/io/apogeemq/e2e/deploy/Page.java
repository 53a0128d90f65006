package io.apogeemq.e2e.deploy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A page of the operating manual, whose commands and addresses a test uses as they stand. */
record Page(String name) {
    /** The first block of code that has this text. */
    String blockWith(String text) {
        return find("```\\w+\n([^`]*" + Pattern.quote(text) + "[^`]*)```");
    }

    /** The first group of the first match. */
    String find(String pattern) {
        try {
            return Pattern.compile(pattern)
                    .matcher(Files.readString(Path.of("../../docs/operating", name + ".md")))
                    .results()
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(name + ".md lacks " + pattern))
                    .group(1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
