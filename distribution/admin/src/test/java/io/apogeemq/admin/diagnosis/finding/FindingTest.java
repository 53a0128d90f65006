package io.apogeemq.admin.diagnosis.finding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cluster.About;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.error.ShellQuoting;
import io.apogeemq.remoting.json.WireJson;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Live
class FindingTest {
    private static final Pattern PLACE = Pattern.compile("\\{(\\w+)");

    @Test
    void theRemedyInJsonSaysWhenToGiveMessagesUp() {
        Finding loss =
                Finding.of(Kind.MESSAGES_LOST, Severity.WARNING, About.CLUSTER)
                        .variant("forced")
                        .command("acknowledgeLoss")
                        .alternative("salvage")
                        .build();

        String remedy = WireJson.object(loss.json(Locale.ENGLISH).toJson()).requireString("remedy");

        assertTrue(
                remedy.matches("Start .*\\. Only if no copy .*: mqadmin acknowledgeLoss"), remedy);
    }

    @Test
    void bothLanguagesHaveTheSameSentencesWithTheSameFacts() throws IOException {
        assertEquals(factsByKey("findings.properties"), factsByKey("findings_zh.properties"));
    }

    private static Map<String, Set<String>> factsByKey(String file) throws IOException {
        Properties texts = new Properties();
        try (Reader in =
                new InputStreamReader(
                        Finding.class.getResourceAsStream(file), StandardCharsets.UTF_8)) {
            texts.load(in);
        }
        Map<String, Set<String>> facts = new TreeMap<>();
        for (String key : texts.stringPropertyNames()) {
            facts.put(
                    key,
                    PLACE.matcher(texts.getProperty(key))
                            .results()
                            .map(it -> it.group(1))
                            .collect(Collectors.toSet()));
        }
        return facts;
    }

    @Test
    void eachKindHasATitle() {
        for (Kind kind : Kind.values()) {
            assertNotEquals(kind.title(Locale.ENGLISH), kind.title(Locale.SIMPLIFIED_CHINESE));
            assertEquals(kind.title(Locale.ENGLISH), kind.title(Locale.GERMAN));
        }
    }

    @Test
    void usersTextIsNeverExpandedAndLongListsAreCut() {
        Finding finding =
                Finding.of(Kind.DUPLICATE_CLIENT_ID, Severity.CRITICAL, About.group("G"))
                        .text("clientId", "{group} $1 %s \\" + "x".repeat(10_000))
                        .names("addresses", IntStream.range(0, 11).mapToObj(i -> "%d" + i).toList())
                        .build();

        String evidence = finding.evidence(Locale.ENGLISH);

        assertTrue(
                evidence.contains("%d7 and 3 more have the same client id, {group} $1 %s \\xxx"),
                evidence);
        assertTrue(evidence.length() < 600, evidence);
    }

    @Test
    void aShellGetsEveryWordOfACommandAsItIs(@TempDir Path folder) throws Exception {
        long seed = TestSeed.get();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        String alphabet = "ab'\"\\$`(){}[]*?~#&|;<>!= %-";
        List<String> words = new ArrayList<>(List.of("", "%RETRY%a|b", "a:1;b:2"));
        for (int i = 0; i < 300; i++) {
            words.add(
                    random.ints(1 + random.nextInt(6), 0, alphabet.length())
                            .mapToObj(at -> alphabet.substring(at, at + 1))
                            .collect(Collectors.joining()));
        }
        Path out = folder.resolve("out");
        String nested = words.stream().map(ShellQuoting::nested).collect(Collectors.joining(" "));

        Process shell =
                new ProcessBuilder(
                                "sh",
                                "-c",
                                "printf '%s\\n' " + ShellWords.line(words) + " " + nested)
                        .directory(folder.toFile())
                        .redirectOutput(out.toFile())
                        .start();

        assertTrue(shell.waitFor(1, TimeUnit.MINUTES));
        assertEquals(
                Stream.concat(words.stream(), words.stream()).toList(), Files.readAllLines(out));
        assertEquals("'a\\nb'", ShellWords.line(List.of("a\nb")));
    }

    @Test
    void theMostUrgentComeFirstAndAFloodOfOneKindIsCounted() {
        Findings findings = new Findings();
        for (int i = 0; i < 25; i++) {
            findings.add(
                    Finding.of(Kind.DEAD_LETTERS_GROWING, Severity.WARNING, About.group("G" + i)));
        }
        findings.add(
                Finding.of(Kind.PAUSED, Severity.CRITICAL, About.CLUSTER).command("topicList"));

        Diagnosis diagnosis = findings.diagnosis("a:1;b:2");

        assertEquals(
                Optional.of("mqadmin topicList -n 'a:1;b:2'"),
                diagnosis.findings().get(0).command());
        assertEquals(List.of(21, 5), List.of(diagnosis.findings().size(), diagnosis.omitted()));
    }
}
