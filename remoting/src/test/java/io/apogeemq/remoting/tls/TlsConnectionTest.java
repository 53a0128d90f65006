package io.apogeemq.remoting.tls;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.EventLoops.Transport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Our client against our server: modes, verification, client certificates and renewal. */
@Live
class TlsConnectionTest {
    private static final String HOST = "127.0.0.1";
    private static final String MODE = "tls.server.mode";

    @TempDir private Path folder;
    private TestAuthority authority;
    private ClientTls trusting;

    @BeforeEach
    void createAuthority() {
        authority = new TestAuthority(folder, "ca");
        trusting = ClientTls.trusting(authority.certificate());
    }

    @ParameterizedTest
    @CsvSource({
        "DISABLED,   ok,           tls.server.mode is not disabled",
        "PERMISSIVE, ok,           ok",
        "ENFORCING,  requires TLS, ok"
    })
    void theModeDecidesWhoIsServed(TlsMode mode, String plaintext, String tls) throws IOException {
        try (var port = new EchoPort(Map.of(MODE, mode.name()))) {
            assertOutcome(plaintext, port.attempt(ClientTls.OFF));
            assertOutcome(tls, port.attempt(ClientTls.unverified()));

            TlsProbe probe = TlsProbe.of(port.address(), EchoPort.PATIENCE);
            assertEquals(Optional.empty(), port.loops().tls().certificateExpiry());
            assertEquals(mode, probe.mode());
            assertEquals(mode != TlsMode.DISABLED, probe.isGenerated());
        }
    }

    @Test
    void aPlaintextClientIsRememberedAfterItHasLeft() {
        try (var port = new EchoPort(Map.of())) {
            assertEquals("ok", port.attempt(ClientTls.unverified()));
            assertEquals(Map.of(), port.loops().tls().plaintextPeers().former());

            assertEquals("ok", port.attempt(ClientTls.OFF));

            await().atMost(EchoPort.PATIENCE)
                    .until(() -> port.loops().tls().plaintextPeers().connected().isEmpty());
            assertEquals(Set.of(HOST), port.loops().tls().plaintextPeers().former().keySet());
        }
    }

    @Test
    void theHandshakesOfAControllerDoNotWaitBehindThoseOfClients() {
        var busy = new CompletableFuture<Void>();
        try (var loops = new EventLoops("io", 1, EventLoops.Transport.AUTO);
                var port = new EchoPort(loops.control())) {
            assertTrue(loops.tls().tryExecute(busy::join));

            String outcome = port.attempt(ClientTls.unverified());

            busy.complete(null);
            assertEquals("ok", outcome);
        }
    }

    @Test
    void onlyAConnectionWithinTheProcessGoesWithoutTls() {
        try (var port = new EchoPort(Map.of(MODE, TlsMode.ENFORCING.name()));
                RemotingClient overSocket = port.client(ClientTls.unverified());
                RemotingClient within =
                        overSocket.child(port.loops().group().next(), ProcessorTable.NONE)) {
            assertArrayEquals(new byte[] {1}, port.echo(overSocket, new byte[] {1}).join());
            assertArrayEquals(new byte[] {2}, port.echo(within, new byte[] {2}).join());

            assertTrue(overSocket.openConnection(port.address()).orElseThrow().isEncrypted());
            assertFalse(within.openConnection(port.address()).orElseThrow().isEncrypted());
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = Transport.class,
            names = {"AUTO", "NIO", "IO_URING"})
    void framesOfAnySizeArriveWhole(Transport transport) {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        try (var port = new EchoPort(Map.of(), transport);
                RemotingClient client = port.client(ClientTls.unverified())) {
            List<byte[]> bodies = new ArrayList<>();
            List<CompletableFuture<byte[]>> answers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                byte[] body = new byte[i % 100 == 50 ? 3 << 20 : random.nextInt(1 << (i % 18))];
                random.nextBytes(body);
                bodies.add(body);
                answers.add(port.echo(client, body));
            }

            for (int i = 0; i < bodies.size(); i++) {
                assertArrayEquals(bodies.get(i), answers.get(i).join(), "seed " + seed);
            }
        }
    }

    @Test
    void aChainIsVerifiedUpToItsRoot() {
        KeyFiles keys = authority.intermediate("team").issue("broker", HOST);
        try (var port = new EchoPort(authority.settings(keys))) {
            assertEquals("ok", port.attempt(trusting));
        }
    }

    @Test
    void aCertificateForAnotherNameIsRefused() {
        try (var port = new EchoPort(authority.settings(authority.issue("b", "b.example")))) {
            assertOutcome("is not for '127.0.0.1', but for [b.example]", port.attempt(trusting));
            assertEquals("ok", port.attempt(trusting.withoutHostNameCheck()));
        }
    }

    @Test
    void aServerTrustsItselfUnderAnyAddress() {
        Map<String, String> settings = authority.settings(authority.issue("b", "b.example"));
        settings.put(MODE, "enforcing");
        try (var port = new EchoPort(settings)) {
            assertEquals("ok", port.attempt(port.loops().clientTls()));
        }
    }

    @Test
    void anExpiredCertificateIsRefusedEvenIfItIsTrustedItself() {
        KeyFiles keys = authority.issue("old", Instant.now().minus(1, ChronoUnit.DAYS), HOST);
        try (var port = new EchoPort(authority.settings(keys))) {
            assertOutcome("'CN=old' expired at", port.attempt(trusting));
            assertOutcome("expired at", port.attempt(ClientTls.trusting(keys.certificate())));
        }
    }

    @Test
    void anUnknownIssuerIsRefused() {
        KeyFiles keys = new TestAuthority(folder, "other").issue("broker", HOST);
        try (var port = new EchoPort(authority.settings(keys));
                var generated = new EchoPort(Map.of())) {
            assertOutcome("to the certificate of 'CN=other'", port.attempt(trusting));
            assertOutcome("is not trusted", port.attempt(trusting.withoutHostNameCheck()));
            assertOutcome("the server has generated it", generated.attempt(trusting));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "require,  TLSv1.3, client certificate",
        "require,  TLSv1.2, client certificate",
        "optional, TLSv1.3, ok"
    })
    void clientsProveWhoTheyAre(String need, String protocol, String without) throws IOException {
        Map<String, String> settings = authority.settings(authority.issue("broker", HOST));
        settings.put("tls.server.need.client.auth", need);
        settings.put("tls.protocols", protocol);
        // The name of the trusted issuer, so that the client presents it.
        KeyFiles forged = new TestAuthority(folder.resolve("forged"), "ca").issue("app");
        try (var port = new EchoPort(settings)) {
            assertEquals("ok", port.attempt(trusting.withKeys(authority.issue("app"))));
            assertOutcome(without, port.attempt(trusting));
            assertOutcome("client certificate", port.attempt(trusting.withKeys(forged)));
            assertTrue(TlsProbe.of(port.address(), EchoPort.PATIENCE).expires().isPresent());
        }
    }

    @Test
    void anRsaKeyServesBothVersions() throws IOException {
        try (var port = new EchoPort(authority.settings(authority.issueRsa("broker", HOST)))) {
            assertEquals("ok", port.attempt(trusting));
            for (String protocol : List.of("TLSv1.3", "TLSv1.2")) {
                try (SSLSocket socket = JdkPeer.connect(port.port())) {
                    socket.setEnabledProtocols(new String[] {protocol});
                    socket.startHandshake();
                    assertEquals(protocol, socket.getSession().getProtocol());
                }
            }
        }
    }

    @Test
    void aRenewalCountsOnceBothFilesAreWhole() throws IOException {
        Instant first = Instant.now().plus(10, ChronoUnit.DAYS).truncatedTo(ChronoUnit.SECONDS);
        Instant second = first.plus(90, ChronoUnit.DAYS);
        KeyFiles used = authority.issue("broker", first, HOST);
        KeyFiles next = authority.issue("next", second, HOST);
        try (var log = new CapturedLog();
                var port = new EchoPort(authority.settings(used));
                RemotingClient open = port.client(trusting)) {
            port.echo(open, new byte[1]).join();
            var connection = open.openConnection(port.address());

            Files.writeString(
                    used.certificate(), Files.readString(next.certificate()).substring(0, 200));
            assertEquals(first, expiry(port));
            Files.delete(used.certificate());
            assertEquals(first, expiry(port));
            Files.copy(next.certificate(), used.certificate());
            assertEquals(first, expiry(port));
            assertEquals(first, expiry(port));
            Files.copy(next.key(), used.key(), StandardCopyOption.REPLACE_EXISTING);

            assertEquals(Optional.of(second), port.loops().tls().certificateExpiry());
            assertEquals(second, expiry(port));
            port.echo(open, new byte[1]).join();
            assertEquals(connection, open.openConnection(port.address()));
            List<String> kept =
                    log.warnings().stream().filter(it -> it.startsWith("keeping")).toList();
            assertEquals(3, kept.size(), kept::toString);
            assertOutcome("is incomplete", kept.get(0));
            assertOutcome("does not exist", kept.get(1));
            assertOutcome("is not the key of the certificate", kept.get(2));
        }
    }

    @Test
    void aClientUsesItsRenewedFiles() throws IOException {
        var next = new TestAuthority(folder, "next");
        try (var port = new EchoPort(next.settings(next.issue("broker", HOST)));
                RemotingClient client = port.client(trusting)) {
            assertNotEquals(null, port.echo(client, new byte[1]).handle((it, e) -> e).join());

            Files.writeString(
                    authority.certificate(),
                    Files.readString(authority.certificate())
                            + Files.readString(next.certificate()));

            assertEquals(1, port.echo(client, new byte[1]).join().length);
        }
    }

    @Test
    void aServerWithoutItsFilesServesPlaintextAndTlsOnceTheyAreThere() {
        var missing = new KeyFiles(folder.resolve("late.pem"), folder.resolve("late.key"));
        try (var port = new EchoPort(authority.settings(missing))) {
            assertEquals("ok", port.attempt(ClientTls.OFF));
            assertOutcome("ended the TLS handshake", port.attempt(trusting));

            authority.issue("late", HOST);

            assertEquals("ok", port.attempt(trusting));
        }
    }

    private static Instant expiry(EchoPort port) throws IOException {
        Optional<Instant> expires = TlsProbe.of(port.address(), EchoPort.PATIENCE).expires();
        return expires.orElseThrow();
    }

    private static void assertOutcome(String expected, String outcome) {
        assertTrue(
                expected.equals("ok") ? outcome.equals("ok") : outcome.contains(expected), outcome);
    }
}
