package io.apogeemq.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The manual's table of what each operation does with each kind of topic and of group. */
final class Decisions {
    private static final Path PAGE = Path.of("../../docs/reference/combinations.md");
    private static final String WORKS = "✓";

    private final Map<String, List<String>> rows =
            new HashMap<>(); // of all tables, by their first cell

    Decisions() throws IOException {
        for (String line : Files.readAllLines(PAGE)) {
            if (line.startsWith("| ")) {
                String withoutLinks = line.replaceAll("\\[(.*?)]\\(.*?\\)", "$1");
                List<String> cells =
                        Stream.of(withoutLinks.split("\\|", -1))
                                .skip(1)
                                .map(String::strip)
                                .toList();
                rows.put(cells.get(0), cells);
            }
        }
    }

    /** The reasons of which a refusal must give one; none if the operation must work. Fails if nobody has decided. */
    List<String> refusals(Operation operation, Pairing pairing) {
        Stream<String> kinds =
                pairing.kinds().isEmpty()
                        ? Stream.of("plain")
                        : pairing.kinds().stream().map(Decisions::words);
        return Stream.concat(
                        kinds.map(it -> "topic: " + it),
                        Stream.of("group: " + pairing.consumption().words))
                .map(it -> mark(it, words(operation)))
                .filter(it -> !it.equals(WORKS))
                .map(it -> rows.get(it).get(1))
                .toList();
    }

    private String mark(String kind, String operation) {
        int column = rows.get("kind").indexOf(operation);
        List<String> row = rows.getOrDefault(kind, List.of());
        String mark = column > 0 && column < row.size() ? row.get(column) : "";
        assertTrue(
                mark.equals(WORKS) || rows.containsKey(mark),
                () -> "decide in %s what '%s' does with '%s'".formatted(PAGE, operation, kind));
        return mark;
    }

    private static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
