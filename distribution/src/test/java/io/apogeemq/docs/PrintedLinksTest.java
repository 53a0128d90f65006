package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every page and heading that the product's code, texts and shipped files name exists. */
class PrintedLinksTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Pattern LINK = Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?");
    private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

    @Test
    void leadToPagesAndHeadingsThatExist() throws IOException {
        Set<String> links = new TreeSet<>();
        for (Path folder : shippedFolders()) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    // Latin-1 reads any bytes, also those of images.
                    LINK.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                            .results()
                            .forEach(it -> links.add(it.group()));
                }
            }
        }
        List<String> broken = new ArrayList<>();
        for (String link : links) {
            String[] parts = link.split("#", 2);
            Path page = ROOT.resolve(parts[0]);
            if (!Files.exists(page) || (parts.length == 2 && !anchors(page).contains(parts[1]))) {
                broken.add(link);
            }
        }

        assertTrue(links.contains("docs/operating/security.md"), links.toString());
        assertEquals(List.of(), broken);
    }

    private static List<Path> shippedFolders() throws IOException {
        List<Path> folders = new ArrayList<>();
        for (String folder : List.of("bin", "conf", "deploy")) {
            folders.add(ROOT.resolve("distribution").resolve(folder));
        }
        MODULE.matcher(Files.readString(ROOT.resolve("pom.xml")))
                .results()
                .map(it -> ROOT.resolve(it.group(1)).resolve("src/main"))
                .filter(Files::exists)
                .forEach(folders::add);
        return folders;
    }

    private static List<String> anchors(Path page) throws IOException {
        return Files.readAllLines(page).stream()
                .filter(line -> line.matches("#+ .*"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
                .map(title -> title.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }
}
