package io.apogeemq.remoting.client;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.remoting.transport.RemotingException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Connections to dead peers and to slow ones. */
@Live
class SilentPeersTest {
    private static final int ECHO = 1000;
    private static final int LATER = 1001;
    private static final Duration SHORT = Duration.ofMillis(50);
    private static final Duration LONG = Duration.ofSeconds(20);

    private final EventLoops loops = new EventLoops("test-io", 2, EventLoops.Transport.AUTO);
    private final BlockingQueue<Reply> waiting = new LinkedBlockingQueue<>();
    private RemotingServer server;
    private FaultyProxy proxy;
    private RemotingClient client;

    @BeforeEach
    void start() {
        ProcessorTable processors =
                ProcessorTable.builder()
                        .on(ECHO, (in, out) -> out.send(RemotingCommand.response(0, "here")))
                        .on(LATER, (request, reply) -> waiting.add(reply))
                        .build();
        server =
                new RemotingServer(
                        ServerConfig.onPort(0), loops, processors, ConnectionListener.NONE);
        server.start();
        proxy = new FaultyProxy(server.port());
        client = newClient(Duration.ofMillis(200));
    }

    private RemotingClient newClient(Duration silenceTimeout) {
        return new RemotingClient(
                new ClientConfig(Duration.ofSeconds(3), silenceTimeout, ConnectionOptions.DEFAULT),
                loops,
                ProcessorTable.NONE,
                ConnectionListener.NONE);
    }

    @AfterEach
    void stop() {
        client.close();
        proxy.close();
        server.close();
        loops.close();
    }

    private CompletableFuture<RemotingCommand> call(int code, Duration timeout) {
        return client.call(
                proxy.address(), RemotingCommand.request(code, CommandHeader.EMPTY), timeout);
    }

    private void assertAnswers() throws Exception {
        RemotingCommand answer = call(ECHO, LONG).get(20, SECONDS);
        assertEquals("here", answer.remark());
        answer.release();
    }

    private static Throwable failure(CompletableFuture<RemotingCommand> call) {
        return assertThrows(ExecutionException.class, () -> call.get(20, SECONDS)).getCause();
    }

    @Test
    void replacesAConnectionToASilentPeer() throws Exception {
        assertAnswers();
        CompletableFuture<RemotingCommand> longPoll = call(LATER, LONG);
        waiting.take();
        proxy.swallowOpenConnections();

        assertInstanceOf(RemotingException.TimedOut.class, failure(call(ECHO, SHORT)));

        assertInstanceOf(RemotingException.Closed.class, failure(longPoll));
        assertAnswers();
        assertEquals(2, proxy.accepted());
    }

    @Test
    void keepsAConnectionWhosePeerIsSlowWithSomeRequests() throws Exception {
        CompletableFuture<RemotingCommand> longPoll = call(LATER, LONG);
        Reply reply = waiting.take();

        for (int i = 0; i < 10; i++) { // longer than the silence timeout
            assertInstanceOf(RemotingException.TimedOut.class, failure(call(LATER, SHORT)));
        }

        assertFalse(longPoll.isDone());
        reply.send(RemotingCommand.response(0, "at last"));
        RemotingCommand answer = longPoll.get(20, SECONDS);
        assertEquals("at last", answer.remark());
        answer.release();
        assertEquals(1, proxy.accepted());
    }

    @Test
    void keepsAConnectionWhoseBytesTakeLong() throws Exception {
        client.close();
        client = newClient(Duration.ofSeconds(1));
        assertAnswers();
        proxy.delay(Duration.ofMillis(300));

        assertInstanceOf(RemotingException.TimedOut.class, failure(call(ECHO, SHORT)));
        assertInstanceOf(RemotingException.TimedOut.class, failure(call(ECHO, SHORT)));

        // Each call is delayed both ways: together over twice the silence timeout.
        for (int i = 0; i < 4; i++) {
            assertAnswers();
        }
        assertEquals(1, proxy.accepted());
    }

    @Test
    void findsAServerThatMovedWhileTheClientWaited() throws Exception {
        assertAnswers();
        try (RemotingServer elsewhere =
                new RemotingServer(
                        ServerConfig.onPort(0),
                        loops,
                        ProcessorTable.builder()
                                .on(ECHO, (in, out) -> out.send(RemotingCommand.response(0, "new")))
                                .build(),
                        ConnectionListener.NONE)) {
            elsewhere.start();
            proxy.swallowOpenConnections();
            proxy.moveTo(elsewhere.port());

            await().until(
                            () -> {
                                try {
                                    RemotingCommand answer = call(ECHO, SHORT).get(20, SECONDS);
                                    answer.release();
                                    return answer.remark().equals("new");
                                } catch (ExecutionException e) {
                                    return false;
                                }
                            });
        }
    }
}
