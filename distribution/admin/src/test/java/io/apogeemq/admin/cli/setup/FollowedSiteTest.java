package io.apogeemq.admin.cli.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Planner;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.server.StandaloneServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs initCluster --standbyOf against scripted nodes with a real broker. */
@Live
class FollowedSiteTest {
    private static final List<String> ACTIVE =
            List.of("127.0.23.1", "127.0.23.2", "127.0.23.3", "127.0.23.4");
    private static final String THREE = "--nodes dr1,dr2,dr3";

    @TempDir static Path original;
    private static StandaloneServer broker;
    private static int port;

    @TempDir Path folder;
    private ScriptedNodes nodes;

    @BeforeAll
    static void startBroker() {
        CommandLineRun.assertDone(
                CommandLineRun.in(
                        Map.of(),
                        "initCluster",
                        "--nodes",
                        ACTIVE.get(0),
                        "--dir",
                        original.toString()));
        port = TestPorts.next();
        List<String> words =
                List.of(
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=" + port,
                        "mappedFileSizeCommitLog=16m",
                        "authorizationEnabled=true",
                        "passwordKeyFile=" + original.resolve("admin/password.key"));
        ConfigFile secrets = ConfigFile.read(original.resolve("admin/secrets.conf"));
        var settings = BrokerConfigKeys.SCHEMA.resolver().file(secrets).words(words).resolve();
        broker = StandaloneServer.start(original.resolve("broker"), 0, settings, Optional.empty());
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    /** The context is from the time when the cluster had one node. */
    @BeforeEach
    void startNodes() throws IOException {
        try (Stream<Path> all = Files.walk(original.resolve("admin"))) {
            for (Path path : all.toList()) {
                Files.copy(path, folder.resolve(original.relativize(path)));
            }
        }
        write("admin/context.conf", read("admin/context.conf").replaceAll("tls.*\n", ""));
        nodes = new ScriptedNodes(ACTIVE, List.of("127.0.0.1:" + port));
    }

    @AfterEach
    void stopNodes() {
        nodes.close();
    }

    @Test
    void theStandbyMatchesASiteThatHasGrownAndShrunkAndLacksANode() throws IOException {
        nodes.plan = Planner.remove(nodes.plan, List.of(ACTIVE.get(3)), Zones.NONE);
        nodes.finish();
        nodes.stop(ACTIVE.get(2));
        write("admin/certificates.conf", "sharedNames=mq.example.com");

        CommandLineRun run = init(THREE);

        assertEquals(0, run.exitCode(), run.err());
        for (String name : List.of("dr1", "dr2", "dr3")) {
            Path own = folder.resolve("standby/" + name);
            NodeSettings node = NodeSettings.read(own, Map.of(), List.of());
            String settings = Files.readString(own.resolve("node.conf"));
            assertEquals(name, node.name());
            assertEquals(nodes.plan.now().brokerNames(), node.plan().brokerNames());
            assertTrue(
                    settings.contains("\nstandbyOf=" + nodes.plan.now().nameServers() + "\n"),
                    settings);
            assertTrue(settings.contains("\nmappedFileSizeCommitLog=16"), settings);
            assertTrue(settings.contains("mq.example.com"), settings);
            assertFalse(settings.contains("minInSyncReplicas"), settings);
            assertEquals(read("admin/password.key"), Files.readString(own.resolve("password.key")));
            CertifiedKey.read(
                            new KeyFiles(own.resolve("tls/node.pem"), own.resolve("tls/node.key")))
                    .requireAccepted(name, Pem.certificates(folder.resolve("admin/ca.pem")));
        }
        for (String file : List.of("secrets.conf", "password.key", "ca.pem", "ca.key")) {
            assertEquals(read("admin/" + file), read("standby/admin/" + file), file);
        }
        Context context = Context.read(folder.resolve("standby/admin"));
        assertEquals(List.of("dr1", "dr2", "dr3"), context.nodes());
        assertEquals(
                Credentials.read(folder.resolve("admin/context.conf")),
                Credentials.read(context.file()));
    }

    @Test
    void takesAnotherAuthorityOnceTheActiveSiteTrustsIt() throws IOException {
        var other = new TestAuthority(folder.resolve("issued"), "ca");
        other.issue("node", "dr1", "dr2", "dr3");
        String options = THREE + " --certificates " + folder.resolve("issued");
        assertRefused(options, "first append that authority to '" + folder.resolve("admin/ca.pem"));
        write("admin/ca.pem", read("admin/ca.pem") + read("issued/ca.pem"));

        CommandLineRun run = init(options);

        assertEquals(0, run.exitCode(), run.err());
        assertEquals(2, Pem.certificates(folder.resolve("standby/dr2/tls/ca.pem")).size());
        assertTrue(Files.notExists(folder.resolve("standby/admin/ca.key")));
    }

    @Test
    void refusesMachinesThatDoNotFit() {
        assertRefused("--nodes dr1", "has 4 replica sets");
        assertRefused("--nodes dr1,dr2," + ACTIVE.get(1), "is a node of the active site");
        assertRefused(THREE + " --replicaSets 2", "replicaSets");
    }

    @Test
    void refusesAnOutdatedOrIncompleteFolder() throws IOException {
        write(
                "admin/secrets.conf",
                read("admin/secrets.conf").replace("secretKey\":\"", "secretKey\":\"old"));
        assertRefused(THREE, "secrets.conf' is not what the nodes have");

        Files.delete(folder.resolve("admin/ca.key"));
        assertRefused(THREE, "bring certificates with --certificates");

        Files.delete(folder.resolve("admin/password.key"));
        assertRefused(THREE, "has no password.key");
    }

    @Test
    void refusesASiteThatDoesNotRun() {
        ACTIVE.forEach(nodes::stop);

        assertRefused(THREE, "the active site must run");
    }

    private void assertRefused(String options, String reason) {
        CommandLineRun run = init(options);

        assertNotEquals(0, run.exitCode(), run.out());
        assertTrue(run.err().contains(reason), run.err());
        assertTrue(Files.notExists(folder.resolve("standby")));
    }

    private CommandLineRun init(String options) {
        String line =
                "initCluster --standbyOf %s/admin --dir %1$s/standby %s".formatted(folder, options);
        return CommandLineRun.in(Map.of(), line.split(" "));
    }

    private String read(String file) throws IOException {
        return Files.readString(folder.resolve(file));
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
    }
}
