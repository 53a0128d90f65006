package io.apogeemq.testkit;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Slow;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The two jars that applications put beside libraries of their own. */
@Slow
class ShadedJarsIT {
    private static final String JAR = "-" + System.getProperty("apogeemq.version") + ".jar";
    private static final String KIT = "target/apogeemq-testkit" + JAR;
    private static final String CLIENT = "../../client/shaded/target/apogeemq-client-shaded" + JAR;
    private static final Path PEER = Path.of("../e2e/peers/rocketmq4/target/classpath.txt");

    @Test
    void containNothingThatAnotherJarCouldHave() throws IOException {
        assertEquals(List.of(), entriesOutside(KIT, "io/apogeemq/testkit/.*"));
        assertEquals(
                List.of(),
                entriesOutside(
                        CLIENT,
                        "io/apogeemq/(client|common|remoting|shaded)/.*"
                                + "|META-INF/native/libio_apogeemq_shaded_netty_.*"));
    }

    /** The kit has only parts of some modules. */
    @Test
    void theKitHasEachClassOfOursThatItCanReach() throws IOException {
        Pattern ours =
                Pattern.compile(
                        "io/apogeemq/(?!testkit/shaded/(?!io/apogeemq))[a-z0-9/]+/[A-Z][\\w$]*");
        Set<String> reached = new HashSet<>(Set.of("io/apogeemq/testkit/EmbeddedBroker"));
        Deque<String> open = new ArrayDeque<>(reached);
        try (ZipFile zip = new ZipFile(KIT)) {
            while (!open.isEmpty()) {
                String name = open.pop();
                ZipEntry entry = zip.getEntry(name + ".class");
                assertNotNull(entry, name);
                ours.matcher(new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1))
                        .results()
                        .map(MatchResult::group)
                        .filter(reached::add)
                        .forEach(open::add);
            }
        }
    }

    @Test
    void haveTheLicenceAndNameWhatTheyBundle() throws IOException {
        Pattern library = Pattern.compile("META-INF/maven/(?:[^/]*\\.)?([^/.]+)/.*");
        for (String jar : List.of(KIT, CLIENT)) {
            try (ZipFile zip = new ZipFile(jar)) {
                assertNotNull(zip.getEntry("META-INF/LICENSE"), jar);
                byte[] text =
                        zip.getInputStream(zip.getEntry("META-INF/NOTICE.txt")).readAllBytes();
                String notice = new String(text, UTF_8).toLowerCase(Locale.ROOT);
                zip.stream()
                        .map(entry -> library.matcher(entry.getName()))
                        .filter(Matcher::matches)
                        .forEach(it -> assertTrue(notice.contains(it.group(1)), it.group()));
            }
        }
    }

    @Test
    void workBehindApachesClientWithItsOldLibraries(@TempDir Path folder) throws Exception {
        List<String> classPath = new ArrayList<>();
        classPath.add("target/old-libraries/*"); // Netty 4.1 and zstd-jni 1.5.2
        for (String jar : Files.readString(PEER).trim().split(File.pathSeparator, -1)) {
            if (!Path.of(jar).getFileName().toString().matches("(netty|zstd|logback)-.*")) {
                classPath.add(jar); // with lz4-java 1.8
            }
        }

        String printed = run(folder, classPath, ShadedApplication.class.getName());

        for (CompressionType type : CompressionType.values()) {
            assertTrue(printed.contains(type + " arrived"), printed);
        }
        try (EventLoops unshaded = new EventLoops("io", 1, EventLoops.Transport.AUTO)) {
            assertTrue(printed.contains("transport " + unshaded.transport()), printed);
        }
    }

    @Test
    void workWithTheOldestLibrariesThatTheManualNames(@TempDir Path folder) throws Exception {
        String printed =
                run(
                        folder,
                        List.of("target/oldest-of-applications/*"),
                        "org.junit.platform.console.ConsoleLauncher",
                        "--fail-if-no-tests",
                        "--select-class=" + ApplicationLibrariesTest.class.getName());

        assertTrue(printed.contains(" 1 tests successful"), printed);
        // The broker and the guards of telemetry survive such errors, and only log them.
        assertFalse(printed.contains("NoSuchMethodError"), printed);
        assertFalse(printed.contains("telemetry failed"), printed);
    }

    /** Runs a program with these libraries and the two jars, and returns what it has printed. */
    private static String run(Path folder, List<String> libraries, String... program)
            throws IOException, InterruptedException {
        List<String> classPath = new ArrayList<>(libraries);
        classPath.addAll(List.of(CLIENT, KIT, "target/test-classes"));
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-Djava.io.tmpdir=" + folder,
                                "-Dio.netty.transport.noNative=true", // not meant for our copy
                                "-cp",
                                String.join(File.pathSeparator, classPath)));
        command.addAll(List.of(program));
        Path output = folder.resolve("output");

        Process application =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertTrue(application.waitFor(2, TimeUnit.MINUTES), "the application did not end");
        } finally {
            application.destroyForcibly();
        }

        String printed = Files.readString(output);
        assertEquals(0, application.exitValue(), printed);
        return printed;
    }

    private static List<String> entriesOutside(String jar, String allowed) throws IOException {
        try (ZipFile zip = new ZipFile(jar)) {
            return zip.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .filter(name -> !name.matches(allowed))
                    .filter(
                            name ->
                                    !name.matches(
                                            "META-INF/(MANIFEST.MF|maven/.*|LICENSE.*|NOTICE.*)"))
                    .toList();
        }
    }
}
