package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.e2e.OurServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands of the archive's guide print what the guide shows. */
@GateOnly
class GuideIT {
    private static final Path HOME = Install.shared().home();
    private static final Path FOLDER = Install.folderFor(GuideIT.class);

    /** A block of commands, some words, and a block with what the commands print. */
    private static final Pattern EXAMPLE =
            Pattern.compile("```sh\n([^`]*)```\n[^`]*```text\n([^`]*)```");

    private static OurServers servers;

    @BeforeAll
    static void startServers() {
        servers = OurServers.start(Install.shared(), FOLDER, Map.of());
    }

    @AfterAll
    static void stopServers() {
        servers.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"getting-started.md", "order-and-duplicates.md"})
    void printsWhatThePageShows(String page) throws IOException {
        String text = Files.readString(HOME.resolve("docs/guide").resolve(page));
        List<MatchResult> examples = EXAMPLE.matcher(text).results().toList();

        assertTrue(examples.stream().anyMatch(example -> example.group(1).contains("java ")));
        for (MatchResult example : examples) {
            List<String> printed = run(example.group(1));
            for (String shown : example.group(2).lines().toList()) {
                Pattern line = Pattern.compile(Pattern.quote(shown).replace("...", "\\E.*\\Q"));
                assertEquals(
                        1,
                        printed.stream().filter(line.asMatchPredicate()).count(),
                        shown + " in " + printed);
            }
        }
    }

    private static List<String> run(String commands) {
        String script = "cd \"$0\"\n" + commands.replace("127.0.0.1:9876", servers.nameServers());
        try (OsProcess shell =
                OsProcess.start(
                        "reader",
                        FOLDER,
                        Map.of("NAMESRV_ADDR", servers.nameServers()),
                        List.of("sh", "-ec", script, HOME.toString()))) {
            assertEquals(0, shell.awaitExit(Duration.ofMinutes(3)), shell::toString);
            return shell.out();
        }
    }
}
