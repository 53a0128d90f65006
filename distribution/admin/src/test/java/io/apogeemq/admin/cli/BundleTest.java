package io.apogeemq.admin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.admin.Inspections;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Action;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.access.Resource;
import io.apogeemq.common.access.Rule;
import io.apogeemq.common.access.Secret;
import io.apogeemq.common.access.UserType;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** A NameServer, a controller and a broker with access control. Every secret begins with {@link #HUSH}. */
@Live
class BundleTest {
    private static final String HUSH = "hush-";
    private static final Credentials ROOT = new Credentials("root", "hush-root");
    private static final Map<String, String> SHARED =
            Map.of(
                    "bindAddress", "127.0.0.1",
                    "authorizationEnabled", "true",
                    "initAuthenticationUser", "{\"username\":\"root\",\"password\":\"hush-root\"}",
                    "innerClientAuthenticationCredentials",
                            "{\"accessKey\":\"in\",\"secretKey\":\"hush-in\"}",
                    "innerClientSecondCredentials",
                            "{\"accessKey\":\"in2\",\"secretKey\":\"hush-in2\"}",
                    "tlsServerKeyPassword", "hush-server-key",
                    "tlsClientKeyPassword", "hush-client-key");
    private static final String ACCOUNTS =
            """
            accounts:
              - accessKey: legacy-etl
                secretKey: hush-acl-file
                admin: false
            """;

    private static final Logger ROOT_LOGGER =
            (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    private static final Logger OURS = (Logger) LoggerFactory.getLogger("io.apogeemq");
    private static final FileAppender<ILoggingEvent> LOG = new FileAppender<>();
    private static final Deque<AutoCloseable> PARTS = new ArrayDeque<>();

    @TempDir static Path home;
    private static EventLoops loops;
    private static String nameServer;
    private static String broker;

    @BeforeAll
    static void start() throws IOException {
        logEverythingToAFile();
        loops = part(new EventLoops("test-io", 2, EventLoops.Transport.AUTO));
        String controller = "127.0.0.1:" + TestPorts.next();
        Map<String, String> settings = new HashMap<>(SHARED);
        settings.putAll(
                Map.of(
                        "listenPort",
                        "0",
                        "controllerDLegerPeers",
                        "n0-" + controller,
                        "controllerDLegerSelfId",
                        "n0"));
        NamesrvConfig config = NamesrvConfig.of(home, settings);
        NamesrvServer routes = part(new NamesrvServer(config, loops));
        routes.start();
        nameServer = "127.0.0.1:" + routes.port();
        part(NamesrvServer.controllerAlone(config, loops)).start();

        List<String> words =
                new ArrayList<>(
                        List.of(
                                "listenPort=" + TestPorts.next(),
                                "brokerIP1=127.0.0.1",
                                "brokerIP2=127.0.0.1",
                                "brokerName=b",
                                "namesrvAddr=" + nameServer,
                                "enableControllerMode=true",
                                "controllerAddr=" + controller,
                                "mappedFileSizeCommitLog=8m",
                                "diskSpaceReserve=64k",
                                "aclEnable=true",
                                "plainAclFile="
                                        + Files.writeString(
                                                home.resolve("plain_acl.yml"), ACCOUNTS),
                                "regionId=https://user:hush-url@region.test",
                                "metricsGrpcExporterHeader=Authorization:hush-header",
                                "tlsServerKeyPasword=hush-misspelt"));
        SHARED.forEach((key, value) -> words.add(key + "=" + value));
        var values = BrokerConfigKeys.SCHEMA.resolver().words(words).resolve();
        values.notice().ifPresent(OURS::warn);
        BrokerServer messages =
                part(
                        new BrokerServer(
                                BrokerConfig.of(
                                        values, Optional.of(home.resolve("broker.conf")), home),
                                Machine.of(loops).awaitingDispatch(),
                                StoreFiles.onDisk()));
        messages.start();
        broker = messages.address();
        Deadline.await(() -> run(ROOT, "clusterList").out().contains(broker), () -> "no broker");
        Deadline.await(() -> messages.health().isReady(), () -> messages.health().toString());
    }

    private static void logEverythingToAFile() {
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(ROOT_LOGGER.getLoggerContext());
        encoder.setPattern("%level %msg%n%ex");
        encoder.start();
        LOG.setContext(ROOT_LOGGER.getLoggerContext());
        LOG.setEncoder(encoder);
        LOG.setFile(home.resolve("server.log").toString());
        LOG.start();
        ROOT_LOGGER.addAppender(LOG);
        OURS.setLevel(Level.DEBUG);
    }

    private static <T extends AutoCloseable> T part(T part) {
        PARTS.push(part);
        return part;
    }

    @AfterAll
    static void stop() throws Exception {
        OURS.setLevel(null);
        ROOT_LOGGER.detachAppender(LOG);
        LOG.stop();
        for (AutoCloseable part : PARTS) {
            part.close();
        }
    }

    @Test
    void hasEveryServerAndNoSecret() throws IOException {
        try (AdminClient admin = AdminClient.connect(nameServer, ROOT)) {
            admin.users().create(broker, "billing", Secret.of("hush-user"), UserType.NORMAL);
            admin.cluster()
                    .updateBrokerConfig(
                            broker, Map.of("regionId", "https://user:hush-later@region.test"));
            Files.writeString(
                    home.resolve("plain_acl.yml"), ACCOUNTS + "  - secretKey: [hush-broken: {\n");
            var inspections = new Inspections(admin.connections(), Deadline.LONG);
            Deadline.await(
                    () -> !inspections.access(broker).rulesProblem().isEmpty(),
                    () -> "the file is not read");
        }
        run(new Credentials("root", "hush-wrong"), "brokerStatus", "-b", broker);
        OURS.warn(
                "a library says: can't reach https://user:hush-logged@host.test with password=hush-too");
        Path credentials =
                Files.writeString(
                        home.resolve("tools.yml"), "accessKey: root\nsecretKey: hush-root\n");
        Path file = home.resolve("all.zip");

        CommandLineRun run =
                CommandLineRun.of(
                        "doctor",
                        "-n",
                        nameServer,
                        "--credentials",
                        credentials.toString(),
                        "--bundle",
                        file.toString());

        Map<String, String> files = read(file);
        assertTrue(run.err().contains(file.toString()), run::toString);
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertFalse(files.get("summary.txt").contains("missing"), files.get("summary.txt"));
        assertTrue(
                files.get("findings.txt").contains("[rules-not-loaded]"),
                files.get("findings.txt"));
        for (String server : List.of("nameserver", "controller", "broker")) {
            assertTrue(
                    files.get(server + "/settings.txt").contains("tlsServerKeyPassword=******"),
                    server);
            assertTrue(
                    files.get(server + "/log.txt").contains("can't reach https://******@host.test"),
                    server);
        }
        assertTrue(files.get("broker/status.txt").contains("apogee.storeState=writable"));
        assertTrue(files.get("controller/replica-sets.json").contains(broker));
        assertTrue(
                WireJson.object(files.get("broker/access.json"))
                        .booleanOr("innerCredentials", false));
        files.forEach(
                (name, text) ->
                        assertEquals(
                                List.of(),
                                text.lines().filter(it -> it.contains(HUSH)).toList(),
                                name));
    }

    @Test
    void onlyASuperUserGetsLogs() throws IOException {
        var reader = new Credentials("reader", "hush-reader");
        try (AdminClient admin = AdminClient.connect(nameServer, ROOT)) {
            admin.users().create(broker, "reader", Secret.of(reader.secretKey()), UserType.NORMAL);
            admin.users()
                    .putRules(
                            broker,
                            "reader",
                            List.of(
                                    Rule.allow(
                                            Resource.parse("Cluster:*"), Action.GET, Action.LIST)));
        }
        Path file = home.resolve("reader.zip");

        run(reader, "doctor", "--bundle", file.toString());

        Map<String, String> files = read(file);
        assertTrue(files.containsKey("broker/status.txt"), files.get("summary.txt"));
        assertTrue(files.keySet().stream().noneMatch(it -> it.endsWith("log.txt")));
        assertTrue(files.get("summary.txt").contains("log.txt is missing: this user may not ask"));
    }

    @Test
    void aServerThatIsDownIsNoted() throws IOException {
        Path file = home.resolve("down.zip");

        CommandLineRun run =
                run(
                        ROOT,
                        "doctor",
                        "--bundle",
                        file.toString(),
                        "--output",
                        "json",
                        "-n",
                        "127.0.0.1:" + TestPorts.next());

        assertEquals("critical", CommandLineRun.json(run).requireString("verdict"));
        assertEquals(5, run.exitCode());
        Map<String, String> files = read(file);
        assertEquals(Set.of("findings.txt", "summary.txt"), files.keySet());
        assertTrue(
                files.get("summary.txt").contains("settings.txt is missing"),
                files.get("summary.txt"));
    }

    @Test
    void replacesNoFileAndFollowsNoLink() throws IOException {
        Path taken = Files.writeString(home.resolve("taken.zip"), "mine");
        Path link = Files.createSymbolicLink(home.resolve("link.zip"), home.resolve("target"));

        for (Path file : List.of(taken, link, home, home.resolve("no/folder.zip"))) {
            CommandLineRun run = run(ROOT, "doctor", "--bundle", file.toString());
            assertEquals(1, run.exitCode(), run::toString);
            assertTrue(run.err().contains("after --bundle"), run::toString);
        }

        assertEquals("mine", Files.readString(taken));
        assertFalse(Files.exists(home.resolve("target")));
    }

    private static CommandLineRun run(Credentials user, String... words) {
        return CommandLineRun.in(
                Map.of(
                        "NAMESRV_ADDR",
                        nameServer,
                        "ROCKETMQ_ACCESS_KEY",
                        user.accessKey(),
                        "ROCKETMQ_SECRET_KEY",
                        user.secretKey()),
                words);
    }

    /** The texts by name, with the folder of a server shortened to its kind. */
    private static Map<String, String> read(Path file) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (var zip = new ZipFile(file.toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                files.put(
                        entry.getName().replaceFirst("_.*/", "/"),
                        new String(
                                zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }
}
