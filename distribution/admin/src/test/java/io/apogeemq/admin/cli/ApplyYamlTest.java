package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How apply reads its files, and what it tells about them. */
@Live
class ApplyYamlTest {
    @TempDir static Path home;
    private static TwoBrokers cluster;

    @TempDir Path folder;

    @BeforeAll
    static void start() {
        cluster = new TwoBrokers(home);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void readsEveryDocument() throws IOException {
        String plan =
                dryRun(
                        """
                %YAML 1.1
                ---
                topics: {first: {queues: 1}}
                ...
                ---
                # only a comment
                ---
                topics: {second: {queues: 2}, first: {queues: 1}}
                groups: {third: }
                ---
                """);

        assertTrue(plan.contains("changes: 3"), plan);
    }

    @Test
    void readsManyAliases() throws IOException {
        String plan = dryRun("topics:\n  t: &usual {queues: 3}\n" + lines(2000, "  t#: *usual"));

        assertTrue(plan.contains("changes: 2001"), plan);
        assertTrue(plan.contains("total: 2001 topics"), plan);
        assertEquals(2001, plan.lines().filter(it -> it.matches("all +create .*")).count());
    }

    @Test
    void mergesListsWithTheEarlierOneFirst() throws IOException {
        String plan =
                dryRun(
                        """
                x-small: &small {queues: 2}
                .brief: &brief {queues: 5, retention: 2h, perm: 2}
                x-1: &one {<<: [*small, *brief]}
                x-2: &two {<<: *one}
                x-3: &three {<<: *two}
                x-4: &four {<<: *three}
                topics:
                  merged: {perm: 4, <<: *four}
                """);

        assertTrue(plan.contains("2 read and 2 write queues, perm: 4, retention: 2h"), plan);
    }

    @Test
    void readsTheSpellingsOfBothVersionsOfYaml() throws IOException {
        String plan =
                dryRun(
                        """
                topics:
                  spelt: {queues: 0x10, order: yes, quota.messagesPerSecond: 5_000, perm: 0o4}
                groups:
                  spelt:
                    consumeEnable:\tOff
                    retryMaxTimes: !!int "3"
                    retryPolicy: >
                      1s
                      30s
                """);

        assertTrue(
                plan.contains(
                        "16 write queues, order: true, perm: 4, quota.messagesPerSecond: 5000"),
                plan);
        assertTrue(
                plan.contains("consumeEnable: false, groupRetryPolicy: 1s 30s, retryMaxTimes: 3"),
                plan);
    }

    @Test
    void readsJsonThatIsIndentedWithTabs() throws IOException {
        String plan = dryRun("{\n\t\"topics\": {\n\t\t\"json\": {\"queues\": 3}\n\t}\n}\n");

        assertTrue(plan.contains("3 write queues"), plan);
    }

    @Test
    void refusesAliasesThatExpandWithoutEnd() throws IOException {
        var bomb = new StringBuilder("x-0: &a0 {queues: 1}\n");
        for (int i = 1; i < 12; i++) {
            bomb.append(
                    "x-%d: &a%d {<<: [%s]}\n".formatted(i, i, ("*a" + (i - 1) + ",").repeat(9)));
        }
        assertMistake("a.yaml:7: the aliases", bomb + "topics: {t: *a11}");
        assertMistake(
                "the aliases",
                "x-0: &long " + "x".repeat(100_000) + "\nx-1: [" + "*long,".repeat(1000) + "]");
        assertMistake("a.yaml:2: this alias is inside", "topics:\n  t: &t {<<: [*t, *t]}");
    }

    @Test
    void blamesTheLineOfTheMistake() throws IOException {
        assertMistake("a.yaml:4: queues is 'x'", "topics:\n---\ntopics:\n  t: {queues: x}");
        assertMistake("a.yaml:3: no anchor", "x-a: &a {}\n---\ntopics: {t: *a}");
        assertMistake("a.yaml:3: this line has a control", "topics:\n  t:\n  # \u0007\n");
        assertMistake("a.yaml:3: ", "topics:\n  t:\n    retention: \"\\UFFFFFFFF\"\n");
        assertMistake("a.yaml:4: expected 'name: value'", "topics:\n  t:\n    <<:\n    - 5\n");
        assertMistake(
                "a.yaml:5: this key is in line 4 already; write '<<: [*a, *b]'",
                "x-a: &a {}\ntopics:\n  t:\n    <<: *a\n    <<: *a\n");
        assertMistake(
                "a.yaml:1: unknown key (merged in line 3)",
                "x-a: &a {queues: 1}\ngroups:\n  g: {<<: *a}\n");
    }

    @Test
    void namesTheUsersThatTheFileLacks() throws IOException {
        try (var broker = new GuardedBroker(folder.resolve("a"))) {
            Files.writeString(folder.resolve("secret"), "hush-hush");
            String shop = "shop: {passwordFile: secret}";
            broker.done(apply("users: {" + shop + ", former: {passwordFile: secret}}"));

            String fewer = broker.done(apply("users: {" + shop + "}"));
            String none = broker.done(apply("topics: {orders: }") + " --output json");

            assertTrue(fewer.contains("users that the file lacks stay: former;"), fewer);
            assertTrue(none.contains("\"users\":[\"former\",\"shop\"]"), none);
        }
    }

    @Test
    void exportsNamesSoThatEveryReaderTakesThemForText() throws IOException {
        List<String> names =
                List.of(
                        "007",
                        "no",
                        "Y",
                        "ON",
                        "null",
                        "1_000",
                        "0x1F",
                        "0o7",
                        "0b1",
                        "1e3",
                        "2024-01-02",
                        "-1",
                        "12");
        try (var own = new TwoBrokers(folder.resolve("own"))) {
            String all = names.stream().map(it -> it + ": ").collect(Collectors.joining(", "));
            own.done(
                    apply("{topics: {%s, plain: {retention: 2h}}, groups: {%1$s}}".formatted(all)));

            own.done("exportMetadata -c DefaultCluster --yaml -f " + folder);

            String text = Files.readString(folder.resolve("metadata.yaml"));
            names.forEach(it -> assertEquals(3, text.split("  '" + it + "':").length, it + text));
            assertTrue(text.contains("  plain:\n    queues: 8\n    retention: 2h\n"), text);
            assertEquals(
                    "nothing to change",
                    own.done("apply -f " + folder.resolve("metadata.yaml")).strip());
        }
    }

    @Test
    void takesEveryFileOfTheCommandLine() throws IOException {
        Path a = file("all/a.yaml", "topics: {inA: , both: {retention: 2h, queues: 2}}");
        Path b = file("all/b.YML", "topics: {inB: , both: {queues: 2, retention: 120m}}");
        Path c = file("all/team/c.yaml", "groups: {inC: {consumeModes: {inA: pop}}}");
        file("all/.old/a.yaml", "not valid");
        file("all/README.md", "not valid");
        Files.createSymbolicLink(folder.resolve("all/team/up"), a.getParent());

        for (String files :
                List.of(
                        "%s -f %s --filename %s".formatted(a, b, c),
                        "%s %s %s %s".formatted(c, b, a, a),
                        folder + "/all",
                        folder + "/all/*.{yaml,YML} -f " + folder + "/a*/t*/?.yaml")) {
            cluster.assertPrints("changes: 4", "apply -f " + files + " --dryRun");
        }
    }

    @Test
    void refusesANameThatBringsNoFile() throws IOException {
        String good = apply("topics: {unapplied: }") + " -f " + folder;
        file("empty/README.md", "");

        cluster.assertFails(1, "has no file that ends in .yaml", good + "/empty");
        cluster.assertFails(1, "no file matches", good + "/*.yml");
        cluster.assertFails(1, "there is no file", good + "/b.yaml");
        assertFalse(cluster.done("topicList").contains("unapplied"));
        for (String other : List.of("importMetadata", "updateTopicList", "updateSubGroupList")) {
            cluster.assertFails(2, "only once", other + " -c DefaultCluster -f a.json -f b.json");
            cluster.assertFails(2, "", other + " -c DefaultCluster -f a.json b.json");
        }
    }

    @Test
    void namesBothPlacesOfWhatIsDeclaredDifferently() throws IOException {
        file("secret", "hush-first");
        file("b/secret", "hush-second");
        String text =
                """
                topics: {t: {queues: %d}}
                groups: {g: {consumeModes: {t: %s}}}
                users: {u: {passwordFile: secret}}
                """;
        Path a = file("a.yaml", text.formatted(1, "POP"));
        Path b = file("b/b.yaml", "\n" + text.formatted(2, "PULL"));

        CommandLineRun run = cluster.run("apply --output json -f " + a + " " + b);

        assertEquals(1, run.exitCode());
        String expected = b + ":%d: %s is declared differently at " + a + ":%d;";
        assertTrue(run.err().contains(expected.formatted(2, "topic 't'", 1)), run::err);
        assertTrue(run.err().contains(expected.formatted(3, "group 'g'", 2)), run::err);
        assertTrue(run.err().contains(expected.formatted(4, "user 'u'", 3)), run::err);
        assertEquals(
                List.of(b.toString(), b.toString(), b.toString()),
                CommandLineRun.json(run)
                        .arrayOrEmpty("mistakes")
                        .toObjects(it -> it.requireString("file")));
        assertFalse(run.toString().contains("hush"), run::toString);
    }

    @Test
    void changesSettingsBeforeTheTopicsThatNeedThem() throws IOException {
        try (var own = new TwoBrokers(folder.resolve("own"))) {
            own.assertPrints("changes: 1", apply("settings: {fileReservedTime: 24}"));
            String apply =
                    apply(
                            "settings: {fileReservedTime: 30d, autoCreateSubscriptionGroup: no}\ntopics: {long: {retention: 20d}}");

            own.assertPrints("broker-b: 24 -> 30d", apply + " --dryRun");
            own.assertPrints("applied; changes: 3", apply);

            own.assertPrints("nothing to change", apply("settings: {fileReservedTime: 720}"));
            own.done("exportMetadata -c DefaultCluster --yaml -f " + folder);
            String exported = Files.readString(folder.resolve("metadata.yaml"));
            assertTrue(exported.contains("  autoCreateSubscriptionGroup: false\n"), exported);
            assertTrue(exported.contains("  fileReservedTime: 720\n"), exported);
            own.assertPrints("nothing to change", "apply -f " + folder.resolve("metadata.yaml"));

            String shorter = apply("settings: {fileReservedTime: 25d, timerMaxDelaySec: 600}");
            CommandLineRun run = own.run(shorter);
            assertEquals(1, run.exitCode());
            assertTrue(run.out().contains("changes: 1; differences that stay: 2"), run::toString);
            run.errLines().stream()
                    .filter(it -> it.contains("would drop"))
                    .forEach(it -> own.run(it.replaceFirst(".*'mqadmin (.*)'", "$1")));
            own.assertPrints("nothing to change", shorter);
        }
    }

    @Test
    void saysWhereAKeyOfTheMachineBelongs() throws IOException {
        assertMistake(
                "a.yaml:2: brokerIP1 belongs to a machine", "settings:\n  brokerIP1: 127.0.0.1");
        assertMistake("each node's node.conf", "settings: {stateDir: /data}");
        assertMistake("secrets.conf", "settings: {initAuthenticationUser: hush}");
        assertMistake("did you mean 'fileReservedTime'?", "settings: {fileReserveTime: 96}");
        assertMistake("maxMessageSize is wrong, expected", "settings: {maxMessageSize: big}");
        assertMistake(
                "messageDelayLevel is wrong, expected", "settings: {messageDelayLevel: soon}");
        assertMistake(
                "a.yaml:3: setting 'deleteWhen' is declared differently",
                "settings: {deleteWhen: 04}\n---\nsettings: {deleteWhen: 05}");
    }

    @Test
    void warnsOfAnEmptyFile() throws IOException {
        cluster.assertFails(0, "a.yaml' is empty", apply(""));
    }

    private static String lines(int count, String line) {
        return IntStream.range(0, count)
                .mapToObj(i -> line.replace("#", Integer.toString(i)) + "\n")
                .collect(Collectors.joining());
    }

    private void assertMistake(String expected, String text) throws IOException {
        CommandLineRun run = cluster.run(apply(text));
        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().contains(expected), run::err);
        assertFalse(run.err().contains("Exception"), run::err);
    }

    private String dryRun(String text) throws IOException {
        return cluster.done(apply(text) + " --dryRun");
    }

    private String apply(String text) throws IOException {
        return "apply -f " + file("a.yaml", text);
    }

    private Path file(String name, String text) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.writeString(folder.resolve(name), text);
    }
}
