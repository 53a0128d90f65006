package io.apogeemq.remoting.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.server.ServerConfig;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Requests arrive in the order in which they were made, by whichever threads. */
@Live
class RequestOrderTest {
    @Test
    void aRequestOfTheIoThreadDoesNotOvertakeAnEarlierOne() throws Exception {
        BlockingQueue<Integer> arrived = new LinkedBlockingQueue<>();
        RequestProcessor note = (request, reply) -> arrived.add(request.code());
        ProcessorTable table = ProcessorTable.builder().on(1, note).on(2, note).on(3, note).build();
        try (EventLoops loops = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
                RemotingServer server =
                        new RemotingServer(
                                ServerConfig.onPort(0), loops, table, ConnectionListener.NONE);
                RemotingClient client =
                        new RemotingClient(
                                ClientConfig.DEFAULT,
                                loops,
                                ProcessorTable.NONE,
                                ConnectionListener.NONE)) {
            server.start();
            String address = "127.0.0.1:" + server.port();
            client.oneway(address, request(1));
            assertEquals(1, arrived.poll(30, TimeUnit.SECONDS));
            Connection connection = client.openConnection(address).orElseThrow();

            connection
                    .ioThread()
                    .execute(
                            () -> {
                                CompletableFuture.runAsync(() -> connection.oneway(request(2)))
                                        .join();
                                connection.oneway(request(3));
                            });

            assertEquals(2, arrived.poll(30, TimeUnit.SECONDS));
            assertEquals(3, arrived.poll(30, TimeUnit.SECONDS));
        }
    }

    private static RemotingCommand request(int code) {
        return RemotingCommand.request(code, CommandHeader.EMPTY);
    }
}
