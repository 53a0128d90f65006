package io.apogeemq.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the rights in the manual's recipes, so that tests grant exactly what a reader would. */
public final class Recipes {
    private static final Path PAGE = Path.of("../../docs/reference/compatibility.md");
    private static final String HEADING = "## Recipes for other programs";

    private Recipes() {}

    /** Each has the form {@code Pub, Sub on Topic:orders}. */
    public static List<String> rightsOf(String program) throws IOException {
        String row =
                Files.readAllLines(PAGE).stream()
                        .dropWhile(it -> !it.equals(HEADING))
                        .filter(it -> it.startsWith("| " + program + " |"))
                        .findFirst()
                        .orElseThrow(() -> new AssertionError("no recipe for " + program));
        String cell = row.split("\\|", -1)[2].replace("`", "");
        return Stream.of(cell.split(";")).map(String::strip).filter(it -> !it.isEmpty()).toList();
    }

    /** An entry below {@code users:} for {@code mqadmin apply}. The password is in the file {@code secret}. */
    public static String user(String name, List<String> rights) {
        String rules =
                rights.stream()
                        .map(
                                it ->
                                        it.replaceFirst(
                                                "(.*) on (.*)", "{actions: [$1], resource: '$2'}"))
                        .collect(Collectors.joining(", "));
        return "  %s: {passwordFile: secret, rules: [%s]}\n".formatted(name, rules);
    }
}
