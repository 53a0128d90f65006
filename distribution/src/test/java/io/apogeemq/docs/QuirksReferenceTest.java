package io.apogeemq.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.remoting.command.ClientQuirk;
import io.apogeemq.remoting.command.LanguageCode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The {@link ReferencePage} of quirks has every {@link ClientQuirk}, with its comment. */
class QuirksReferenceTest {
    private static final String SOURCE =
            "remoting/src/main/java/io/apogeemq/remoting/command/ClientQuirk.java";
    private static final Map<LanguageCode, String> NAMES =
            Map.of(
                    LanguageCode.JAVA,
                    "Java",
                    LanguageCode.CPP,
                    "C++",
                    LanguageCode.DOTNET,
                    "C#",
                    LanguageCode.PYTHON,
                    "Python",
                    LanguageCode.GO,
                    "Go",
                    LanguageCode.RUST,
                    "Rust",
                    LanguageCode.NODE_JS,
                    "Node.js");

    @Test
    void isWhatTheTableSays() throws IOException {
        String source = Files.readString(ReferencePage.ROOT.resolve(SOURCE));
        var rows = new StringBuilder();
        for (ClientQuirk quirk : ClientQuirk.values()) {
            rows.append(ReferencePage.row(clients(quirk), comment(quirk, source)));
        }
        ReferencePage.internal("client-quirks.md").put("quirks", rows.toString()).check();
    }

    private static String clients(ClientQuirk quirk) {
        String protocol = quirk.name().startsWith("SDK_") ? " (gRPC)" : " (remoting)";
        return Stream.of(LanguageCode.values())
                .filter(quirk::appliesTo)
                .map(it -> NAMES.getOrDefault(it, it.name()))
                .collect(Collectors.joining(", ", "", protocol));
    }

    private static String comment(ClientQuirk quirk, String source) {
        int end = source.indexOf("*/\n    " + quirk + '(');
        assertTrue(end > 0, quirk + " needs a comment with its reason");
        return source.substring(source.lastIndexOf("/**", end) + 3, end)
                .replaceAll("\\n\\s*\\*", "")
                .replaceAll("\\{@\\w+ ([^}]+)}", "`$1`")
                .strip();
    }
}
