package io.apogeemq.broker.relay;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.client.Response;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.transport.ConnectionOptions;
import io.apogeemq.remoting.transport.EventLoops;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The requests of consumers between two roles of a broker with little memory. */
@Live
class HeldRequestsTest {
    private final HeldRequests held = new HeldRequests();
    private final MemoryBudget budget = new MemoryBudget(256 << 20, 256 << 20);
    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO, budget);
    private final RemotingServer server =
            new RemotingServer(
                    new ServerConfig("127.0.0.1", List.of(0), 10, ConnectionOptions.DEFAULT),
                    loops,
                    ProcessorTable.builder()
                            .on(RequestCode.PULL_MESSAGE, held::add)
                            .on(RequestCode.WHO_AM_I, (request, reply) -> reply.succeed())
                            .build(),
                    ConnectionListener.NONE);
    private final RemotingClient client =
            new RemotingClient(
                    ClientConfig.DEFAULT, loops, ProcessorTable.NONE, ConnectionListener.NONE);

    @AfterEach
    void stop() {
        client.close();
        server.close();
        loops.close();
    }

    @Test
    void aPullForEachOfTwelveThousandQueuesWaitsAndTakesNoPlaceOfOtherWork() {
        server.start();
        call(RequestCode.WHO_AM_I).join();
        var pulls = Stream.generate(() -> call(RequestCode.PULL_MESSAGE)).limit(12_000).toList();
        call(RequestCode.WHO_AM_I).join(); // so all have arrived
        long queued = budget.all().bytes(Holding.QUEUED_WORK);

        held.release((request, reply) -> reply.succeed());

        assertEquals(0, pulls.stream().filter(it -> !it.join().isSuccess()).count());
        assertEquals(0, queued);
    }

    private CompletableFuture<Response> call(int code) {
        return client.call(
                        "127.0.0.1:" + server.port(),
                        RemotingCommand.request(code, CommandHeader.EMPTY),
                        PATIENCE)
                .thenApply(Response::take);
    }
}
