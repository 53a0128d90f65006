package io.apogeemq.admin.cli.setup;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.admin.operations.CommandFailed;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.common.Slow;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.config.ConfigFile;
import io.apogeemq.node.ClusterPlan;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.node.NodeSettings;
import io.apogeemq.node.Plan;
import io.apogeemq.node.Replacements;
import io.apogeemq.node.Zones;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Slow
class InitClusterTest {
    private static final List<String> NODES = List.of("1-mq.example", "192.0.2.7", "2001:db8::7");

    @TempDir static Path generated;
    private static CommandLineRun first;

    @TempDir Path folder;

    @BeforeAll
    static void generate() {
        first = init(generated, "--nodes", "1-MQ.example, 192.0.2.7,[2001:DB8:0::7]");
        assertDone(first);
    }

    @Test
    void eachNodeGetsItsSettingsAndACertificateForItsNameOnly() throws IOException {
        var trusted = Pem.certificates(generated.resolve("admin/ca.pem"));
        for (String node : NODES) {
            Path own = generated.resolve(NodeFolder.of(node));
            CertifiedKey key =
                    CertifiedKey.read(
                            new KeyFiles(
                                    own.resolve(NodeFiles.CERTIFICATE),
                                    own.resolve(NodeFiles.KEY)));

            key.requireAccepted(node, trusted);
            assertThrows(TlsException.class, () -> key.requireAccepted("other.example", trusted));
            assertEquals(-1, key.certificate().getBasicConstraints());
            assertEquals(
                    List.of(
                            "nodeName=" + node,
                            "nodes=" + String.join(",", NODES),
                            "replicaSets=3"),
                    Files.readAllLines(own.resolve(NodeFiles.SETTINGS)).stream()
                            .filter(it -> it.matches("\\w.*"))
                            .toList());
        }
        assertEquals(NODES, Context.read(generated.resolve("admin")).nodes());
    }

    @Test
    void sharedNamesAreInTheCertificateAndTheConsoleAndWhatIsPrinted() throws IOException {
        CommandLineRun run =
                init(
                        folder,
                        "--nodes",
                        "mq1",
                        "--sharedName",
                        "MQ.example.com",
                        "--sharedName",
                        "192.0.2.9,mq1,2001:db8::9");

        assertDone(run);
        Path own = folder.resolve("mq1");
        CertifiedKey key =
                CertifiedKey.read(
                        new KeyFiles(
                                own.resolve(NodeFiles.CERTIFICATE), own.resolve(NodeFiles.KEY)));
        for (String name : List.of("mq1", "mq.example.com", "192.0.2.9", "2001:db8::9")) {
            key.requireAccepted(name, Pem.certificates(folder.resolve("admin/ca.pem")));
        }
        assertTrue(
                Files.readString(own.resolve(NodeFiles.SETTINGS))
                        .contains("\nconsoleHosts=mq.example.com,"));
        assertTrue(
                run.out().contains("endpoints: \"mq.example.com:8081\", sslEnabled: true"),
                run.out());
        assertTrue(run.out().contains("https://mq.example.com:8280"), run.out());
    }

    @Test
    void saysThatNodeJsNeedsAName() {
        CommandLineRun run = init(folder.resolve("cluster"), "--nodes", "127.0.0.1");

        assertTrue(run.out().contains("Node.js 26 refuses"), run::toString);
        assertFalse(first.out().contains("Node.js 26"), first.out());
    }

    @Test
    void withoutASharedNameNoSdkIsGivenAListOfNames() {
        assertTrue(first.out().contains(".setEndpoints(\"1-mq.example:8081\")"), first.out());
        assertTrue(first.out().contains("renewCertificates --sharedName"), first.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ",", "mq:8081", "https://mq", "*.example.com", "a,ip:10.0.0.1"})
    void refusesASharedNameThatIsNoHost(String name) {
        CommandLineRun run = init(folder.resolve("cluster"), "--nodes", "a", "--sharedName", name);

        assertEquals(2, run.exitCode(), run.err());
        assertTrue(run.err().contains("--sharedName"), run.err());
        assertFalse(Files.exists(folder.resolve("cluster")));
    }

    @Test
    void secretsAreForTheOwnerAndOnlyTheAdministratorCanSign() throws IOException {
        String password = Credentials.read(generated.resolve("admin/context.conf")).secretKey();
        Path caKey = generated.resolve("admin/ca.key");

        assertFalse(first.out().contains(password));
        for (var file : contents(generated).entrySet()) {
            Path path = file.getKey();
            if (file.getValue().contains(password) || path.toString().endsWith(".key")) {
                assertEquals(
                        "rw-------",
                        PosixFilePermissions.toString(Files.getPosixFilePermissions(path)),
                        path::toString);
            }
            assertEquals(path.equals(caKey), file.getValue().contains(Files.readString(caKey)));
        }
    }

    @Test
    void aSecondRunChangesNothing() throws IOException {
        Map<Path, String> before = contents(generated);

        CommandLineRun again = init(generated, "--nodes", "a,b,c");

        assertTrue(again.err().contains("never overwritten"), again.err());
        assertEquals(before, contents(generated));
    }

    @Test
    void aFailureHalfWayLeavesNothing() throws IOException {
        NewFiles files = new NewFiles();
        files.addSecret(Path.of("mq1/key"), "secret");
        files.addSecret(Path.of("mq2/key"), "secret");
        Files.createDirectory(folder.resolve("mq2"));

        assertThrows(CommandFailed.class, () -> files.writeInto(folder));

        assertEquals(List.of("mq2"), List.of(folder.toFile().list()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",",
                "a,b",
                "a,b,A",
                "::1,0::1,c",
                "../a",
                "a:9876",
                "a_b",
                "10.0.0.256",
                "fe80::1%eth0",
                "0.0.0.0",
                "Admin"
            })
    void refusesNodesThatCannotWork(String nodes) {
        CommandLineRun run = init(folder.resolve("cluster"), "--nodes", nodes);

        assertEquals(2, run.exitCode(), run.err());
        assertFalse(Files.exists(folder.resolve("cluster")));
    }

    @Test
    void takesBroughtCertificatesButNoKeyThatLiesAmongThem() throws IOException {
        TestAuthority ca = new TestAuthority(folder, "ca");
        ca.intermediate("team").issue("node", "*.mq.example");
        ca.issue("c", "c");
        String stray = Files.readString(generated.resolve("admin/ca.key"));
        Files.writeString(ca.certificate(), stray, StandardOpenOption.APPEND);
        Path dir = folder.resolve("cluster");

        assertDone(
                init(
                        dir,
                        "--nodes",
                        "a.mq.example,b.mq.example,c",
                        "--replicaSets",
                        "1",
                        "--certificates",
                        folder.toString()));

        assertEquals(2, Pem.certificates(dir.resolve("b.mq.example/tls/node.pem")).size());
        assertTrue(Files.readAllLines(dir.resolve("c/node.conf")).contains("replicaSets=1"));
        assertFalse(contents(dir).values().stream().anyMatch(it -> it.contains(stray)));
    }

    @Test
    void checksTheLastBroughtCertificateBeforeItWritesAnything() throws IOException {
        TestAuthority ca = new TestAuthority(folder, "ca");
        ca.issue("a");
        ca.issue("b");
        assertBroughtIsRefused("needs c.pem and c.key");
        ca.issue("c", "d");
        assertBroughtIsRefused("is not for 'c'");
        ca.issue("c", Instant.now().minusSeconds(60));
        assertBroughtIsRefused("expired at");
        new TestAuthority(folder, "other").issue("c");
        assertBroughtIsRefused("is not trusted");
        Files.writeString(ca.issue("c").key(), Files.readString(folder.resolve("a.key")));
        assertBroughtIsRefused("is not the key");
    }

    @Test
    void refusesACertificateWhoseNameOnlyJavaFinds() {
        TestAuthority ca = new TestAuthority(folder, "ca");
        ca.issue("node", "a", "b");

        ca.issueWithoutNames("c");
        assertBroughtIsRefused("c.pem' has no alternative name for 'c'");
        ca.issue("c", "192.0.2.7");
        assertBroughtIsRefused("c.pem' has no alternative name for 'c'");
    }

    @Test
    void refusesAuthoritiesWithoutTheirRoot() throws IOException {
        TestAuthority root = new TestAuthority(folder, "root");
        TestAuthority ca = root.intermediate("ca");
        ca.issue("node", "a", "b", "c");
        Path namesake = new TestAuthority(folder.resolve("other"), "root").certificate();

        assertBroughtIsRefused("ca.pem' lacks a valid root");
        Files.writeString(ca.certificate(), Files.readString(namesake), StandardOpenOption.APPEND);
        assertBroughtIsRefused("ca.pem' lacks a valid root");
        Files.writeString(
                ca.certificate(), Files.readString(root.certificate()), StandardOpenOption.APPEND);
        assertDone(
                init(
                        folder.resolve("cluster"),
                        "--nodes",
                        "a,b,c",
                        "--certificates",
                        folder.toString()));
    }

    private void assertBroughtIsRefused(String reason) {
        CommandLineRun run =
                init(
                        folder.resolve("cluster"),
                        "--nodes",
                        "a,b,c",
                        "--certificates",
                        folder.toString());
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains(reason), run.err());
        assertFalse(Files.exists(folder.resolve("cluster")));
    }

    @Test
    void theUnitWaitsForEachStoreAndHandsTheFolderToItsUser() throws IOException {
        List<String> unit = Files.readAllLines(generated.resolve("192.0.2.7/apogeemq.service"));

        String own = "/var/lib/apogeemq/192.0.2.7";
        for (String set : List.of("broker-a", "broker-b", "broker-c")) {
            assertTrue(
                    unit.contains("RequiresMountsFor=" + own + "/data/" + set + "/commitlog"), set);
        }
        assertTrue(unit.contains("ExecStartPre=-+/bin/chown -hR apogeemq " + own + "/"));
        assertTrue(unit.contains("StateDirectory=apogeemq/192.0.2.7"));
    }

    @Test
    void theUnitWaitsForAStateDirAndMayWriteThere() throws IOException {
        assertDone(init(folder, "--nodes", "mq1", "--stateDir", "/mnt/mq"));

        List<String> unit = Files.readAllLines(folder.resolve("mq1/apogeemq.service"));
        assertTrue(
                Files.readAllLines(folder.resolve("mq1/node.conf")).contains("stateDir=/mnt/mq"));
        assertTrue(
                unit.containsAll(
                        List.of(
                                "RequiresMountsFor=/mnt/mq/data/broker-a/commitlog",
                                "ReadWritePaths=/mnt/mq",
                                "ExecStartPre=-+/bin/chown -hR apogeemq /var/lib/apogeemq/mq1/ /mnt/mq/data /mnt/mq/logs")),
                unit::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "relative",
                "/with space",
                "/100%",
                "/a\nUser=root",
                "/home/mq",
                "/tmp",
                "/a/../root"
            })
    void refusesAStateDirThatTheUnitCannotUse(String stateDir) {
        CommandLineRun run = init(folder, "--nodes", "mq1", "--stateDir", stateDir);

        assertTrue(run.err().contains("must be an absolute path"), run.err());
        assertTrue(Files.notExists(folder.resolve("mq1")));
    }

    @Test
    void theUnitOfAReplacementFollowsTheSettingsThatItKeeps() throws IOException {
        var files = new NewFiles();
        String kept = "stateDir=/mnt/mq/\narchiveLocation=/mnt/archive\n";

        NodeFolder.addSettings(
                files,
                Plan.unrecorded(new ClusterPlan(List.of("mq4")), Replacements.NONE),
                "mq4",
                ConfigFile.parse("", kept));
        files.writeInto(folder);

        List<String> unit = Files.readAllLines(folder.resolve("mq4/apogeemq.service"));
        assertTrue(
                unit.containsAll(List.of("ReadWritePaths=/mnt/mq", "ReadWritePaths=-/mnt/archive")),
                unit::toString);
    }

    @Test
    void nodesThatAreListedZoneByZoneBeginSafe() {
        CommandLineRun run = init(folder, "--nodes", "mq1@a,mq2@a,mq3@b,mq4@c");

        assertDone(run);
        NodeSettings node = NodeSettings.read(folder.resolve("mq3"), Map.of(), List.of());
        var zones = new Zones(Map.of("mq1", "a", "mq2", "a", "mq3", "b", "mq4", "c"));
        assertEquals("b", node.zone());
        assertTrue(node.recorded().isDone() && zones.isSafe(node.plan()), node.recorded()::text);
        assertTrue(run.out().contains("mq3 runs 4 brokers"), run.out());
    }

    @Test
    void aClusterBesideAnotherTakesItsOwnNames() throws IOException {
        assertDone(
                init(
                        folder,
                        "--nodes",
                        "mq1",
                        "--clusterName",
                        "Nodes",
                        "--replicaSetPrefix",
                        "mq"));

        BrokerConfig broker =
                NodeSettings.read(folder.resolve("mq1"), Map.of(), List.of()).brokers().get(0);
        assertEquals("mq-a", broker.values().text(BrokerConfigKeys.BROKER_NAME));
        assertEquals("Nodes", broker.values().text(BrokerConfigKeys.BROKER_CLUSTER_NAME));
        assertEquals(Optional.of("Nodes"), Context.read(folder.resolve("admin")).clusterName());
        assertTrue(
                Files.readString(folder.resolve("mq1/apogeemq.service")).contains("/data/mq-a/"));
        for (String wrong : List.of("a_b", "a.b", "a b", "ü", "x".repeat(41))) {
            assertEquals(
                    2,
                    init(folder.resolve("other"), "--nodes", "mq1", "--replicaSetPrefix", wrong)
                            .exitCode(),
                    wrong);
        }
    }

    @Test
    void aWrongOrMissingZoneWritesNothing() throws IOException {
        Map.of(
                        "mq3",
                        "mq3@ZONE",
                        "mq3@",
                        "must have",
                        "mq3@c@d",
                        "must have",
                        "@c",
                        "names no machine",
                        "mq3@A",
                        "only in case",
                        "mq1@c",
                        "is repeated")
                .forEach(
                        (third, reason) -> {
                            CommandLineRun run = init(folder, "--nodes", "mq1@a,mq2@b," + third);
                            assertTrue(
                                    run.exitCode() != 0 && run.err().contains(reason), run.err());
                        });

        assertEquals(Map.of(), contents(folder));
    }

    private static CommandLineRun init(Path dir, String... options) {
        return CommandLineRun.in(
                Map.of(Context.VARIABLE, dir.resolve("admin").toString()),
                Stream.concat(Stream.of("initCluster", "--dir", dir.toString()), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Map<Path, String> contents(Path dir) throws IOException {
        Map<Path, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(dir)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Files.readString(file));
            }
        }
        return contents;
    }
}
