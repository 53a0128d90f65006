package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every promise of {@code docs/guarantees.md} names tests, and every test it names exists. */
class GuaranteesTest {
    private static final Path GUARANTEES =
            Path.of("..", "docs", "guarantees.md").toAbsolutePath().normalize();
    // Names, not links: the page is also in the archive, which has no sources.
    private static final Pattern TEST_NAME = Pattern.compile("`(\\w+)#(\\w+)`");
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    @Test
    void nameATestForEveryPromise() throws IOException {
        List<String> promises = promises();

        assertFalse(promises.isEmpty());
        assertEquals(
                List.of(), promises.stream().filter(p -> !TEST_NAME.matcher(p).find()).toList());
    }

    @Test
    void nameTestsThatExist() throws IOException {
        List<String> missing = new ArrayList<>();
        List<Path> sources = testSources();
        Matcher names = TEST_NAME.matcher(Files.readString(GUARANTEES));
        while (names.find()) {
            boolean exists = false;
            for (Path source : sources) {
                exists |=
                        source.endsWith(names.group(1) + ".java") && isTest(source, names.group(2));
            }
            if (!exists) {
                missing.add(names.group());
            }
        }

        assertEquals(List.of(), missing);
    }

    /** Items of lists, each with the lines it goes on over. */
    private static List<String> promises() throws IOException {
        List<String> promises = new ArrayList<>();
        StringBuilder promise = new StringBuilder();
        for (String line : Files.readAllLines(GUARANTEES)) {
            if (!line.startsWith("  ") && !promise.isEmpty()) {
                promises.add(promise.toString());
                promise.setLength(0);
            }
            if (line.startsWith("- ") || !promise.isEmpty()) {
                promise.append(line).append('\n');
            }
        }
        if (!promise.isEmpty()) {
            promises.add(promise.toString());
        }
        return promises;
    }

    private static List<Path> testSources() throws IOException {
        Path root = Path.of("..");
        List<Path> sources = new ArrayList<>();
        for (MatchResult module :
                MODULE.matcher(Files.readString(root.resolve("pom.xml"))).results().toList()) {
            Path tests = root.resolve(module.group(1)).resolve("src/test/java");
            if (Files.isDirectory(tests)) {
                try (Stream<Path> files = Files.walk(tests)) {
                    files.forEach(sources::add);
                }
            }
        }
        return sources;
    }

    private static boolean isTest(Path file, String method) throws IOException {
        Pattern declared =
                Pattern.compile(
                        "@(Test|Property|ParameterizedTest|RepeatedTest)\\b(?:(?!void ).)*void "
                                + method
                                + "\\(",
                        Pattern.DOTALL);
        return declared.matcher(Files.readString(file)).find();
    }
}
