package io.apogeemq.e2e.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.mqstore.MqStore;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.common.message.Message;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.remoting.protocol.replica.SiteStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Two sites, each with its own NameServer. */
abstract class TwoSites {
    static final int QUEUES = 4;

    @TempDir Path directory;
    BrokerGroup east;
    BrokerGroup west;
    AdminClient admin;
    final List<String> sent = new ArrayList<>();

    @BeforeEach
    void start() {
        east = new BrokerGroup(directory.resolve("east"));
        west = new BrokerGroup(directory.resolve("west"));
        admin = AdminClient.connect(east.nameServers(), it -> it.requestTimeout(Deadline.LONG));
    }

    @AfterEach
    void stop() {
        admin.close();
        west.close();
        east.close();
    }

    private void fillFirstFile(BrokerServer a) {
        try (Producer producer = new Traffic(east.nameServers()).producer()) {
            while (status(a).logEnd() < BrokerGroup.LOG_FILE_BYTES) {
                Traffic.store(producer, Message.builder("Large").body(noise()).build());
            }
        }
    }

    /** Has the active master delete its first log file. */
    void passByRetention(BrokerServer a) {
        fillFirstFile(a);
        until(
                () -> {
                    admin.cluster().deleteExpiredLog(a.address());
                    return !east.rows(a).get("commitLogMinOffset").equals("0");
                });
    }

    static void restore(Path backups, Path store) {
        String[] words = {
            "restore", store.toString(), "--from", backups.resolve("group").toString()
        };
        assertEquals(0, MqStore.run(words, System.out, System.out));
    }

    static byte[] noise() {
        byte[] bytes = new byte[90_000]; // or the producer would compress it
        ThreadLocalRandom.current().nextBytes(bytes);
        return bytes;
    }

    String[] secured(String site, String open, String... more) throws IOException {
        Path key = Files.writeString(directory.resolve(site + ".key"), site.repeat(8));
        Path rules =
                Files.writeString(
                        directory.resolve(site + ".yml"),
                        "accounts:\n- accessKey: legacy\n  secretKey: hush-" + site + "\n");
        return Stream.concat(
                        Stream.of(
                                "authorizationEnabled=true",
                                "migrateAuthFromV1Enabled=true",
                                "plainAclFile=" + rules,
                                "passwordKeyFile=" + key,
                                "authenticationWhitelist=" + open,
                                "authorizationWhitelist=" + open,
                                "initAuthenticationUser={\"username\":\"first\",\"password\":\"hush-first\"}",
                                "innerClientAuthenticationCredentials={\"accessKey\":\"inner\",\"secretKey\":\"hush-inner\"}"),
                        Stream.of(more))
                .toArray(String[]::new);
    }

    String standby() {
        return "standbyOf=" + east.nameServers();
    }

    List<String> send(BrokerGroup site, int count) {
        List<String> bodies = new Traffic(site.nameServers()).send(sent.size(), count);
        sent.addAll(bodies);
        return bodies;
    }

    /** Elects a member as soon as both are in sync. */
    static void elect(BrokerGroup site, int id) {
        String controller = site.controllerAddress();
        site.awaitSuccessor();
        until(
                () ->
                        run(
                                                site,
                                                "electMaster",
                                                "-a",
                                                controller,
                                                "-c",
                                                "Cluster",
                                                "-bn",
                                                "group",
                                                "-b",
                                                "" + id)
                                        .exitCode()
                                == 0);
    }

    void awaitCopied(BrokerServer active, BrokerServer standby) {
        await().atMost(Deadline.LONG)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .untilAsserted(
                        () -> {
                            SiteStatus.Following now = following(standby);
                            assertTrue(now.isConnected(), now::toString);
                            assertEquals(active.address(), now.master());
                            assertFalse(now.problems().toString().contains("caught up"));
                            assertEquals(status(active).logEnd(), status(standby).logEnd());
                            assertTrue(
                                    standby.health().isReady(), () -> standby.health().toString());
                        });
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(Deadline.LONG)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .until(condition);
    }

    SiteStatus status(BrokerServer master) {
        return admin.sites().status(master.address());
    }

    SiteStatus.Following following(BrokerServer standby) {
        return status(standby).following().orElseThrow();
    }

    /** The warnings and worse of doctor, but for those of any open broker. */
    static List<String> findings(BrokerGroup site) {
        return CommandLineRun.json(run(site, "doctor", "--output", "json"))
                .arrayOrEmpty("findings")
                .toObjects(it -> it)
                .stream()
                .filter(it -> !it.requireString("severity").equalsIgnoreCase("note"))
                .map(it -> it.requireString("kind"))
                .toList();
    }

    static String failure(BrokerGroup site, String... words) {
        CommandLineRun run = run(site, words);
        assertEquals(1, run.exitCode(), run::toString);
        return run.err();
    }

    static CommandLineRun run(BrokerGroup site, String... words) {
        return CommandLineRun.in(Map.of("NAMESRV_ADDR", site.nameServers()), words);
    }

    String truncated(String folder) throws IOException {
        var all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory.resolve(folder + "/data/store/truncated"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }
}
