package io.apogeemq.e2e.scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The environment chooses the JVM's options, and where the scripts write. */
@GateOnly
class ScriptEnvironmentIT {
    private static final Path FOLDER = Install.folderFor(ScriptEnvironmentIT.class);

    private static final String WITHOUT_DATA_OF_ROCKETMQ = "-Duser.home=.";

    private static Install install;
    private static int runs;

    @BeforeAll
    static void unpack() throws IOException {
        install = Install.in(FOLDER.resolve("install"));
        // Unlike permissions, files in place of the directories stop root, too.
        Files.createFile(install.home().resolve("data"));
        Files.createFile(install.home().resolve("logs"));
        Files.writeString(FOLDER.resolve("options"), "# -Xmx1g\n-XX:+UseG1GC\n");
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_OPT, '', '', 128, Serial",
        "JAVA_OPT, -Xms512m -Xmx512m, '', 512, Serial",
        "JAVA_OPT, -Xms1G, '', 1024, Serial",
        "JAVA_OPT, -Xms65536k, '', 128, Serial",
        "JAVA_OPT, -Xmn256m, '', 512, Serial",
        "JAVA_OPT, '', -XX:+UseG1GC, 128, G1",
        "JAVA_OPT, -Xmx1g -XX:+UseParallelGC, -Xmx512m -XX:+UseG1GC, 512, G1",
        "JAVA_OPT, -XX:MaxRAM=1g -XX:MaxRAMPercentage=50, '', 512, Serial",
        "JAVA_OPT, @options, '', 128, G1",
        "JAVA_OPT, -XX:NewSize=256m, '', 512, Serial",
        "JAVA_OPT, -XX:MaxRAM=2g -XX:InitialRAMPercentage=25, '', 512, Serial",
        "_JAVA_OPTIONS, -Xms512m -XX:+UseG1GC, -XX:+UseParallelGC, 512, G1",
        "JAVA_TOOL_OPTIONS, -XX:+UseG1GC -Xms512m, '', 512, G1",
        "JDK_JAVA_OPTIONS, -XX:+UseParallelGC, '', 128, Parallel"
    })
    void optionsOfTheOperatorReplaceTheDefaults(
            String variable, String options, String last, long heapMebibytes, String collector) {
        Map<String, String> environment =
                Map.of(
                        variable,
                        options,
                        "JAVA_OPT_EXT",
                        last + " -XX:+PrintCommandLineFlags --dry-run");

        try (OsProcess java = start(environment, "mqadmin")) {
            assertEquals(0, java.awaitExit(Deadline.LONG), java::toString);
            String flags = String.join(" ", java.out());
            assertTrue(flags.contains("-XX:MaxHeapSize=" + (heapMebibytes << 20)), flags);
            assertTrue(flags.contains("-XX:+Use" + collector + "GC"), flags);
        }
    }

    @ParameterizedTest
    @CsvSource({"-XX:ActiveProcessorCount=64, 2", "-XX:CICompilerCount=5, 5"})
    void onlyTheOperatorAddsCompilerThreads(String option, int threads) {
        Map<String, String> environment =
                Map.of(
                        "JAVA_TOOL_OPTIONS",
                        option,
                        "JAVA_OPT_EXT",
                        "-XX:+PrintCommandLineFlags --dry-run");

        try (OsProcess java = start(environment, "mqbroker")) {
            assertEquals(0, java.awaitExit(Deadline.LONG), java::toString);
            String flags = String.join(" ", java.out());
            assertTrue(flags.contains("-XX:CICompilerCount=" + threads + " "), flags);
        }
    }

    @ParameterizedTest
    @CsvSource({"server, true, true", "client, true, false", "zero, false, false"})
    void aJvmGetsNoOptionOfACompilerThatItLacks(String variant, boolean hasFirst, boolean hasSecond)
            throws IOException {
        Path home = FOLDER.resolve("jvm-" + variant);
        Files.createDirectories(home.resolve("lib").resolve(variant));
        Path java = Files.createDirectories(home.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));

        try (OsProcess echo = start(Map.of("JAVA_HOME", home.toString()), "mqadmin")) {
            assertEquals(0, echo.awaitExit(Deadline.LONG), echo::toString);
            String options = String.join(" ", echo.out());
            assertEquals(hasFirst, options.contains("-XX:CICompilerCount="), options);
            assertEquals(hasSecond, options.contains("-XX:FreqInlineSize="), options);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "256, 2, '', -Xmx64m -XX:MaxDirectMemorySize=64m -XX:+UseSerialGC",
        "1024, 64, '', -Xmx256m -XX:MaxDirectMemorySize=256m -XX:+UseSerialGC",
        "6144, 64, '', -Xmx768m -XX:MaxDirectMemorySize=768m -XX:+UseSerialGC",
        "24576, 2, '', -Xmx3072m -XX:MaxDirectMemorySize=3072m -Xms256m -XX:+UseSerialGC",
        "262144, 64, '', -Xmx8192m -XX:MaxDirectMemorySize=8192m -Xms128m -XX:+UseG1GC",
        "262144, 64, -Xmx128m, -XX:MaxDirectMemorySize=256m -XX:+UseSerialGC",
        "262144, 64, -Xms16g -XX:+UseZGC, -Xmx16777216k -XX:MaxDirectMemorySize=16384m -XX:+UseZGC",
        "262144, 64, -XX:ActiveProcessorCount=2, -Xmx8192m -XX:MaxDirectMemorySize=8192m -Xms256m -XX:+UseSerialGC",
        "262144, 64, -XX:MaxRAM=4g, -Xmx512m -XX:MaxDirectMemorySize=512m -XX:+UseSerialGC",
        "6144, 2, -Xmx1g, -XX:MaxDirectMemorySize=1024m -XX:+UseSerialGC",
        "6144, 2, -XX:MaxRAMPercentage=75.0, -XX:MaxDirectMemorySize=704m -XX:+UseSerialGC",
        "6144, 2, -XX:MaxDirectMemorySize=1g, -Xmx768m -XX:+UseSerialGC"
    })
    void aBrokerIsSizedByItsMachine(int mebibytes, int cores, String given, String added) {
        assertSized("broker", mebibytes, cores, given, added);
    }

    @ParameterizedTest
    @CsvSource({
        "256, 1, '', -Xmx64m -XX:MaxDirectMemorySize=64m -XX:+UseG1GC",
        "6144, 2, '', -Xmx768m -XX:MaxDirectMemorySize=768m -Xms128m -XX:+UseG1GC",
        "6144, 2, -Xmx1g -XX:+UseSerialGC, -XX:MaxDirectMemorySize=1024m -XX:+UseSerialGC"
    })
    void aNodeGetsShortPausesOnAnyMachine(int mebibytes, int cores, String given, String added) {
        assertSized("node", mebibytes, cores, given, added);
    }

    private void assertSized(String program, int mebibytes, int cores, String given, String added) {
        String options =
                onMachine(
                        mebibytes,
                        cores,
                        "JAVA_TOOL_OPTIONS='" + given + "'; run_sized " + program + " Main");

        assertEquals(
                added,
                Stream.of(options.split(" ", -1))
                        .filter(it -> it.matches("-Xm.*|-XX:MaxDirect.*|-XX:\\+Use.*GC"))
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvSource({
        "node, always [madvise] never, 2097152, '', true",
        "node, [always] madvise never, 2097152, '', true",
        "node, always madvise [never], 2097152, '', false",
        "node, always [madvise] never, 536870912, '', false",
        "node, always [madvise] never, 2097152, -XX:-UseTransparentHugePages, false",
        "node, always [madvise] never, 2097152, -XX:+UseLargePages, false",
        "broker, always [madvise] never, 2097152, '', false"
    })
    void aNodeTakesHugePagesWhereTheyAreSmallEnough(
            String program, String mode, String bytes, String given, boolean takes)
            throws IOException {
        Path pages = Files.createDirectories(FOLDER.resolve("pages")).toAbsolutePath();
        Files.write(pages.resolve("enabled"), List.of(mode));
        Files.write(pages.resolve("hpage_pmd_size"), List.of(bytes));

        String commands = "huge_pages='%s'; JAVA_TOOL_OPTIONS='%s'; run_sized %s Main";
        String options = onMachine(6144, 2, commands.formatted(pages, given, program));

        assertEquals(takes, options.contains("-XX:+UseTransparentHugePages"), options);
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA_TOOL_OPTIONS",
        "JDK_JAVA_OPTIONS",
        "JAVA_OPT",
        "JAVA_OPT_EXT",
        "_JAVA_OPTIONS"
    })
    void everyVariableOverridesEveryDefault(String variable) {
        List<String> flags =
                List.of(
                        "-XX:ThreadStackSize=1024",
                        "-XX:ReservedCodeCacheSize=67108864",
                        "-XX:+UsePerfData",
                        "-XX:-HeapDumpOnOutOfMemoryError",
                        "-XX:HeapDumpPath=dumps",
                        "-XX:TieredStopAtLevel=4",
                        "-XX:MaxDirectMemorySize=1000000");
        var environment = new HashMap<>(Map.of("JAVA_OPT", "--dry-run"));
        environment.merge(
                variable,
                " -Xlog:gc -XX:+PrintCommandLineFlags " + String.join(" ", flags),
                String::concat);

        try (OsProcess java = start(environment, "mqnamesrv")) {
            assertEquals(0, java.awaitExit(Deadline.LONG), java::toString);
            String printed = String.join(" ", java.out());
            flags.forEach(it -> assertTrue(printed.contains(it), it + " is not in " + printed));
            assertTrue(printed.contains("Using Serial"), printed);
        }
    }

    @ParameterizedTest
    @CsvSource({"max 100000, 64", "150000 100000, 2"})
    void theQuotaOfAContainerLimitsItsCores(String quota, String cores) throws IOException {
        Files.writeString(
                Files.createDirectories(FOLDER.resolve("cgroup/pod")).resolve("cpu.max"),
                quota + "\n");

        assertEquals(
                cores,
                onMachine(
                        1024,
                        64,
                        "least=64; lower_to_cgroup cgroup /pod/broker cores_of_cgroup; echo $least"));
    }

    @ParameterizedTest
    @CsvSource({
        "max, max, '', ''",
        "300000, max, '', -XX:ActiveProcessorCount=3",
        "max, 9223372036854771712, '', ''",
        "300000, 1073741824, '', -XX:ActiveProcessorCount=3 -XX:MaxRAM=1024m",
        "300000, 1073741824, -XX:ActiveProcessorCount=8 -XX:MaxRAM=2g, ''",
        "300000, 1073741824, -XX:-UseContainerSupport, ''"
    })
    void theJvmIsToldTheLimitsOfItsContainer(String quota, String bytes, String given, String added)
            throws IOException {
        Path group = Files.createDirectories(FOLDER.resolve("container"));
        Files.writeString(group.resolve("cpu.max"), quota + " 100000\n");
        Files.writeString(group.resolve("memory.max"), bytes + "\n");
        String commands =
                """
                lower_to_cgroups() { lower_to_cgroup container '' "$2"; }
                java_feature() { echo 17; }
                JAVA_TOOL_OPTIONS='%s'; run_sized node Main
                """;

        assertEquals(
                added,
                Stream.of(onMachine(1024, 3, commands.formatted(given)).split(" ", -1))
                        .filter(it -> it.matches("-XX:(ActiveProcessorCount|MaxRAM)=.*"))
                        .collect(Collectors.joining(" ")));
    }

    @ParameterizedTest
    @CsvSource({"256, ''", "768, started"})
    void aSmallContainerGetsNoSecondJvmForTheClassArchive(int mebibytes, String expected) {
        assertEquals(
                expected,
                onMachine(
                        mebibytes,
                        2,
                        "APOGEE_CLASS_ARCHIVE=on; make_class_archive; echo ${!:+started}; wait"));
    }

    @Test
    void nativeLibrariesAreUnpackedWhereTheyCanRun() {
        String run = "; run_sized broker Main";
        String usable = onMachine(1024, 2, "JAVA_OPT=-Djava.io.tmpdir=." + run);
        String unusable = onMachine(1024, 2, "JAVA_OPT=-Djava.io.tmpdir=missing" + run);

        for (String property : List.of("ZstdTempFolder", "io.netty.native.workdir")) {
            assertFalse(usable.contains(property), usable);
            assertTrue(unusable.matches(".* -D" + property + "=[^=]*/lib/native .*"), unusable);
        }
    }

    /** What the functions of the scripts print on such a machine, with echo for a JVM. */
    private static String onMachine(int mebibytes, int cores, String commands) {
        String script =
                ". \"$0\"; JAVA=echo; available_memory() { echo %d; }; available_cores() { echo %d; }; %s"
                        .formatted(mebibytes, cores, commands);
        runs++;
        try (OsProcess shell =
                OsProcess.start(
                        "run-" + runs,
                        FOLDER,
                        Map.of(),
                        List.of("sh", "-c", script, install.script("mq-env.sh").toString()))) {
            assertEquals(0, shell.awaitExit(Deadline.LONG), shell::toString);
            return String.join(" ", shell.out());
        }
    }

    @ParameterizedTest
    @CsvSource({"25, false", "26, true"})
    void onlyAJavaThatKnowsTheOptionIsAllowedToChangeFinalFields(int java, boolean isGiven) {
        String options = onMachine(1024, 2, "java_feature() { echo " + java + "; }; native_access");

        assertEquals(isGiven, options.contains("--enable-final-field-mutation=ALL-UNNAMED"));
    }

    @Test
    void clusterExplainsAReadOnlyInstallInOneLine() {
        try (OsProcess refused = start(Map.of(), "cluster start 2m-noslave")) {
            assertEquals(2, refused.awaitExit(Deadline.LONG), refused::toString);
            assertEquals(1, refused.err().size(), refused::toString);
            assertTrue(refused.err().get(0).contains("APOGEE_STATE_DIR"), refused::toString);
        }
    }

    @Test
    void oneVariableMovesAllDataAndLogs() {
        String local = " bindAddress=127.0.0.1 brokerIP1=127.0.0.1 mappedFileSizeCommitLog=16m";

        assertWrites("standalone", "--ports auto" + local, "data/store");
        assertWrites("broker", "listenPort=0" + local, "data/store");
        assertWrites(
                "controller",
                "controllerDLegerPeers=n0-127.0.0.1:" + TestPorts.next(),
                "data/controller");
    }

    /** The class archive is made by such a run, in the environment of the server. */
    @Test
    void theQuickstartRunsWithTheTlsVariablesOfTheChart() {
        Map<String, String> environment =
                Map.of(
                        "APOGEE_STATE_DIR",
                        FOLDER.resolve("state of quickstart").toString(),
                        "APOGEE_TLS_SERVER_MODE",
                        "enforcing",
                        "APOGEE_TLS_SERVER_CERT_PATH",
                        FOLDER.resolve("tls.crt").toString(),
                        "APOGEE_TLS_SERVER_KEY_PATH",
                        FOLDER.resolve("tls.key").toString(),
                        "APOGEE_TLS_ENABLE",
                        "true",
                        "APOGEE_TLS_CLIENT_TRUST_CERT_PATH",
                        FOLDER.resolve("ca.crt").toString(),
                        "APOGEE_TLS_CLIENT_VERIFY_HOSTNAME",
                        "false",
                        "JAVA_OPT",
                        "-XX:TieredStopAtLevel=1");

        try (OsProcess run = start(environment, "quickstart --freePorts --messages 10")) {
            assertEquals(0, run.awaitExit(Deadline.LONG), run::toString);
        }
    }

    private static void assertWrites(String program, String arguments, String data) {
        Path state = FOLDER.resolve("state of " + program);
        try (OsProcess server =
                start(
                        Map.of(
                                "APOGEE_STATE_DIR",
                                state.toString(),
                                "JAVA_OPT_EXT",
                                WITHOUT_DATA_OF_ROCKETMQ),
                        "mq" + program + " " + arguments)) {
            server.awaitLine(line -> line.contains(" boot success. "), "that it has started");
            assertEquals(List.of(), server.err());
            assertTrue(Files.isDirectory(state.resolve(data)), data);
            assertTrue(Files.exists(state.resolve("logs/" + program + ".log")), program);
        }
    }

    private static OsProcess start(Map<String, String> environment, String command) {
        Map<String, String> all = new HashMap<>(environment);
        all.put("APOGEE_CLASS_ARCHIVE", "off");
        String[] words = command.split(" ", -1);
        words[0] = install.script(words[0]).toString();
        runs++;
        return OsProcess.start(
                "run-" + runs,
                FOLDER,
                all,
                Stream.concat(Stream.of("sh"), Stream.of(words)).toList());
    }
}
