package io.apogeemq.admin.cli.setup;

import static io.apogeemq.admin.cli.CommandLineRun.assertDone;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.admin.cli.CommandLineRun;
import io.apogeemq.admin.cli.Context;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.access.Credentials;
import io.apogeemq.common.error.MqException;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.node.NodeFiles;
import io.apogeemq.remoting.protocol.admin.NewCertificate;
import io.apogeemq.remoting.tls.Certificates;
import io.apogeemq.remoting.tls.CertifiedKey;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.OwnCertificate;
import io.apogeemq.remoting.tls.Pem;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsException;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command against NameServers that have the files of nodes. */
@Live
class RenewCertificatesTest {
    private static final List<String> NODES = List.of("127.0.0.1", "localhost");

    @TempDir Path folder;
    private final List<EventLoops> loops = new ArrayList<>();
    private final List<NamesrvServer> servers = new ArrayList<>();
    private boolean isGuarded = true;
    private String mode = "enforcing";

    @AfterEach
    void stop() {
        servers.forEach(NamesrvServer::close);
        loops.forEach(EventLoops::close);
    }

    @Test
    @GateOnly
    void runningNodesTakeNewCertificatesAndACaNearItsEndIsExtended() throws IOException {
        CertifiedKey ca = Certificates.newAuthority("apogeemq-ca-old", 20);
        start(new Authority.Own(ca, ca.chain(), 10));
        Files.writeString(folder.resolve("admin/ca.key"), Pem.of(ca.key()));
        Files.writeString(folder.resolve("admin/certificates.conf"), "sharedNames=mq.example.com");

        CommandLineRun run = renew();

        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.err().contains("The CA was extended"), run.err());
        var extended = Pem.certificates(folder.resolve("admin/ca.pem"));
        assertTrue(extended.get(0).getNotAfter().toInstant().isAfter(inDays(7000)));
        assertEquals(0, extended.get(0).getBasicConstraints());
        assertTrue(served().stream().allMatch(inDays(729)::isBefore));
        for (String node : NODES) {
            assertEquals(extended, Pem.certificates(folder.resolve(node).resolve(NodeFiles.CA)));
            CertifiedKey.read(keysIn(node)).requireAccepted(node, ca.chain());
            CertifiedKey.read(keysIn(node)).requireAccepted("mq.example.com", ca.chain());
        }
    }

    @Test
    void aSharedNameStaysUntilItIsTakenFromItsFile() throws IOException {
        TestAuthority ca = startWithBrought();
        String brought = folder.resolve("first").toString();
        assertEquals(1, renew("--certificates", brought, "--sharedName", "typo").exitCode());
        ca.issue("node", "127.0.0.1", "localhost", "mq.example.com");
        assertDone(renew("--certificates", brought, "--sharedName", "mq.example.com"));
        ca.issue("node", "127.0.0.1", "localhost");

        CommandLineRun without = renew("--certificates", brought);

        assertTrue(without.err().contains("is not for 'mq.example.com'"), without::toString);
        CertifiedKey.read(keysIn("localhost"))
                .requireAccepted("mq.example.com", Pem.certificates(ca.certificate()));
        Files.writeString(folder.resolve("admin/certificates.conf"), "");
        assertEquals(2, renew("--certificates", brought).exitCode());
        Files.writeString(folder.resolve("admin/certificates.conf"), "sharedNames=\r\n");
        assertDone(renew("--certificates", brought));
    }

    @Test
    void aStoppedNodeGetsFilesToCopy() throws IOException {
        TestAuthority ca = startWithBrought();
        var next = CertifiedKey.read(ca.issue("node", inDays(90), "127.0.0.1", "localhost"));
        servers.remove(1).close();

        CommandLineRun run = renew("--certificates", folder.resolve("first").toString());

        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("not renewed: localhost;"), run.err());
        assertEquals(next.expiry(), served().get(0));
        assertEquals(next, CertifiedKey.read(keysIn("admin/renewed/localhost")));
    }

    @Test
    void filesToCopyKeepTheAuthoritiesThatOnlyTheNodesHave() throws IOException {
        startWithBrought();
        Path trust = folder.resolve("127.0.0.1/tls/ca.pem");
        Path standby = new TestAuthority(folder.resolve("standby"), "standby").certificate();
        Path retired = new TestAuthority(folder.resolve("retired"), "retired").certificate();
        Files.writeString(trust, Files.readString(standby), StandardOpenOption.APPEND);
        Files.writeString(
                folder.resolve("admin/ca.pem"),
                Files.readString(retired),
                StandardOpenOption.APPEND);
        servers.remove(1).close();

        assertDone(renew("--filesOnly", "--certificates", folder.resolve("first").toString()));

        assertEquals(
                Pem.certificates(trust),
                Pem.certificates(folder.resolve("admin/renewed/localhost/tls/ca.pem")));
    }

    @Test
    void noNodeChangesItsAuthorityUntilAllTrustTheNewOne() throws IOException {
        startWithBrought();
        List<Instant> before = served();
        Path second = folder.resolve("second");
        TestAuthority other = new TestAuthority(second, "ca");
        other.issue("node", inDays(90), "127.0.0.1", "localhost");

        for (String file :
                List.of("admin/ca.pem", "127.0.0.1/tls/ca.pem", "localhost/tls/ca.pem")) {
            assertEquals(1, renew("--certificates", second.toString()).exitCode(), file);
            assertEquals(before, served());
            Files.writeString(
                    folder.resolve(file),
                    Files.readString(other.certificate()),
                    StandardOpenOption.APPEND);
        }

        assertDone(renew("--certificates", second.toString()));
        assertTrue(served().stream().allMatch(inDays(89)::isBefore));
    }

    @Test
    void aServerTakesNeitherAnotherNameNorAnotherAuthority() throws IOException {
        TestAuthority ca = startWithBrought();
        String stranger =
                Files.readString(new TestAuthority(folder.resolve("second"), "ca").certificate());
        var next = CertifiedKey.read(ca.issue("next", "elsewhere", "127.0.0.1"));
        String pem = Pem.of(next.key()) + Pem.of(next.chain());
        OwnCertificate own = loops.get(0).tls().ownCertificate();

        assertThrows(TlsException.class, () -> own.replace("elsewhere", pem, stranger, false));
        own.replace("127.0.0.1", pem, stranger, false);

        assertEquals(
                Pem.certificates(ca.certificate()),
                Pem.certificates(folder.resolve("127.0.0.1/tls/ca.pem")));
    }

    @Test
    void aWriteThatFailsHalfWayLeavesAPairThatStarts() throws IOException {
        TestAuthority ca = startWithBrought();
        CertifiedKey before = CertifiedKey.read(keysIn("localhost"));
        ca.issue("node", "127.0.0.1", "localhost");
        Files.createDirectories(folder.resolve("localhost/tls/node.key.tmp/obstacle"));

        CommandLineRun run = renew("--certificates", folder.resolve("first").toString());

        assertTrue(run.err().contains("can't be saved"), run.err());
        assertEquals(before, CertifiedKey.read(keysIn("localhost")));
    }

    @Test
    void aServerThatChecksNoPasswordsTakesNoCertificate() throws IOException {
        isGuarded = false;
        startWithBrought().issue("node", inDays(90), "127.0.0.1", "localhost");
        List<Instant> before = served();

        CommandLineRun run = renew("--certificates", folder.resolve("first").toString());

        assertTrue(run.err().contains("--filesOnly"), run::toString);
        assertEquals(before, served());
    }

    @Test
    void aPermissiveServerTakesACertificateButOnlyOverTls() throws IOException {
        mode = "permissive";
        TestAuthority ca = startWithBrought();
        var next = CertifiedKey.read(ca.issue("node", inDays(90), "127.0.0.1", "localhost"));
        var offer =
                new NewCertificate(
                        "127.0.0.1",
                        Pem.of(next.key()) + Pem.of(next.chain()),
                        Files.readString(ca.certificate()),
                        false);
        String address = "127.0.0.1:" + servers.get(0).port();

        assertDone(renew("--certificates", folder.resolve("first").toString()));

        assertEquals(List.of(next.expiry(), next.expiry()), served());
        try (var plain = AdminClient.connect(address, new Credentials("admin", "hush"))) {
            var refused =
                    assertThrows(
                            MqException.class,
                            () -> plain.nameServers().installCertificate(address, offer));
            assertTrue(refused.getMessage().contains("only over TLS"), refused.getMessage());
        }
    }

    private TestAuthority startWithBrought() throws IOException {
        TestAuthority ca = new TestAuthority(folder.resolve("first"), "ca");
        ca.issue("node", inDays(10), "127.0.0.1", "localhost");
        start(new Authority.Brought(folder.resolve("first"), Pem.certificates(ca.certificate())));
        return ca;
    }

    private void start(Authority authority) throws IOException {
        NewFiles files = new NewFiles();
        files.add(Path.of("admin/ca.pem"), Pem.of(authority.trusted()));
        NODES.forEach(
                node ->
                        NodeFolder.addCertificates(
                                files,
                                Path.of(node),
                                authority.trusted(),
                                authority.issue(node, SharedNames.NONE)));
        files.writeInto(folder);
        List<String> addresses = NODES.stream().map(this::startNameServer).toList();
        Files.write(
                folder.resolve("admin/context.conf"),
                List.of(
                        "namesrvAddr=" + String.join(";", addresses),
                        "accessKey=admin",
                        "secretKey=hush",
                        "tlsClientTrustCertPath=ca.pem"));
    }

    private String startNameServer(String node) {
        Map<String, String> tls =
                Map.of(
                        "tls.server.mode",
                        mode,
                        "tls.enable",
                        "true",
                        "tls.server.certPath",
                        keysIn(node).certificate().toString(),
                        "tls.server.keyPath",
                        keysIn(node).key().toString(),
                        "tls.client.trustCertPath",
                        folder.resolve(node).resolve(NodeFiles.CA).toString());
        var io = new EventLoops("io", 1, EventLoops.Transport.AUTO, TlsSettings.of(tls));
        loops.add(io);
        var server =
                new NamesrvServer(
                        NamesrvConfig.of(
                                folder.resolve(node),
                                Map.of(
                                        "bindAddress",
                                        "127.0.0.1",
                                        "listenPort",
                                        "0",
                                        "authorizationEnabled",
                                        Boolean.toString(isGuarded),
                                        "initAuthenticationUser",
                                        "{\"username\":\"admin\",\"password\":\"hush\"}")),
                        io);
        servers.add(server);
        io.tls().prepare();
        server.start();
        return node + ":" + server.port();
    }

    private KeyFiles keysIn(String name) {
        Path own = folder.resolve(name);
        return new KeyFiles(own.resolve(NodeFiles.CERTIFICATE), own.resolve(NodeFiles.KEY));
    }

    /** When the certificates end that the next clients get. */
    private List<Instant> served() {
        return loops.stream().map(it -> it.tls().certificateExpiry().orElseThrow()).toList();
    }

    private CommandLineRun renew(String... options) {
        return CommandLineRun.in(
                Map.of(Context.VARIABLE, folder.resolve("admin").toString()),
                Stream.concat(Stream.of("renewCertificates"), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days));
    }
}
