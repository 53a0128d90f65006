package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A generated page of {@code docs/reference}. Its prose is a template of the same name in {@code
 * distribution/src/test/resources/reference}, and the code gives the facts. {@code
 * -Ddocs.write=true} writes the page again.
 *
 * <p>In a template, {@code {{name}}} stands for a part that the test has put. {@code
 * {{broker.topic.AutoCreate#MAX_TOPICS}}} stands for a constant, and is a size if its name ends in
 * {@code BYTES}.
 */
public final class ReferencePage {
    static final Path ROOT = root(Path.of("").toAbsolutePath());
    private static final Path TEMPLATES = ROOT.resolve("distribution/src/test/resources/reference");
    private static final Pattern PLACE = Pattern.compile("\\{\\{([^}]+)}}");
    private static final String NOTICE = "<!-- Generated from the code. -->\n";

    private final String folder;
    private final String file;
    private final Map<String, String> parts = new HashMap<>();

    public ReferencePage(String file) {
        this("reference", file);
    }

    private ReferencePage(String folder, String file) {
        this.folder = folder;
        this.file = file;
    }

    /** A page of {@code docs/internals}. Its template lies beside the others. */
    static ReferencePage internal(String file) {
        return new ReferencePage("internals", file);
    }

    /** The template must use it. So a new finding, alert or limit can't be forgotten there. */
    public ReferencePage put(String name, String text) {
        parts.put(name, text.strip());
        return this;
    }

    /** Fails unless the page is the filled template. */
    public void check() throws IOException {
        Path template = TEMPLATES.resolve(file);
        Set<String> unused = new TreeSet<>(parts.keySet());
        Matcher places = PLACE.matcher(Files.readString(template));
        places.results().forEach(it -> unused.remove(it.group(1)));
        assertEquals(Set.of(), unused, "add these to " + template);

        String expected =
                NOTICE + places.replaceAll(it -> Matcher.quoteReplacement(text(it.group(1))));
        Path page = ROOT.resolve("docs").resolve(folder).resolve(file);
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(page, expected);
        }
        assertEquals(
                expected,
                Files.readString(page),
                "edit the code or " + template + ", and run this test with -Ddocs.write=true");
    }

    /** One line of a table. */
    public static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    /** Such as {@code `a`, `b`}. */
    public static String codeList(Collection<?> names) {
        return names.stream().map(it -> "`" + it + "`").collect(Collectors.joining(", "));
    }

    /** In the largest unit that divides it. */
    static String size(long bytes) {
        List<String> units = List.of("bytes", "KiB", "MiB", "GiB");
        int power = Math.min(units.size() - 1, Long.numberOfTrailingZeros(bytes) / 10);
        return (bytes >> (10 * power)) + " " + units.get(power);
    }

    /** Also a private one, because the manual is no reason to widen its access. */
    static Object constant(String name) {
        String[] classAndField = name.split("#", 2);
        try {
            Field field =
                    Class.forName("io.apogeemq." + classAndField[0])
                            .getDeclaredField(classAndField[1]);
            field.setAccessible(true);
            return field.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("a template names " + name + ", which is gone", e);
        }
    }

    private String text(String place) {
        if (parts.containsKey(place)) {
            return parts.get(place);
        }
        if (!place.contains("#")) {
            throw new IllegalArgumentException("the code has no " + place + " for " + file);
        }
        Object value = constant(place);
        if (value instanceof Number number) {
            return place.endsWith("BYTES")
                    ? size(number.longValue())
                    : String.format(Locale.ROOT, "%,d", number.longValue());
        }
        return codeList((Collection<?>) value);
    }

    private static Path root(Path folder) {
        return Files.isDirectory(folder.resolve("docs/reference"))
                ? folder
                : root(folder.getParent());
    }
}
