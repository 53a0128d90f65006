package io.apogeemq.broker;

import static io.apogeemq.common.Deadlines.PATIENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Workers;
import io.apogeemq.remoting.client.Caller;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.machine.ForwardingMachine;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.protocol.offset.QueryConsumerOffsetRequestHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.store.file.StoreFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker has just restarted with one message, and all threads of one of its pools are blocked. */
@Live
class BlockedThreadsTest {
    private final MemoryBudget budget = new MemoryBudget(256 << 20, 256 << 20);
    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO, budget);
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final Map<String, Runnable> blockers = new ConcurrentHashMap<>();
    private final Map<String, Workers> pools = new ConcurrentHashMap<>();
    private final Machine machine =
            new ForwardingMachine(Machine.of(loops, Clock.SYSTEM)) {
                @Override
                public Workers workers(String name, int threads, int queueCapacity) {
                    Workers pool = super.workers(name, threads, queueCapacity);
                    blockers.put(
                            name,
                            () -> {
                                for (int i = 0; i < threads; i++) {
                                    pool.execute(released::join);
                                }
                            });
                    pools.put(name, pool);
                    return pool;
                }
            };
    private final Caller client = machine.client();
    private BrokerServer broker;

    @BeforeEach
    void restart(@TempDir Path directory) {
        try (var before = new BrokerFixture(directory)) {
            before.send("T", 0);
            before.awaitVisible("T", 0, 1);
        }
        broker = new BrokerServer(BrokerFixture.config(directory), machine, StoreFiles.onDisk());
        broker.start();
    }

    @AfterEach
    void stop() {
        released.complete(null);
        client.close();
        broker.close();
        loops.close();
    }

    @Test
    void slavesAndConsumersPassToolsThatHaveTakenAllPlaces() {
        blockers.get("admin").run();
        budget.own().add(Holding.QUEUED_WORK, budget.limit(Holding.QUEUED_WORK) * 2);
        var tool = call(RequestCode.GET_ALL_TOPIC_CONFIG, CommandHeader.EMPTY);
        assertEquals(
                ResponseCode.SYSTEM_BUSY,
                call(RequestCode.GET_ALL_TOPIC_CONFIG, CommandHeader.EMPTY).join().code());

        assertSucceeds(
                call(
                        RequestCode.ATTACH_REPLICA,
                        new AttachReplicaRequestHeader(
                                "SampleCluster", "brk-a", 1, "127.0.0.1:1", 0, 0, false)));
        assertSucceeds(call(RequestCode.FETCH_STATE, out -> out.put("withTables", true)));
        assertSucceeds(call(RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY));
        assertSucceeds(queryOffset(0));
        assertSucceeds(pull(0));
        released.complete(null);
        assertSucceeds(tool);
    }

    @Test
    void aSlaveThatComesBetweenTwoRolesIsNotToldOfAnOverload() {
        pools.get("replication").close();

        assertEquals(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                call(RequestCode.FETCH_STATE, CommandHeader.EMPTY).join().code());
    }

    @Test
    void thousandsOfFirstPullsWaitForTheDiskAndHoldNobodyElseUp() {
        blockers.get("cold-read").run();
        List<CompletableFuture<Answer>> pulls = Stream.generate(() -> pull(0)).limit(5000).toList();

        assertEquals(ResponseCode.PULL_NOT_FOUND, pull(1).join().code());
        assertEquals(0, pulls.stream().filter(CompletableFuture::isDone).count());
        assertSucceeds(queryOffset(1));
        assertSucceeds(call(RequestCode.GET_ALL_TOPIC_CONFIG, CommandHeader.EMPTY));
        released.complete(null);
        pulls.forEach(BlockedThreadsTest::assertSucceeds);
        assertEquals(0, budget.all().bytes(Holding.WAITING_PULLS));
    }

    @Test
    void theEndOfARoleDoesNotWaitForQueuedReads() {
        blockers.get("cold-read").run();
        var queued = pull(0);
        assertEquals(ResponseCode.PULL_NOT_FOUND, pull(1).join().code());

        Workers pool = pools.get("cold-read");
        var closing = CompletableFuture.runAsync(pool::close);
        while (pool.tryExecute(() -> {})) {
            pull(1).join();
        }
        released.complete(null);
        closing.join();

        assertEquals(ResponseCode.PULL_RETRY_IMMEDIATELY, queued.join().code());
    }

    @Test
    void theBudgetStillLimitsThePullsThatWaitForTheDisk() {
        blockers.get("cold-read").run();
        budget.setLimit(Holding.WAITING_PULLS, 64 << 10);
        budget.setLimit(Holding.QUEUED_WORK, 64 << 10);
        List<CompletableFuture<Answer>> pulls = Stream.generate(() -> pull(0)).limit(100).toList();

        assertEquals(ResponseCode.SYSTEM_BUSY, pulls.get(99).join().code());
    }

    private CompletableFuture<Answer> queryOffset(int queueId) {
        return call(
                RequestCode.QUERY_CONSUMER_OFFSET,
                new QueryConsumerOffsetRequestHeader("New", "T", queueId, true));
    }

    private CompletableFuture<Answer> pull(long offset) {
        return call(RequestCode.PULL_MESSAGE, BrokerFixture.pullHeader("T", 0, offset, "TAG", "*"));
    }

    private CompletableFuture<Answer> call(int code, CommandHeader header) {
        return client.call(broker.address(), RemotingCommand.request(code, header), PATIENCE)
                .thenApply(Answer::of);
    }

    private static void assertSucceeds(CompletableFuture<Answer> call) {
        assertEquals(ResponseCode.SUCCESS, call.join().code(), call.join().remark());
    }
}
