package io.apogeemq.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.MessageFormat;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TextsTest {
    private static final Path MAIN = Path.of("src", "main");
    private static final Pattern USE = Pattern.compile("\\.t\\(\\s*\"([\\w.-]+)\"[,)]");

    @Test
    void bothLanguagesHaveTheSameKeysWithTheSameArguments() throws IOException {
        Properties english = texts("_en.properties");
        Properties chinese = texts("_zh.properties");

        assertEquals(keys(english), keys(chinese));
        for (String key : keys(english)) {
            assertEquals(
                    arguments(english.getProperty(key)), arguments(chinese.getProperty(key)), key);
        }
    }

    @Test
    void everyKeyInATemplateOrAClassHasAText() throws IOException {
        Set<String> used = new TreeSet<>();
        for (Path folder : List.of(MAIN.resolve("jte"), MAIN.resolve("java/io/apogeemq/console"))) {
            for (Path file : files(folder, "")) {
                USE.matcher(Files.readString(file)).results().forEach(it -> used.add(it.group(1)));
            }
        }
        assertFalse(used.isEmpty());

        used.removeAll(keys(texts("_en.properties")));

        assertEquals(Set.of(), used);
    }

    private static int arguments(String pattern) {
        return new MessageFormat(pattern.replace('\'', '’')).getFormatsByArgumentIndex().length;
    }

    private static Set<String> keys(Properties texts) {
        return new TreeSet<>(texts.stringPropertyNames());
    }

    private static Properties texts(String ending) throws IOException {
        var all = new Properties();
        for (Path file : files(MAIN.resolve("resources/io/apogeemq/console/texts"), ending)) {
            try (Reader in = Files.newBufferedReader(file)) {
                all.load(in);
            }
        }
        return all;
    }

    private static List<Path> files(Path folder, String ending) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(it -> Files.isRegularFile(it) && it.toString().endsWith(ending))
                    .toList();
        }
    }
}
