package io.apogeemq.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageType;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.TransactionResolution;
import com.google.protobuf.ByteString;
import io.apogeemq.broker.BrokerConfig;
import io.apogeemq.broker.BrokerServer;
import io.apogeemq.broker.config.BrokerConfigKeys;
import io.apogeemq.client.admin.AdminClient;
import io.apogeemq.common.Live;
import io.apogeemq.common.budget.Account;
import io.apogeemq.common.budget.Holding;
import io.apogeemq.common.budget.MemoryBudget;
import io.apogeemq.common.config.ConfigValues;
import io.apogeemq.common.group.GroupName;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.console.Console;
import io.apogeemq.console.ConsoleConfig;
import io.apogeemq.e2e.Deadline;
import io.apogeemq.e2e.limits.Requests;
import io.apogeemq.e2e.limits.User;
import io.apogeemq.grpc.Gateway;
import io.apogeemq.grpc.message.Times;
import io.apogeemq.namesrv.NamesrvConfig;
import io.apogeemq.namesrv.NamesrvServer;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.machine.Machine;
import io.apogeemq.remoting.transport.EventLoops;
import io.apogeemq.server.GrpcStart;
import io.apogeemq.store.file.StoreFiles;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker and its gateway have the smallest default memory, and all clients come from one address. */
@Live
class AtTheLimitTest {
    private static final int MIB = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(256 * MIB, 256 * MIB);
    private final Account address = budget.ofAddress(InetAddress.getLoopbackAddress());
    private final EventLoops loops = new EventLoops("io", 1, EventLoops.Transport.AUTO, budget);
    private final EventLoops outside = new EventLoops("test-io", 1, EventLoops.Transport.AUTO);
    private final Deque<AutoCloseable> open = new ArrayDeque<>(List.of(outside, loops));

    private String nameServer;
    private BrokerServer broker;
    private Gateway gateway;
    private User remoting;
    private Stubs sdk;
    private int pulled;

    @BeforeEach
    void start(@TempDir Path home) {
        var listening = Map.of("bindAddress", "127.0.0.1", "listenPort", "0");
        var routes = opened(new NamesrvServer(NamesrvConfig.of(home, listening), loops));
        routes.start();
        nameServer = "127.0.0.1:" + routes.port();
        List<String> settings =
                List.of(
                        "brokerName=broker-a",
                        "namesrvAddr=" + nameServer,
                        "bindAddress=127.0.0.1",
                        "brokerIP1=127.0.0.1",
                        "brokerIP2=127.0.0.1",
                        "listenPort=0",
                        GatewayCluster.ANY_GRPC_PORT,
                        "mappedFileSizeCommitLog=16m",
                        "maxHashSlotNum=4096",
                        "maxIndexNum=16384",
                        "diskSpaceReserve=0",
                        "storePathRootDir=" + home.resolve("store"));
        ConfigValues values = BrokerConfigKeys.SCHEMA.resolver().words(settings).resolve();
        broker =
                opened(
                        new BrokerServer(
                                BrokerConfig.of(values, Optional.empty(), home),
                                Machine.of(loops).awaitingDispatch(),
                                StoreFiles.onDisk()));
        broker.start();
        gateway = opened(GrpcStart.open(broker, loops));
        gateway.start().join();
        remoting = newRemotingClient();
        sdk = opened(new Stubs(gateway));
        for (String topic : List.of("Paid", "Pulled", "Popped")) {
            remoting.succeeds(Requests.createTopic(topic, 1));
        }
        Deadline.await(() -> sdk.route("Popped").getMessageQueuesCount() > 0, () -> "no route");
        work();
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable part : open) {
            part.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void workGoesOnAndAnAdministratorGetsInAtTheLimitOf(Holding holding) {
        fill(address, holding);

        assertWorkGoesOnAndAnAdministratorGetsIn();
    }

    @ParameterizedTest
    @EnumSource(names = {"CONNECTIONS", "HTTP", "SESSIONS"})
    void theConsoleShowsItsListsAtTheLimitOf(Holding holding) throws IOException {
        Console console = opened(Console.start(ConsoleConfig.onLoopback(0), nameServer, budget));
        fill(address, holding);

        try (var page = URI.create(console.url()).resolve("/api/v1/topics").toURL().openStream()) {
            assertTrue(new String(page.readAllBytes(), StandardCharsets.UTF_8).contains("Pulled"));
        }
    }

    @Test
    void workGoesOnWhenLaterUsersTakeTheRestOfAllKindsTogether() {
        fill(address, Holding.CONNECTIONS);
        for (int user = 0; user < 10; user++) {
            fill(budget.ofUser("late" + user), Holding.CLIENTS);
        }

        assertWorkGoesOnAndAnAdministratorGetsIn();
    }

    @Test
    void idleGrpcConsumersStopOnlyFurtherOnes() {
        address.add(Holding.CONNECTIONS, 95 * MIB); // the first two thousand
        while (budget.refusals().isEmpty()) {
            Stubs idle = opened(new Stubs(gateway));
            idle.asConsumer("Idle", "Pulled");
            try {
                idle.heartbeat();
            } catch (StatusRuntimeException e) {
                assertFalse(budget.refusals().isEmpty(), e::toString);
            }
        }

        for (int i = 0; i < 20; i++) {
            sdk.send(withBody(i == 0 ? 4 * MIB : 50_000));
        }
        sdk.receive(Stubs.receiving("Poppers", "Popped", "broker-a"), 20);
        assertWorkGoesOnAndAnAdministratorGetsIn();
    }

    @Test
    void aGrpcClientTakesOneSocketAndLeavesNothingBehind() {
        int sockets = loops.accepted().get();
        long bytes = address.bytes(Holding.CLIENTS);

        try (var client = new Stubs(gateway)) {
            client.asConsumer("Brief", "Pulled");
            client.send(withBody(100));
            assertEquals(sockets + 1, loops.accepted().get());
        }

        Deadline.await(
                () -> address.bytes(Holding.CLIENTS) <= bytes,
                () -> "the client is still a member");
    }

    @Test
    void aProducerThatEndsNoTransactionGetsNoneAtTheLimit() {
        remoting.succeeds(Requests.begin("Paid", 1));
        fill(address, Holding.TRANSACTIONS);

        assertEquals(
                ResponseCode.SYSTEM_BUSY, remoting.ask(0, Requests.begin("Paid", 2)).join().code());
    }

    @Test
    void theHeartbeatOfApachesToolsDoesNotEndTheirSpareConnection() {
        fill(address, Holding.CONNECTIONS);
        User tool = newRemotingClient();

        String ofTool =
                tool.ask(0, Requests.producers(1, any -> GroupName.CLIENT_INNER_PRODUCER))
                        .join()
                        .remark();
        String ofProducer = tool.ask(0, Requests.producers(1, any -> "p")).join().remark();

        assertFalse(ofTool.contains("more connections"), ofTool);
        assertTrue(ofProducer.contains("more connections"), ofProducer);
    }

    @Test
    void aNewClientIsToldWhyAndTakesNoPlaceOfAnAdministrator() {
        fill(address, Holding.CONNECTIONS);

        for (int i = 0; i < 100; i++) {
            User.Answer answer = newRemotingClient().ask(0, Requests.send("Pulled", 0)).join();
            assertEquals(ResponseCode.SYSTEM_BUSY, answer.code());
            assertTrue(answer.remark().contains("connections"), answer.remark());
        }
        assertWorkGoesOnAndAnAdministratorGetsIn();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 48})
    void largeSendsOfManyThreadsAreSlowedDownAndNotRefused(int connections) {
        SendMessageRequest large = Stubs.request(withBody(2 * MIB));
        List<Stubs> producers =
                Stream.generate(() -> opened(new Stubs(gateway))).limit(connections).toList();

        var sends =
                IntStream.range(0, 48)
                        .mapToObj(thread -> producers.get(thread % connections))
                        .map(producer -> Stubs.meanwhile(() -> producer.call().sendMessage(large)))
                        .toList();

        sends.forEach(send -> Stubs.assertCode(Code.OK, Stubs.soon(send).getStatus()));
        assertEquals(Map.of(), budget.refusals());
        Deadline.await(() -> address.bytes(Holding.GRPC_CALLS) == 0, () -> "memory stays charged");
    }

    private void assertWorkGoesOnAndAnAdministratorGetsIn() {
        work();
        try (AdminClient admin =
                AdminClient.connect(nameServer, it -> it.requestTimeout(Deadline.LONG))) {
            String master = admin.cluster().masters().get(0).address();
            admin.topics().update(master, TopicConfig.of("New", 1, 1, QueuePermission.READ_WRITE));
        }
        newRemotingClient()
                .succeeds(Requests.request(RequestCode.DELETE_TOPIC_IN_BROKER, "topic=New", ""));
    }

    /** What a running application does again and again, over both protocols. */
    private void work() {
        remoting.succeeds(Requests.consumer("Pullers", 1, any -> "Pulled", 0));
        remoting.succeeds(Requests.producers(1, any -> "p"));
        assertTrue(
                remoting.succeeds(Requests.lock("Pullers", "Pulled", 1))
                        .body()
                        .contains("queueId"));
        var waiting = remoting.ask(0, Requests.pull("Pullers", "Pulled", pulled++, "*", 60_000));
        remoting.succeeds(Requests.send("Pulled", 0));
        assertEquals(ResponseCode.SUCCESS, waiting.join().code(), waiting.join().remark());
        remoting.succeeds(Requests.commit("Pullers", "Pulled", 0));
        String id = "transaction" + pulled;
        var half =
                sdk.send(
                        Stubs.message(
                                "Paid",
                                "x",
                                it -> it.setMessageId(id).setMessageType(MessageType.TRANSACTION)));
        Stubs.assertCode(
                Code.OK,
                sdk.end("Paid", id, half.getTransactionId(), TransactionResolution.COMMIT));

        long withTheCall = address.bytes(Holding.WAITING_PULLS) + 4096;
        var receive =
                Stubs.receiving("Poppers", "Popped", "broker-a")
                        .setLongPollingTimeout(Times.duration(20_000));
        var received = Stubs.meanwhile(() -> sdk.receive(receive, 1));
        Deadline.await(
                () -> address.bytes(Holding.WAITING_PULLS) > withTheCall || received.isDone(),
                () -> "no pop waits at the broker");
        sdk.send(withBody(100));
        String handle = Stubs.handle(Stubs.soon(received).get(0));
        Stubs.assertCode(Code.OK, sdk.ack("Poppers", "Popped", handle).getStatus());
        Stubs.assertCode(Code.OK, sdk.heartbeat());
    }

    /** Charges what ever more new connections of a user would take, to the last byte. */
    private static void fill(Account user, Holding holding) {
        for (int bytes = MIB; bytes > 0; bytes /= 2) {
            while (user.fits(holding, bytes)) {
                user.add(holding, bytes);
                assertTrue(user.bytes(holding) < 256 * MIB, "no limit");
            }
        }
    }

    private static Message.Builder withBody(int bytes) {
        return Stubs.message("Popped", "").setBody(ByteString.copyFrom(new byte[bytes]));
    }

    private User newRemotingClient() {
        return opened(new User("app", broker.address(), Machine.of(outside), 1));
    }

    private <T extends AutoCloseable> T opened(T part) {
        open.push(part);
        return part;
    }
}
