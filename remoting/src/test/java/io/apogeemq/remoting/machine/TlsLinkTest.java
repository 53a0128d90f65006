package io.apogeemq.remoting.machine;

import static io.apogeemq.remoting.machine.EpollLinkTest.inThread;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.tls.KeyFiles;
import io.apogeemq.remoting.tls.TestAuthority;
import io.apogeemq.remoting.tls.TlsSettings;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.epoll.Epoll;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Live
class TlsLinkTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String HOST = "127.0.0.1";
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final List<AutoCloseable> opened = new ArrayList<>();
    private final int port = TestPorts.next();
    @TempDir private Path folder;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable part : opened) {
            part.close();
        }
    }

    @ParameterizedTest
    @CsvSource({"enforcing, true, TLSv1.3", "permissive, true, TLSv1.2", "permissive, false, ''"})
    void carriesALogWithCertificatesOnBothSides(String mode, String tls, String protocol)
            throws IOException {
        var authority = new TestAuthority(folder, "ca");
        Map<String, String> master = authority.settings(authority.issue("master", HOST));
        master.putAll(Map.of("tls.server.mode", mode, "tls.server.need.client.auth", "require"));
        Map<String, String> slave = authority.settings(authority.issue("slave"));
        slave.putAll(Map.of("tls.enable", tls, "tls.protocols", protocol));
        byte[] log = new byte[1_000_003];
        new Random(1).nextBytes(log);
        CompletableFuture<String> served = serve(master, log);

        try (Link link = machine(slave).connect(HOST + ':' + port, PATIENCE)) {
            link.write(ByteBuffer.allocate(8).putLong(0, 77), ByteBuffer.allocate(0));

            assertEquals(77, read(link, Long.BYTES).getLong());
            assertEquals(ByteBuffer.wrap(log), read(link, log.length));
            assertEquals("ok", served.join());
            assertEquals(-1, link.read(ByteBuffer.allocate(1)));
        }
    }

    @Test
    void anOfferDoesNotWaitForThePeerAndAWriteSendsTheRest() throws Exception {
        Ends ends = overEpoll();
        assertTrue(ends.master().readOnIoThread(() -> {}));
        byte[] log = new byte[12 << 20]; // more than the buffers of both sockets
        new Random(1).nextBytes(log);
        ByteBuffer head;
        ByteBuffer body;
        int at = 0;

        do {
            head = ByteBuffer.wrap(log, at, 20);
            body = ByteBuffer.wrap(log, at + 20, 40_000);
            ends.master().offer(head, body);
            at = body.limit();
        } while (!body.hasRemaining());
        ends.master().offer(head, body);
        FutureTask<ByteBuffer> received = inThread(() -> read(ends.slave(), log.length));
        ends.master().write(head, body);
        ends.master().write(ByteBuffer.wrap(log).position(at), NOTHING);

        assertTrue(at > 40_020, "the first offer was taken");
        assertEquals(-1, ByteBuffer.wrap(log).mismatch(received.get()));
    }

    @Test
    void anIoThreadGetsMoreReportsThanOneReadHolds() throws Exception {
        Ends ends = overEpoll();
        ByteBuffer sent = ByteBuffer.allocate(500 * Long.BYTES);
        for (int at = 0; at < sent.limit(); at += Long.BYTES) {
            ends.slave().write(sent.putLong(at, at).slice(at, Long.BYTES), NOTHING);
        }
        ByteBuffer taken = ByteBuffer.allocate(sent.limit());
        var all = new CompletableFuture<ByteBuffer>();
        Runnable reader =
                () -> {
                    try {
                        ByteBuffer few = ByteBuffer.allocate(100);
                        ends.master().read(few);
                        if (!taken.put(few.flip()).hasRemaining()) {
                            all.complete(taken.flip());
                        }
                    } catch (IOException e) {
                        all.completeExceptionally(e);
                    }
                };

        assertTrue(ends.master().readOnIoThread(reader));

        assertEquals(sent, all.get());
        assertEquals(0, ends.master().read(ByteBuffer.allocate(100)));
    }

    private record Ends(Link master, Link slave) {}

    private Ends overEpoll() throws Exception {
        assumeTrue(Epoll.isAvailable());
        var authority = new TestAuthority(folder, "ca");
        Map<String, String> settings = authority.settings(authority.issue("both", HOST));
        settings.put("tls.enable", "true");
        Machine machine = machine(settings, EventLoops.Transport.EPOLL);
        try (Link.Port listening = machine.listen(HOST, port)) {
            FutureTask<Link> accepted =
                    inThread(
                            () -> {
                                Link master = listening.accept();
                                read(master, Long.BYTES);
                                return master;
                            });
            Link slave = machine.connect(HOST + ':' + port, PATIENCE);
            slave.write(ByteBuffer.allocate(Long.BYTES), NOTHING);
            opened.addAll(0, List.of(accepted.get(), slave));
            return new Ends(accepted.get(), slave);
        }
    }

    @Test
    void anEnforcingPortRefusesPlaintext() throws IOException {
        CompletableFuture<String> served =
                serve(Map.of("tls.server.mode", "enforcing"), new byte[1]);

        try (Link link = machine(Map.of()).connect(HOST + ':' + port, PATIENCE)) {
            link.write(ByteBuffer.allocate(8), ByteBuffer.allocate(0));

            assertThrows(IOException.class, () -> read(link, 1));
            assertEquals("it is plaintext, and tls.server.mode is enforcing", served.join());
        }
    }

    @Test
    void aMasterWithAnotherNameIsRefused() throws IOException {
        var authority = new TestAuthority(folder, "ca");
        CompletableFuture<String> served =
                serve(authority.settings(authority.issue("master")), new byte[1]);
        Map<String, String> slave = authority.settings(authority.issue("slave"));
        slave.put("tls.enable", "true");

        var refused =
                assertThrows(
                        IOException.class,
                        () -> machine(slave).connect(HOST + ':' + port, PATIENCE));

        assertTrue(refused.getMessage().contains("is not for '127.0.0.1'"), refused.getMessage());
        assertTrue(!served.join().equals("ok"));
    }

    @Test
    void aPortAcceptsWhetherOrNotItsProcessAnswersHandshakes() throws IOException {
        opened.add(machine(Map.of()).listen(HOST, port));

        assertTrue(machine(Map.of("tls.enable", "true")).isAccepted(HOST + ':' + port, PATIENCE));
    }

    @Test
    void aHandshakeThatIsNotAnsweredEndsWithTheTimeoutOfTheLink() throws IOException {
        opened.add(machine(Map.of()).listen(HOST, port));
        Machine slave = machine(Map.of("tls.enable", "true"));

        var failure =
                assertThrows(
                        IOException.class,
                        () -> slave.connect(HOST + ':' + port, Duration.ofMillis(300)));

        assertEquals("the server did not finish the TLS handshake in time", failure.getMessage());
    }

    @Test
    void aServerConnectsWithItsPreviousFilesHalfWayThroughARenewal() throws IOException {
        var authority = new TestAuthority(folder, "ca");
        Map<String, String> master = authority.settings(authority.issue("master", HOST));
        master.put("tls.server.need.client.auth", "require");
        KeyFiles own = authority.issue("slave");
        Map<String, String> settings = authority.settings(own);
        settings.put("tls.enable", "true");
        Machine slave = machine(settings);
        Link.Port listening = machine(master).listen(HOST, port);
        opened.add(listening);

        for (int i = 0; i < 2; i++) {
            CompletableFuture<String> served = serve(listening, new byte[0]);
            try (Link link = slave.connect(HOST + ':' + port, PATIENCE)) {
                link.write(ByteBuffer.allocate(8), ByteBuffer.allocate(0));
                assertEquals("ok", served.join());
            }
            Files.deleteIfExists(own.key());
        }
        try (var client = (RemotingClient) slave.client()) {
            client.prepareTls();
        }
    }

    /** Answers one link with its first eight bytes and the log; yields "ok" or the failure. */
    private CompletableFuture<String> serve(Map<String, String> settings, byte[] log)
            throws IOException {
        Link.Port listening = machine(settings).listen(HOST, port);
        opened.add(listening);
        return serve(listening, log);
    }

    private static CompletableFuture<String> serve(Link.Port listening, byte[] log) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (Link link = listening.accept()) {
                        link.write(read(link, Long.BYTES), ByteBuffer.wrap(log));
                        return "ok";
                    } catch (IOException e) {
                        return String.valueOf(e.getMessage());
                    }
                },
                task -> new Thread(task, "master").start());
    }

    private Machine machine(Map<String, String> settings) {
        return machine(settings, EventLoops.Transport.NIO);
    }

    private Machine machine(Map<String, String> settings, EventLoops.Transport transport) {
        var loops = new EventLoops("link", 1, transport, TlsSettings.of(settings));
        opened.add(loops);
        return Machine.of(loops);
    }

    private static ByteBuffer read(Link link, int bytes) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        while (buffer.hasRemaining()) {
            if (link.read(buffer) < 0) {
                throw new EOFException();
            }
        }
        return buffer.flip();
    }
}
