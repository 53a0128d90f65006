package io.apogeemq.e2e.scripts;

import static io.apogeemq.common.Deadlines.assertFasterThan;
import static io.apogeemq.common.SkipReasons.NOT_SHOWN;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.console.Http;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The start scripts keep to what guides, init scripts and health checks expect: lines on standard
 * output, exit codes, environment variables, any place and any POSIX shell.
 */
@GateOnly
class ScriptsIT {
    private static final Path FOLDER = Install.folderFor(ScriptsIT.class);
    private static final Duration QUICK_STOP = Duration.ofSeconds(2);

    private static Install install;

    private final List<OsProcess> started = new ArrayList<>();
    private final int port = TestPorts.next();
    private int runs;

    @BeforeAll
    static void unpack() {
        install = Install.in(FOLDER.resolve("a folder with spaces"));
        install.awaitClassArchive();
    }

    @AfterEach
    void endProcesses() {
        started.forEach(OsProcess::close);
    }

    @Test
    void aNameServerSaysThatItHasStarted() throws IOException {
        Path config = config("namesrv.conf", "listenPort=" + port);

        OsProcess namesrv = start(Map.of(), "sh", script("mqnamesrv"), "-c", config.toString());

        String access = namesrv.awaitLine(line -> line.contains("behind NAT"), "of access");
        assertEquals(
                List.of(
                        "load config properties file OK, " + config,
                        "The Name Server boot success. serializeType=JSON, address 0.0.0.0:" + port,
                        access),
                namesrv.out());
        assertEquals(List.of(), namesrv.err());
    }

    @Test
    void aBrokerSaysThatItHasStarted() throws IOException {
        Path config = config("broker.conf", brokerSettings("named").toArray(new String[0]));

        OsProcess broker =
                start(
                        Map.of(),
                        "sh",
                        script("mqbroker"),
                        "-n",
                        "127.0.0.1:9;127.0.0.1:10",
                        "-c",
                        config.toString());

        String access = broker.awaitLine(line -> line.contains("behind NAT"), "of access");
        assertEquals(
                List.of(
                        "The broker[named, 127.0.0.1:"
                                + port
                                + "] boot success. serializeType=JSON and name server is"
                                + " 127.0.0.1:9;127.0.0.1:10",
                        access),
                broker.out());
        assertEquals(List.of(), broker.err());
    }

    @Test
    void aBrokerWithoutNameServerSaysNothingOfOne() {
        OsProcess broker = startBroker("lonely", Map.of("NAMESRV_ADDR", ""));

        assertEquals(
                List.of(
                        "The broker[lonely, 127.0.0.1:"
                                + port
                                + "] boot success. serializeType=JSON"),
                broker.out().subList(0, 1));
    }

    @Test
    void standaloneStartsBoth() {
        int namesrvPort = TestPorts.next();
        List<String> words = new ArrayList<>(brokerSettings("both"));
        words.addAll(0, List.of("-n", Integer.toString(namesrvPort), "--consolePort", "0"));
        words.add("grpcServerPort=0");

        OsProcess standalone = startWithWords(Map.of(), "mqstandalone", words);

        String console =
                standalone.awaitLine(
                        line -> line.startsWith("The console is at "), "of the console");
        assertEquals(
                List.of(
                        "The Name Server boot success. serializeType=JSON, address 0.0.0.0:"
                                + namesrvPort,
                        "The broker[both, 127.0.0.1:"
                                + port
                                + "] boot success. serializeType=JSON and name server is"
                                + " 127.0.0.1:"
                                + namesrvPort),
                standalone.out().subList(0, 2));
        assertTrue(new Http(console.replaceFirst(".* ", "")).text("/brokers").contains("both"));
        OsProcess notThere = finished("sh", script("mqshutdown"), "broker");
        assertExit(1, notThere);
        assertEquals(List.of("No mqbroker running."), notThere.out());
        assertTrue(said(notThere).contains("'mqshutdown standalone'"), notThere::toString);
        standalone.terminate();
        assertExit(0, standalone);
    }

    @Test
    void theConsoleOfAGuardedStandaloneWantsASignInAndNoPortOrLogTellsASecret() throws IOException {
        var root = new Credentials("root", "t0ld-passw0rd");
        int metricsPort = TestPorts.next();
        Path state = FOLDER.resolve("guarded");
        Path conf =
                config(
                        "guarded.conf",
                        "authorizationEnabled=true",
                        "initAuthenticationUser={\"username\":\"root\",\"password\":\""
                                + root.secretKey()
                                + "\"}",
                        "metricsPromExporterPort=" + metricsPort);
        List<String> words =
                new ArrayList<>(List.of("-c", conf.toString(), "-n", "0", "--consolePort", "0"));
        words.addAll(brokerSettings("guarded"));
        // The console must not lend the credentials of its process to visitors.
        var environment =
                Map.of(
                        "APOGEE_STATE_DIR",
                        state.toString(),
                        Credentials.ACCESS_KEY_VARIABLE,
                        "root",
                        Credentials.SECRET_KEY_VARIABLE,
                        root.secretKey());
        OsProcess standalone = startWithWords(environment, "mqstandalone", words);
        var console =
                new Http(
                        standalone
                                .awaitLine(
                                        line -> line.startsWith("The console is at "),
                                        "of the console")
                                .replaceFirst(".* ", ""));

        Deadline.await(
                () -> console.get("/api/v1/brokers").statusCode() == 401, standalone::toString);
        assertEquals(
                401,
                console.signIn(new Credentials("passw0rd-as-name", "wr0ng-passw0rd")).statusCode());
        console.as(root).json("/api/v1/topics", "topic=orders");
        var told = new StringBuilder(console.signedIn(root).text("/brokers/guarded/settings"));
        var monitoring = new Http("http://127.0.0.1:" + metricsPort);
        for (String path : List.of("/metrics", "/healthz", "/readyz")) {
            told.append(monitoring.text(path))
                    .append(monitoring.as(new Credentials("a", "b")).text(path));
            assertEquals(405, monitoring.post(path, "").statusCode());
        }
        standalone.terminate();
        assertExit(0, standalone);

        try (Stream<Path> logs = Files.list(state.resolve("logs"))) {
            for (Path log : logs.toList()) {
                told.append(Files.readString(log));
            }
        }
        assertTrue(told.indexOf("console action path=/api/v1/topics user=root") >= 0);
        assertFalse((told + said(standalone)).contains("passw0rd"));
    }

    @ParameterizedTest
    @CsvSource({"24000, 256m", "640, 256m", "512, 192m", "256, 64m", "100, 32m"})
    void aServerTakesNoMoreMemoryThanItsContainerHas(int mebibytes, String share) {
        String shell = ". \"$0\" && memory_within 256 " + mebibytes;

        OsProcess asked = finished("sh", "-c", shell, script("mq-env.sh"));

        assertEquals(List.of(share), asked.out(), asked::toString);
        assertEquals(mebibytes < 192, said(asked).contains("it may be killed"), asked::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqnamesrv", "mqbroker", "mqcontroller", "mqproxy", "mqstandalone"})
    void helpEndsWellAndAWrongOptionDoesNot(String script) {
        OsProcess help = finished("sh", script(script), "-h");
        OsProcess wrong = finished("sh", script(script), "--no-such-option");

        assertAll(
                () -> assertExit(0, help),
                () -> assertTrue(help.out().get(0).contains(script), help::toString),
                () -> assertExit(2, wrong),
                () -> assertTrue(said(wrong).contains("no-such-option"), wrong::toString));
    }

    @ParameterizedTest
    @CsvSource({"mqnamesrv, bindAdress, bindAddress", "mqbroker, flushDiskTyp, flushDiskType"})
    void anUnknownSettingIsRefusedWithTheNearestOne(String script, String key, String nearest)
            throws IOException {
        Path config = config(script + "-unknown.conf", key + "=1");

        OsProcess refused = finished("sh", script(script), "-c", config.toString());

        assertExit(6, refused);
        assertTrue(said(refused).contains("'" + key + "'"), refused::toString);
        assertTrue(said(refused).contains("'" + nearest + "'"), refused::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqnamesrv", "mqbroker"})
    void aMissingSettingsFileIsNamed(String script) {
        OsProcess refused = finished("sh", script(script), "-c", "/no/such/file.conf");

        assertExit(2, refused);
        assertEquals(1, refused.err().size(), refused::toString);
        assertTrue(said(refused).contains("/no/such/file.conf"), refused::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqnamesrv", "mqbroker"})
    void aTakenPortIsNamed(String script) throws IOException {
        List<String> words =
                script.equals("mqbroker") ? brokerSettings("late") : List.of("listenPort=" + port);
        try (ServerSocket holder = new ServerSocket()) {
            holder.bind(new InetSocketAddress((InetAddress) null, port));

            OsProcess refused = finished(command(script, words));

            assertExit(4, refused);
            assertEquals(1, refused.err().size(), refused::toString);
            assertTrue(said(refused).contains("" + port), refused::toString);
        }
    }

    @Test
    void aStoreThatIsInUseIsNamed() {
        startBroker("owner", Map.of());
        List<String> words = new ArrayList<>(brokerSettings("owner"));
        words.add("listenPort=" + TestPorts.next());

        OsProcess refused = finished(command("mqbroker", words));

        assertExit(5, refused);
        assertEquals(1, refused.err().size(), refused::toString);
        assertTrue(said(refused).contains(storeOf("owner")), refused::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mqnamesrv", "mqbroker"})
    void stopsWellAndQuicklyOnSigterm(String script) {
        Duration quickest = Duration.ofDays(1);
        // A busy machine may be slow once or twice.
        for (int i = 0; i < 3 && quickest.compareTo(QUICK_STOP) > 0; i++) {
            OsProcess server =
                    startWithWords(
                            Map.of(),
                            script,
                            script.equals("mqbroker")
                                    ? brokerSettings("stopped")
                                    : List.of("listenPort=" + port));
            long start = System.nanoTime();
            server.terminate();
            assertEquals(0, server.awaitExit(Deadline.LONG), server::toString);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            quickest = took.compareTo(quickest) < 0 ? took : quickest;
        }

        assertFalse(Files.exists(Path.of(storeOf("stopped"), "abort")), "not a clean stop");
        assertFasterThan(QUICK_STOP, quickest);
    }

    @ParameterizedTest
    @ValueSource(strings = {"dash", "bash", "busybox sh"})
    void runsUnderAnyShellFromAnyFolder(String shell) {
        List<String> command = new ArrayList<>(Arrays.asList(shell.split(" ")));
        Assumptions.assumeTrue(
                isOnPath(command.get(0)), NOT_SHOWN + shell + " is not on this machine");
        command.add(script("mqnamesrv"));
        command.add("listenPort=" + port);

        awaitBoot(start(Map.of(), command.toArray(new String[0])));
    }

    @Test
    void runsThroughSymbolicLinks() throws IOException {
        Path folder = Files.createDirectories(FOLDER.resolve("links"));
        Path toScript =
                Files.createSymbolicLink(
                        folder.resolve("run-namesrv"), install.script("mqnamesrv"));
        Path toHome = Files.createSymbolicLink(folder.resolve("current"), install.home());

        OsProcess first = start(Map.of(), toScript.toString(), "listenPort=" + port);
        awaitBoot(first);
        first.close();
        OsProcess second =
                start(Map.of(), toHome.resolve("bin/mqnamesrv").toString(), "listenPort=" + port);
        awaitBoot(second);
    }

    @Test
    void takesTheJavaThatIsAskedFor() {
        OsProcess refused =
                start(Map.of("JAVA_HOME", "/no/such/java"), "sh", script("mqnamesrv"), "-h");
        OsProcess found =
                start(
                        Map.of("JAVA_HOME", System.getProperty("java.home")),
                        "sh",
                        script("mqnamesrv"),
                        "-h");

        assertExit(2, refused);
        assertTrue(said(refused).contains("/no/such/java"), refused::toString);
        assertExit(0, found);
    }

    @Test
    void givesOptionsOfTheEnvironmentToJavaLast() throws IOException {
        Path logs = FOLDER.resolve("logs-elsewhere");
        OsProcess namesrv =
                startWithWords(
                        Map.of(
                                "JAVA_OPT",
                                "-Dfirst=1",
                                "JAVA_OPT_EXT",
                                "-Xmx77m -Dapogeemq.logDir=" + logs.getFileName()),
                        "mqnamesrv",
                        List.of("listenPort=" + port));

        List<String> arguments =
                Arrays.asList(
                        Files.readString(Path.of("/proc/" + namesrv.pid() + "/cmdline"))
                                .split("\0"));
        List<String> heaps = arguments.stream().filter(word -> word.startsWith("-Xmx")).toList();
        assertEquals("-Xmx77m", heaps.get(heaps.size() - 1));
        assertTrue(arguments.indexOf("-Dfirst=1") < arguments.indexOf(heaps.get(0)));
        assertTrue(Files.exists(logs.resolve("namesrv.log")), "no log in the other folder");
    }

    @Test
    void startsMakeAnArchiveOfClassesInTheBackground() {
        Path home = install.home();
        install.awaitClassArchive();
        OsProcess second = start(Map.of(), "sh", script("mqnamesrv"), "listenPort=" + port);
        awaitBoot(second);
        assertEquals(List.of(), second.err());
        Path copy = FOLDER.resolve("copied install");
        assertExit(0, finished("cp", "-r", home.toString(), copy.toString()));
        OsProcess inCopy = finished("sh", copy.resolve("bin/mqadmin").toString(), "help");
        assertTrue(inCopy.out().get(0).startsWith("Administration"), inCopy::toString);
        assertEquals(List.of(), inCopy.err());
    }

    @Test
    void aControllerSaysThatItHasStarted() {
        OsProcess controller =
                startWithWords(
                        Map.of(),
                        "mqcontroller",
                        List.of(
                                "controllerDLegerPeers=n0-127.0.0.1:" + port,
                                "controllerStorePath=" + FOLDER.resolve("controller")));

        String access = controller.awaitLine(line -> line.startsWith("access "), "of access");
        assertEquals(
                List.of("The Controller Server boot success. serializeType=JSON", access),
                controller.out());
        assertTrue(access.contains("this machine and private networks"), access);
        assertEquals(List.of(), controller.err());
        controller.terminate();
        assertExit(0, controller);
    }

    @Test
    void aNameServerWithoutControllerLoadsNothingOfRaft() throws IOException {
        Path classes = FOLDER.resolve("loaded-classes");
        startWithWords(
                Map.of("JAVA_OPT_EXT", "-Xlog:class+load=info:file=" + classes.getFileName()),
                "mqnamesrv",
                List.of("listenPort=" + port));

        String loaded = Files.readString(classes);
        assertTrue(loaded.contains("io.apogeemq.namesrv.NamesrvServer"), "no list of classes");
        assertFalse(loaded.contains("org.apache.ratis"), "Ratis was loaded");
    }

    @Test
    void theArchiveStaysSmall() throws IOException {
        long bytes = Files.size(Path.of(System.getProperty("apogeemq.archive")));

        // 19 MB of it are the client and the test kit in repository/, and 9 MB are the AWS SDK.
        assertTrue(bytes <= 75_000_000, bytes + " bytes");
    }

    @Test
    void mqshutdownStopsTheServersOfThisInstall() throws IOException {
        OsProcess none = finished("sh", script("mqshutdown"), "broker");
        Path elsewhere = Files.createDirectories(FOLDER.resolve("another install"));
        Install another = Install.in(elsewhere);
        OsProcess spared =
                start(
                        Map.of(),
                        "sh",
                        another.script("mqnamesrv").toString(),
                        "listenPort=" + TestPorts.next());
        awaitBoot(spared);
        Path link = Files.createSymbolicLink(FOLDER.resolve("link to the install"), install.home());
        OsProcess broker = startBroker("ours", Map.of("APOGEE_HOME", link.toString()));
        OsProcess namesrv =
                startWithWords(Map.of(), "mqnamesrv", List.of("listenPort=" + TestPorts.next()));

        OsProcess brokerStop = finished("sh", script("mqshutdown"), "broker");
        OsProcess namesrvStop = finished("sh", script("mqshutdown"), "namesrv");

        assertAll(
                () -> assertExit(1, none),
                () -> assertEquals(List.of("No mqbroker running."), none.out()),
                () -> assertExit(0, brokerStop),
                () -> assertSaysThatItStops("mqbroker", broker, brokerStop),
                () -> assertExit(0, broker),
                () -> assertSaysThatItStops("mqnamesrv", namesrv, namesrvStop),
                () -> assertExit(0, namesrv),
                () -> assertTrue(spared.isAlive(), "a server of another install was stopped"));
    }

    @ParameterizedTest
    @CsvSource({
        "mqbroker, broker.BrokerStartup",
        "mqnamesrv, namesrv.NamesrvStartup",
        "mqcontroller, controller.ControllerStartup",
        "mqproxy, proxy.ProxyStartup",
        "mqstandalone, broker.BrokerStartup namesrv.NamesrvStartup",
        "mqnode, broker.BrokerStartup namesrv.NamesrvStartup",
        "mqadmin, ''",
        "mqstore, ''"
    })
    void scriptsForRocketMqFindAServerByItsCommandLine(String script, String classes)
            throws IOException {
        Path jdk = FOLDER.resolve("echo for " + script);
        Path java = Files.createDirectories(jdk.resolve("bin")).resolve("java");
        assertTrue(
                Files.writeString(java, "#!/bin/sh\necho \"$@\"\n").toFile().setExecutable(true));

        OsProcess echo = start(Map.of("JAVA_HOME", jdk.toString()), "sh", script(script));

        assertExit(0, echo);
        assertEquals(
                classes,
                Pattern.compile("org\\.apache\\.rocketmq\\.([\\w.]+)")
                        .matcher(String.join(" ", echo.out()))
                        .results()
                        .map(it -> it.group(1))
                        .collect(Collectors.joining(" ")));
    }

    @Test
    void mqconsoleServesWhatQuickstartKeepsUntilMqshutdown() {
        OsProcess kept =
                start(
                        Map.of(),
                        "sh",
                        script("quickstart"),
                        "--keep",
                        "--freePorts",
                        "--messages",
                        "10");
        String own =
                kept.awaitLine(line -> line.startsWith("The console is at "), "of the console");
        String nameServer =
                kept.awaitLine(line -> line.contains("NAMESRV_ADDR="), "of the NameServer")
                        .replaceFirst(".*=", "");
        OsProcess console =
                start(Map.of("NAMESRV_ADDR", nameServer), "sh", script("mqconsole"), "--port", "0");
        String alone =
                console.awaitLine(line -> line.startsWith("The console is at "), "of the console");

        for (String line : List.of(own, alone)) {
            assertTrue(
                    new Http(line.replaceFirst(".* ", "")).text("/topics").contains("Quickstart"));
        }
        OsProcess stop = finished("sh", script("mqshutdown"), "console");

        assertSaysThatItStops("mqconsole", console, stop);
        assertExit(0, console);
        assertTrue(kept.isAlive());
    }

    @Test
    void mqstoreLooksAtAndRebuildsTheStoreOfABrokerThatHasStopped() throws IOException {
        OsProcess broker = startBroker("verified", Map.of());
        String store = storeOf("verified");

        OsProcess inUse = finished("sh", script("mqstore"), "verify", store);
        broker.terminate();
        assertExit(0, broker);
        OsProcess sound = finished("sh", script("mqstore"), "verify", store);
        OsProcess rebuilt = finished("sh", script("mqstore"), "rebuild", store);
        Files.write(Path.of(store, "checkpoint"), new byte[10]);
        OsProcess damaged = finished("sh", script("mqstore"), "verify", store);
        OsProcess repaired = finished("sh", script("mqstore"), "repair", store);
        OsProcess dumped = finished("sh", script("mqstore"), "dump", store);
        OsProcess wrong = finished("sh", script("mqstore"), "verify");

        assertAll(
                () -> assertExit(2, inUse),
                () -> assertTrue(said(inUse).contains("is in use by process"), inUse::toString),
                () -> assertExit(0, sound),
                () -> assertTrue(sound.out().contains("the store is sound"), sound::toString),
                () -> assertExit(0, rebuilt),
                () -> assertExit(1, damaged),
                () -> assertExit(0, repaired),
                () -> assertExit(0, dumped),
                () -> assertEquals(List.of(), dumped.err()),
                () -> assertExit(2, wrong));
    }

    @Test
    void aServerThatMayNotWriteLogFilesLogsToStandardError() throws IOException {
        Path noFolder = Files.createTempFile("no-folder", "");
        try {
            OsProcess namesrv =
                    startWithWords(
                            Map.of("JAVA_OPT_EXT", "-Dapogeemq.logDir=" + noFolder + "/logs"),
                            "mqnamesrv",
                            List.of("listenPort=" + port));

            assertTrue(
                    namesrv.err().get(0).startsWith("cannot write logs to '" + noFolder),
                    namesrv::toString);
            assertTrue(said(namesrv).contains("NamesrvServer - started"), namesrv::toString);
            namesrv.awaitLine(line -> line.startsWith("access control "), "of access");
            assertEquals(2, namesrv.out().size(), namesrv::toString);
        } finally {
            Files.delete(noFolder);
        }
    }

    private static void assertSaysThatItStops(String name, OsProcess server, OsProcess stop) {
        String process = name + "(" + server.pid() + ")";
        assertEquals(
                List.of(
                        "The " + process + " is running...",
                        "Send shutdown request to " + process + " OK"),
                stop.out().subList(0, 2),
                stop::toString);
    }

    private OsProcess startBroker(String name, Map<String, String> environment) {
        return startWithWords(environment, "mqbroker", brokerSettings(name));
    }

    private OsProcess startWithWords(
            Map<String, String> environment, String script, List<String> words) {
        OsProcess process = start(environment, command(script, words));
        awaitBoot(process);
        return process;
    }

    private String[] command(String script, List<String> words) {
        List<String> command = new ArrayList<>(List.of("sh", script(script)));
        command.addAll(words);
        return command.toArray(new String[0]);
    }

    private List<String> brokerSettings(String name) {
        return List.of(
                "brokerName=" + name,
                "brokerIP1=127.0.0.1",
                "listenPort=" + port,
                "storePathRootDir=" + storeOf(name),
                "mappedFileSizeCommitLog=" + (16 << 20));
    }

    private static String storeOf(String name) {
        return FOLDER.resolve("store of " + name).toString();
    }

    private static Path config(String name, String... lines) throws IOException {
        return Files.write(FOLDER.resolve(name), List.of(lines));
    }

    private static String script(String name) {
        return install.script(name).toString();
    }

    private OsProcess start(Map<String, String> environment, String... command) {
        runs++;
        Map<String, String> all = new HashMap<>(environment);
        all.putIfAbsent("APOGEE_CLASS_ARCHIVE", "off");
        all.putIfAbsent("JAVA_OPT_EXT", "-Duser.home=."); // without data of RocketMQ

        OsProcess process =
                OsProcess.start("run-" + port + "-" + runs, FOLDER, all, List.of(command));
        started.add(process);
        return process;
    }

    private OsProcess finished(String... command) {
        OsProcess process = start(Map.of(), command);
        process.awaitExit(Deadline.LONG);
        return process;
    }

    private static void awaitBoot(OsProcess process) {
        process.awaitLine(line -> line.contains(" boot success. "), "that it has started");
    }

    private static void assertExit(int expected, OsProcess process) {
        assertEquals(expected, process.awaitExit(Deadline.LONG), process::toString);
    }

    private static String said(OsProcess process) {
        return String.join("\n", process.err());
    }

    private static boolean isOnPath(String command) {
        return Arrays.stream(System.getenv("PATH").split(":"))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, command)));
    }
}
