package io.apogeemq.remoting.machine;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.channel.epoll.Epoll;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Live
class EpollLinkTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final int port = TestPorts.next();
    private final EventLoops loops = new EventLoops("link", 2, EventLoops.Transport.EPOLL);
    private final Machine machine = Machine.of(loops);
    private Link.Port listening;
    private Socket peer;
    private Link link;

    @BeforeAll
    static void needsEpoll() {
        assumeTrue(Epoll.isAvailable());
    }

    @BeforeEach
    void connect() throws IOException {
        listening = machine.listen(HOST, port);
        peer = new Socket(HOST, port);
        link = listening.accept();
        peer.getOutputStream().write(0);
        assertEquals(1, link.read(ByteBuffer.allocate(1)));
    }

    @AfterEach
    void close() throws IOException {
        link.close();
        peer.close();
        listening.close();
        loops.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOfferDoesNotWaitForThePeerAndAWriteSendsTheRest(boolean isDirect) throws Exception {
        byte[] all = new byte[32 << 20]; // more than the buffers of both sockets
        new Random(1).nextBytes(all);
        ByteBuffer bytes =
                isDirect ? ByteBuffer.allocateDirect(all.length).put(0, all) : ByteBuffer.wrap(all);
        ByteBuffer head = bytes.slice(0, 20);
        ByteBuffer body = bytes.slice(20, all.length - 20);

        for (int i = 0; i < 200; i++) {
            link.offer(head, body);
        }
        assertTrue(body.position() > 0 && body.hasRemaining(), body.toString());
        FutureTask<byte[]> received = inThread(() -> peer.getInputStream().readNBytes(all.length));
        link.write(head, body);

        assertEquals(-1, ByteBuffer.wrap(all).mismatch(ByteBuffer.wrap(received.get())));
    }

    @Test
    void theIoThreadThatKeepsOfferingGetsTheAnswers() throws Exception {
        BlockingQueue<Thread> readers = new LinkedBlockingQueue<>();
        assertTrue(link.readOnIoThread(() -> noteReader(readers)));
        assertEquals(0, link.read(ByteBuffer.allocate(1)));

        for (int round = 0; round < 3; round++) {
            for (EventExecutor thread : loops.group()) {
                Thread offering = thread.submit(this::offerMany).get();
                await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(1))
                        .atMost(PATIENCE)
                        .until(
                                () -> {
                                    peer.getOutputStream().write(1);
                                    return readers.take().equals(offering);
                                });
            }
        }
    }

    private void noteReader(BlockingQueue<Thread> readers) {
        try {
            if (link.read(ByteBuffer.allocate(1)) > 0) {
                readers.add(Thread.currentThread());
            }
        } catch (IOException e) {
            link.close();
        }
    }

    private Thread offerMany() throws IOException {
        for (int i = 0; i < 20; i++) {
            link.offer(ByteBuffer.allocateDirect(1), NOTHING);
        }
        return Thread.currentThread();
    }

    @Test
    void closingEndsTheThreadsThatWait() throws Exception {
        FutureTask<?> accepting = waiting(listening::accept);
        FutureTask<?> reading = waiting(() -> link.read(ByteBuffer.allocate(1)));
        FutureTask<?> writing =
                waiting(
                        () -> {
                            link.write(ByteBuffer.allocate(32 << 20), NOTHING);
                            return null;
                        });

        listening.close();
        link.close();

        for (FutureTask<?> task : List.of(accepting, reading, writing)) {
            Throwable cause = assertThrows(ExecutionException.class, task::get).getCause();
            assertInstanceOf(ClosedChannelException.class, cause);
        }
    }

    @Test
    void aClosedPortRefusesAndCanBeOpenedAgainWhileTheIoThreadsAreBusy() throws Exception {
        FutureTask<Void> done = new FutureTask<>(() -> null);
        loops.group().forEach(thread -> thread.submit(() -> done.get()));
        try {
            listening.close();

            assertTrue(machine.isRefused(HOST + ':' + port, PATIENCE));
            listening = machine.listen(HOST, port);
            assertTrue(machine.isAccepted(HOST + ':' + port, PATIENCE));
        } finally {
            done.run();
        }
    }

    @Test
    void closedLinksKeepNoDescriptors() throws IOException {
        long before = descriptors();

        for (int i = 0; i < 100; i++) {
            Socket other = new Socket(HOST, port);
            try (other;
                    Link accepted = listening.accept()) {
                other.getOutputStream().write(0);
                accepted.read(ByteBuffer.allocate(1));
                accepted.readOnIoThread(() -> {});
            }
        }

        await().atMost(PATIENCE).until(() -> descriptors() < before + 20);
    }

    private static long descriptors() throws IOException {
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            return open.count();
        }
    }

    static <T> FutureTask<T> inThread(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task, "peer").start();
        return task;
    }

    private static <T> FutureTask<T> waiting(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "waiting");
        thread.start();
        await().atMost(PATIENCE).until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }
}
