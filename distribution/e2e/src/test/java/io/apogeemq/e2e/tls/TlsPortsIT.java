package io.apogeemq.e2e.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.GateOnly;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.Install;
import io.apogeemq.e2e.OsProcess;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.JdkPeer;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsMode;
import io.apogeemq.remoting.tls.TlsProbe;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** All ports of {@code mqstandalone}, and {@code mqadmin} as its client. */
@GateOnly
class TlsPortsIT {
    private static final Path FOLDER = Install.folderFor(TlsPortsIT.class);
    private static final String CONSOLE = "The console is at ";

    private final int namesrvPort = TestPorts.next();
    private final int metricsPort = TestPorts.next();
    private final String nameServer = "127.0.0.1:" + namesrvPort;

    @Test
    void enforcingLeavesOnlyTheProbesInPlaintext() throws IOException {
        Path state = FOLDER.resolve("enforcing");
        var authority = new TestAuthority(state, "ca");
        KeyFiles keys = authority.issue("server", "127.0.0.1");
        String conf =
                """
                tlsServerMode=enforcing
                tlsServerCertPath=%s
                tlsServerKeyPath=%s
                """
                        .formatted(keys.certificate(), keys.key());

        try (OsProcess server = standalone(state, conf)) {
            URI console = console(server);
            assertEquals("https", console.getScheme());
            assertStatus(200, get(JdkPeer.plain(metricsPort), "/healthz"));
            assertStatus(403, get(JdkPeer.plain(metricsPort), "/metrics"));
            assertStatus(200, get(JdkPeer.connect(metricsPort), "/metrics"));
            assertStatus(403, get(JdkPeer.plain(console.getPort()), "/"));
            Deadline.await(
                    () -> get(JdkPeer.connect(console.getPort()), "/brokers").contains("secured"),
                    server::toString);

            String plaintext = clusterList(1, Map.of());
            assertTrue(plaintext.contains("the server requires TLS"), plaintext);
            String listed =
                    clusterList(
                            0,
                            Map.of(
                                    "APOGEE_TLS_ENABLE",
                                    "true",
                                    "APOGEE_TLS_CLIENT_TRUST_CERT_PATH",
                                    authority.certificate().toString()));
            assertTrue(listed.contains("secured"), listed);
        }
    }

    @Test
    void aServerLoadsTlsWhenItFirstSeesIt() throws IOException {
        Path state = FOLDER.resolve("default");

        // A gateway would prepare TLS in the background.
        try (OsProcess server = standalone(state, "tls.server.mode=enforcing", "--noGrpc")) {
            assertEquals("http", console(server).getScheme());
            assertStatus(200, get(JdkPeer.plain(metricsPort), "/healthz"));
            String classes = Files.readString(state.resolve("classes"));
            assertFalse(classes.contains(" io.netty.handler.ssl."));
            assertFalse(classes.contains(" sun.security.ssl."));

            TlsProbe probe = TlsProbe.of(nameServer, Deadline.LONG);

            assertEquals(TlsMode.PERMISSIVE, probe.mode());
            assertTrue(probe.isGenerated());
            assertTrue(
                    Files.readString(state.resolve("classes")).contains(" io.netty.handler.ssl."));
        }
    }

    @Test
    void anEnforcingServerDoesNotStartWithoutItsCertificate() throws IOException {
        String conf = "tlsServerMode=enforcing\ntlsServerCertPath=/no/such.pem";

        try (OsProcess server = standalone(FOLDER.resolve("missing"), conf)) {
            assertTrue(server.awaitExit(Deadline.LONG) != 0, server::toString);
            assertEquals(List.of("'/no/such.pem' does not exist"), server.err());
        }
    }

    private OsProcess standalone(Path state, String conf, String... options) throws IOException {
        Path file = Files.writeString(Files.createDirectories(state).resolve("broker.conf"), conf);
        List<String> command = new ArrayList<>();
        command.addAll(List.of("sh", Install.shared().script("mqstandalone").toString()));
        command.addAll(List.of(options));
        command.addAll(List.of("-c", file.toString(), "-n", Integer.toString(namesrvPort)));
        command.addAll(List.of("--consolePort", "0", "listenPort=0", "brokerName=secured"));
        command.addAll(List.of("brokerIP1=127.0.0.1", "brokerIP2=127.0.0.1"));
        command.addAll(List.of("mappedFileSizeCommitLog=16m", "bindAddress=127.0.0.1"));
        command.add("metricsPromExporterPort=" + metricsPort);
        return OsProcess.start(
                "standalone",
                state,
                Map.of(
                        "APOGEE_STATE_DIR", state.toString(),
                        "APOGEE_CLASS_ARCHIVE", "off",
                        "JAVA_OPT_EXT", "-Duser.home=. -Xlog:class+load:file=classes"),
                command);
    }

    private static URI console(OsProcess server) {
        String line = server.awaitLine(it -> it.startsWith(CONSOLE), "of the console");
        return URI.create(line.substring(CONSOLE.length()).split(" ", 2)[0]);
    }

    /** On a busy machine, the first handshake of a new JVM can outlast the tool's timeout. */
    private String clusterList(int exitCode, Map<String, String> tls) {
        var output = new AtomicReference<String>();
        Deadline.await(
                () -> {
                    try (OsProcess tool = startClusterList(tls)) {
                        int actual = tool.awaitExit(Deadline.LONG);
                        output.set(tool.out() + " " + tool.err());
                        if (output.get().contains("no response from")) {
                            return false;
                        }
                        assertEquals(exitCode, actual, tool::toString);
                        return true;
                    }
                },
                output::get);
        return output.get();
    }

    private OsProcess startClusterList(Map<String, String> tls) {
        Map<String, String> environment = new HashMap<>(tls);
        environment.put("APOGEE_STATE_DIR", FOLDER.toString());
        String script = Install.shared().script("mqadmin").toString();
        return OsProcess.start(
                "mqadmin",
                FOLDER,
                environment,
                List.of("sh", script, "clusterList", "-n", nameServer));
    }

    private static String get(Socket socket, String path) throws IOException {
        try (socket) {
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static void assertStatus(int status, String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 " + status), answer);
    }
}
