package io.apogeemq.client.examples;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The programs that the guide shows are those that are compiled and run here. */
class GuideTest {
    private static final Path EXAMPLES = Path.of("src/test/java/io/apogeemq/client/examples");
    private static final Path KIT = Path.of("../distribution/testkit/src");
    private static final Path PROGRAMS = Path.of("../distribution/examples");
    private static final Path PEERS = Path.of("../distribution/e2e/peers");
    private static final Path GUIDE = Path.of("../docs/guide");
    private static final Path REFERENCE = Path.of("../docs/reference/clients.md");
    private static final Path CLIENT_SETTINGS =
            Path.of(
                    "../distribution/admin/src/main/java/io/apogeemq/admin/cli/setup/ClientSettings.java");
    private static final Pattern JVM_OPTION = Pattern.compile("-D[\\w.]+=[\\w.]+");
    private static final Pattern PROGRAM = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);

    @Test
    void showsTheExamples() throws IOException {
        String examples =
                String.join("\n", texts(EXAMPLES, ".java"))
                        + String.join("\n", texts(KIT, ".java"))
                        + String.join("\n", texts(PROGRAMS, ".java"))
                        + String.join("\n", texts(PEERS.resolve("sdk-witness"), ".java"))
                        + String.join("\n", texts(PEERS.resolve("witness"), ".java"));
        List<String> pages = texts(GUIDE, ".md");
        pages.add(Files.readString(REFERENCE));

        int shown = 0;
        for (String page : pages) {
            for (MatchResult program : PROGRAM.matcher(page).results().toList()) {
                String inClass = program.group(1).indent(4).replaceAll("(?m)^ +$", "");
                assertTrue(
                        examples.contains(inClass)
                                || hasEveryImport(examples, program.group(1))
                                || examples.contains(program.group(1)),
                        program.group(1));
                shown++;
            }
        }
        assertTrue(shown >= 7, shown + " programs");
    }

    @Test
    void showsTheExamplesInOtherLanguages() throws IOException {
        String page = Files.readString(GUIDE.resolve("other-languages.md"));

        for (String file :
                List.of("go/main.go", "python/first_messages.py", "nodejs/first-messages.js")) {
            assertTrue(page.contains(Files.readString(PROGRAMS.resolve(file)) + "```"), file);
        }
    }

    /** Node.js 26 refuses an IP address as the name for TLS. */
    @Test
    void theExampleForNodeJsDialsTheNameInTheCertificatesOfTheScript() throws IOException {
        assertTrue(
                Files.readString(PROGRAMS.resolve("nodejs/first-messages.js"))
                        .contains("?? \"localhost:8081\""));
        assertTrue(
                Files.readString(PROGRAMS.resolveSibling("bin/cluster-nodes.sh"))
                        .contains("--sharedName localhost"));
    }

    /** The tests run these two examples with the witnesses' packages. */
    @Test
    void theExamplesAskForTheTestedVersions() throws IOException {
        assertEquals(
                sdkIn(PEERS.resolve("python/sdk/requirements.txt")),
                sdkIn(PROGRAMS.resolve("python/first_messages.py")));
        assertEquals(
                sdkIn(PEERS.resolve("sdk-node/package.json")),
                sdkIn(PROGRAMS.resolve("nodejs/package.json")));
    }

    private static String sdkIn(Path file) throws IOException {
        Pattern pin = Pattern.compile("rocketmq-[a-z-]+\\W+[\\d.]+");
        return pin.matcher(Files.readString(file)).results().findFirst().orElseThrow().group();
    }

    @Test
    void showsTheSettingsOfTheSpringApplication() throws IOException {
        String settings =
                Files.readString(
                        KIT.resolve(
                                "it/spring-boot/src/main/resources/application-nodes.properties"));

        assertTrue(
                Files.readString(GUIDE.resolve("connecting.md"))
                        .contains("```properties\n" + settings + "```"));
    }

    @Test
    void showsTheTopicsOfTheExamples() throws IOException {
        String topics = Files.readString(PROGRAMS.resolve("topics.yaml"));

        assertTrue(
                Files.readString(GUIDE.resolve("getting-started.md"))
                        .contains("```yaml\n" + topics + "```"));
    }

    @Test
    void showsTheOptionsThatInitClusterPrints() throws IOException {
        assertEquals(jvmOptions(CLIENT_SETTINGS), jvmOptions(GUIDE.resolve("connecting.md")));
    }

    private static Set<String> jvmOptions(Path file) throws IOException {
        Set<String> options =
                JVM_OPTION
                        .matcher(Files.readString(file))
                        .results()
                        .map(MatchResult::group)
                        .collect(toSet());
        assertTrue(options.contains("-Dtls.enable=true"), file.toString());
        return options;
    }

    /** For a block of imports alone. */
    private static boolean hasEveryImport(String examples, String block) {
        return block.lines()
                .allMatch(line -> line.startsWith("import ") && examples.contains(line));
    }

    private static List<String> texts(Path folder, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            List<String> texts = new ArrayList<>();
            for (Path file : files.filter(it -> it.toString().endsWith(ending)).toList()) {
                texts.add(Files.readString(file));
            }
            return texts;
        }
    }
}
