package io.apogeemq.common.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.apogeemq.common.io.OperatorFile;
import io.apogeemq.common.io.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A config file in the format of Java properties. Knows the line of each setting, and can change
 * one without touching the others.
 *
 * <pre>
 * key=value   or key: value, or key value; blanks around both are dropped
 * # comment   also with !
 * \           at the end of a line: goes on in the next; elsewhere it escapes: \\ \t \n \r \f and
 *             four hexadecimal digits after a u
 * </pre>
 *
 * {@link TextInput} has the encodings; a comment may be in any other. If a key is repeated, the last value counts.
 *
 * <p>Threads: immutable. Errors: {@link ConfigException} if the file cannot be read.
 */
public final class ConfigFile {

    /** One setting, on lines {@code line} to {@code lastLine}, counted from 1. */
    public record Entry(String key, String value, int line, int lastLine) {}

    /** A line, and its bytes as Latin-1, by which a comment in another encoding survives a change. */
    private record Line(String text, String saved) {
        Line(String text) {
            this(text, new String(text.getBytes(UTF_8), ISO_8859_1));
        }
    }

    /** Other lines may be comments of another syntax, such as that of XML or JSON. */
    private static final Pattern SETTING = Pattern.compile("\\s*[A-Za-z][\\w.-]*\\s*[=:]");

    private final String name;
    private final List<Line> content;
    private final List<String> lines;
    private final List<Entry> entries;

    private ConfigFile(String name, List<Line> content) {
        this.name = requireNonNull(name, "name");
        this.content = List.copyOf(content);
        this.lines = content.stream().map(Line::text).toList();
        this.entries = PropertiesText.entries(lines);
    }

    /** Parses text; messages refer to it as {@code name}. */
    public static ConfigFile parse(String name, String text) {
        return new ConfigFile(name, TextInput.withoutMark(text).lines().map(Line::new).toList());
    }

    /**
     * @throws ConfigException if the file is missing, cannot be read, or has a setting that is not UTF-8
     */
    public static ConfigFile read(Path path) {
        try {
            byte[] bytes = Files.readAllBytes(path);
            String text = TextInput.decode(bytes);
            if (text.indexOf(0) >= 0) {
                throw new ConfigException(
                        "config file '" + path + "' is not text; save it as UTF-8");
            }
            ConfigFile file = parse(path.toString(), text);
            return TextInput.isValid(text) ? file : file.withForeignComments(bytes);
        } catch (NoSuchFileException e) {
            throw new ConfigException("config file '" + path + "': not found");
        } catch (IOException e) {
            throw new ConfigException("config file '" + path + "' cannot be read: " + e);
        }
    }

    private ConfigFile withForeignComments(byte[] bytes) {
        for (Entry entry : typedEntries()) {
            if (SETTING.matcher(lines.get(entry.line() - 1)).lookingAt()
                    && !TextInput.isValid(entry.key() + "=" + entry.value())) {
                throw new ConfigException(
                        "config file '%s', line %s: the setting %s"
                                .formatted(name, entry.line(), TextInput.NOT_UTF_8));
            }
        }
        String saved = new String(bytes, ISO_8859_1);
        if (saved.indexOf(0) >= 0) {
            return this; // UTF-16, which is written back as UTF-8
        }
        Iterator<String> savedLines = saved.lines().iterator();
        return new ConfigFile(
                name, lines.stream().map(it -> new Line(it, savedLines.next())).toList());
    }

    public String name() {
        return name;
    }

    /** All entries in file order, including those overridden by a later one. */
    public List<Entry> entries() {
        return entries;
    }

    /** The entries as their author meant them: without trailing comments, and quotes around values. */
    public List<Entry> typedEntries() {
        return typedLines().stream().filter(line -> !line.isProse()).map(TypedLine::entry).toList();
    }

    List<TypedLine> typedLines() {
        return TypedLine.of(lines);
    }

    /**
     * Returns the file with one value changed in place, or appended. Comments, order and all other
     * lines are preserved.
     */
    public ConfigFile with(String key, String value) {
        // Beside comments in another encoding, only ASCII means the same to every editor.
        char highest = TextInput.isValid(text()) ? Character.MAX_VALUE : 0x7F;
        var line = new Line(PropertiesText.line(key, value, highest));
        List<Line> changed = new ArrayList<>(content);
        Entry last = null;
        for (TypedLine typed : typedLines()) {
            last = !typed.isProse() && typed.entry().key().equals(key) ? typed.entry() : last;
        }
        if (last == null) {
            if (!lines.isEmpty() && lines.get(lines.size() - 1).contains("\\")) {
                changed.add(new Line("")); // else the line would go on with the value before it
            }
            changed.add(line);
        } else {
            changed.subList(last.line() - 1, last.lastLine()).clear();
            changed.add(last.line() - 1, line);
        }
        return new ConfigFile(name, changed);
    }

    /** Returns the file without the lines of some keys. */
    public ConfigFile without(Predicate<String> isKey) {
        List<Line> left = new ArrayList<>(content);
        List<Entry> typed = typedEntries();
        for (int i = typed.size() - 1; i >= 0; i--) {
            if (isKey.test(typed.get(i).key())) {
                left.subList(typed.get(i).line() - 1, typed.get(i).lastLine()).clear();
            }
        }
        return new ConfigFile(name, left);
    }

    /** The text of the file. */
    public String text() {
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    /** Replaces the file durably; keeps the previous version as {@code .bak}. */
    public void write(Path path) throws IOException {
        String saved = content.stream().map(it -> it.saved() + "\n").collect(Collectors.joining());
        new OperatorFile(path).replace(saved.getBytes(ISO_8859_1));
    }
}
