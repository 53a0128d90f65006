package io.apogeemq.remoting.machine;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What goes on while the io threads of brokers are blocked, as by a hung disk. */
@Live
class HungIoThreadsTest {
    private static final int ANSWERED = 1;
    private static final int QUEUED = 2;
    private static final int BLOCKING = 3;

    private final EventLoops loops = new EventLoops("io", 4, EventLoops.Transport.AUTO);
    private final EventLoops routing = loops.separateRouting();
    private final Machine machine = new ForwardingMachine(Machine.of(loops)) {};
    private final Semaphore entered = new Semaphore(0);
    private final Semaphore disk = new Semaphore(0);

    @AfterEach
    void stop() {
        disk.release(100);
        loops.close();
    }

    @Test
    void nameServersAreServedAndCalled() {
        loops.group().forEach(this::block);

        assertTrue(
                call(machine.routingClient(ConnectionListener.NONE), serve(routing), ANSWERED)
                        .join()
                        .isSuccess());
    }

    @Test
    void controllersNeedNeitherTheThreadsNorTheMemoryOfClients() {
        loops.group().forEach(this::block);
        routing.group().forEach(this::block);
        for (Holding holding : Holding.values()) {
            loops.budget().own().add(holding, 2 * loops.budget().limit(holding));
        }

        assertTrue(
                call(machine.controlClient(), serve(loops.control()), QUEUED).join().isSuccess());
    }

    @Test
    void aStallLastsAsLongAsItsRequest() {
        var answer = call(machine.controlClient(), serve(loops), BLOCKING);
        entered.acquireUninterruptibly();
        awaitStall(Duration.ofMillis(50));

        disk.release();
        answer.join();

        await().atMost(PATIENCE)
                .during(Duration.ofMillis(200))
                .until(() -> machine.ioStallNanos() == 0);
    }

    @Test
    void aThreadThatGetsToItsNextTaskIsNotStalled() {
        EventExecutor thread = loops.group().next();
        block(thread);
        thread.execute(this::write);
        awaitStall(Duration.ofMillis(50));

        disk.release();
        entered.acquireUninterruptibly();

        assertEquals(0, machine.ioStallNanos());
    }

    @Test
    void newConnectionsGoToAThreadThatWorksOrAreClosed() throws IOException {
        RemotingServer server = serve(loops);
        loops.group().forEach(this::block);
        await().atMost(PATIENCE).until(loops::areAllHung);
        try (Socket socket = connect(server)) {
            assertEquals(-1, socket.getInputStream().read());
        }

        disk.release();
        await().atMost(PATIENCE).until(() -> !loops.areAllHung());

        for (int i = 0; i < 4; i++) {
            assertTrue(call(machine.controlClient(), server, ANSWERED).join().isSuccess());
        }
    }

    @Test
    void aConnectionOnItsWayToAnotherThreadEndsWithItsServer() throws IOException {
        RemotingServer server = serve(loops);
        loops.group().forEach(this::block);
        try (Socket socket = connect(server)) {
            await().atMost(PATIENCE).until(this::hasPendingTask);

            server.close();
            disk.release(4);

            assertEquals(-1, socket.getInputStream().read());
        }
    }

    private boolean hasPendingTask() {
        return StreamSupport.stream(loops.group().spliterator(), false)
                .anyMatch(it -> ((SingleThreadEventExecutor) it).pendingTasks() > 0);
    }

    private void awaitStall(Duration least) {
        await().atMost(PATIENCE).until(() -> machine.ioStallNanos() > least.toNanos());
    }

    private void block(EventExecutor thread) {
        thread.execute(this::write);
        entered.acquireUninterruptibly();
    }

    private void write() {
        entered.release();
        disk.acquireUninterruptibly();
    }

    private RemotingServer serve(EventLoops threads) {
        ProcessorTable table =
                ProcessorTable.builder()
                        .on(ANSWERED, (request, reply) -> reply.succeed())
                        .on(QUEUED, (request, reply) -> reply.succeed(), threads.group())
                        .on(
                                BLOCKING,
                                (request, reply) -> {
                                    write();
                                    reply.succeed();
                                })
                        .build();
        var config = new ServerConfig("127.0.0.1", List.of(0), 100, ConnectionOptions.DEFAULT);
        var server = new RemotingServer(config, threads, table, ConnectionListener.NONE);
        server.start();
        return server;
    }

    private static Socket connect(RemotingServer server) throws IOException {
        var socket = new Socket("127.0.0.1", server.port());
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    private static CompletableFuture<Response> call(
            Caller client, RemotingServer server, int code) {
        return client.call(
                        "127.0.0.1:" + server.port(),
                        RemotingCommand.request(code, CommandHeader.EMPTY),
                        PATIENCE)
                .thenApply(Response::take);
    }
}
