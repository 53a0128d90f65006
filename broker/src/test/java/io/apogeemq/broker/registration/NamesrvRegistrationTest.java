package io.apogeemq.broker.registration;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.common.GateOnly;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.DataVersion;
import io.apogeemq.remoting.protocol.register.QueryDataVersionResponseHeader;
import io.apogeemq.remoting.protocol.register.RegisterBrokerBody;
import io.apogeemq.remoting.protocol.register.RegisterBrokerRequestHeader;
import io.apogeemq.remoting.protocol.route.QueueData;
import io.apogeemq.remoting.protocol.route.TopicRouteData;
import io.apogeemq.remoting.protocol.topic.TopicConfigTable;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.RemotingServer;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.ServerConfig;
import io.apogeemq.remoting.server.TestPorts;
import io.apogeemq.remoting.transport.EventLoops;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with name servers that start and stop. */
@Live
class NamesrvRegistrationTest {
    @TempDir Path directory;
    private final EventLoops loops = new EventLoops("namesrv", 1, EventLoops.Transport.AUTO);

    @AfterEach
    void stop() {
        loops.close();
    }

    /** A received registration. */
    private record Registration(RegisterBrokerRequestHeader header, RegisterBrokerBody body) {
        boolean isFull() {
            return body.topicTable().topics().containsKey("TBW102");
        }
    }

    /** A name server that records what it receives. */
    private final class ToyNamesrv implements AutoCloseable {
        private final List<Registration> registrations = new CopyOnWriteArrayList<>();
        private final List<DataVersion> asked = new CopyOnWriteArrayList<>();
        private final List<String> addedTopics = new CopyOnWriteArrayList<>();
        private volatile boolean comparesTopics = true;
        private volatile boolean isOfRelease4;
        private final List<String> unregistered = new CopyOnWriteArrayList<>();
        private final List<String> heard = new CopyOnWriteArrayList<>();
        private final RemotingServer server;
        private volatile int answer = ResponseCode.SUCCESS;
        private volatile boolean isSilent;

        ToyNamesrv(int port) {
            server =
                    new RemotingServer(
                            ServerConfig.onPort(port),
                            loops,
                            ProcessorTable.builder()
                                    .on(RequestCode.REGISTER_BROKER, this::register)
                                    .on(RequestCode.UNREGISTER_BROKER, this::unregister)
                                    .on(RequestCode.REGISTER_TOPIC_IN_NAMESRV, this::addTopic)
                                    .on(RequestCode.QUERY_DATA_VERSION, this::queryVersion)
                                    .on(RequestCode.BROKER_HEARTBEAT, this::hear)
                                    .build(),
                            ConnectionListener.NONE);
            server.start();
        }

        private void register(RemotingCommand request, Reply reply) {
            byte[] body = request.bodyBytes();
            RegisterBrokerRequestHeader header =
                    request.fields().as(RegisterBrokerRequestHeader.class);
            assertEquals(RegisterBrokerBody.crc32(body), header.bodyCrc32());
            registrations.add(
                    new Registration(header, RegisterBrokerBody.read(body, request.version())));
            if (!isSilent) {
                reply.send(RemotingCommand.response(answer, "as told", CommandHeader.EMPTY));
            }
        }

        private void addTopic(RemotingCommand request, Reply reply) {
            if (isOfRelease4) {
                reply.fail(ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "what is this?");
                return;
            }
            addedTopics.add(
                    request.fields().requireString("topic")
                            + TopicRouteData.fromJson(request.bodyBytes()).queueDatas());
            if (!isSilent) {
                reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
            }
        }

        private void queryVersion(RemotingCommand request, Reply reply) {
            DataVersion version = WireJson.read(request.bodyBytes(), DataVersion.class);
            asked.add(version);
            DataVersion known =
                    registrations.get(registrations.size() - 1).body().topicTable().dataVersion();
            boolean changed = !version.equals(known);
            reply.send(
                    RemotingCommand.response(
                            ResponseCode.SUCCESS,
                            null,
                            new QueryDataVersionResponseHeader(changed, comparesTopics),
                            known.toJson()));
        }

        private void hear(RemotingCommand request, Reply reply) {
            heard.add(request.fields().requireString("brokerAddr"));
            reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
        }

        private void unregister(RemotingCommand request, Reply reply) {
            unregistered.add(request.fields().requireString("brokerAddr"));
            reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
        }

        String address() {
            return "127.0.0.1:" + server.port();
        }

        @Override
        public void close() {
            server.close();
        }
    }

    @Test
    void registersWithEveryNameServerAtStartAndLeavesAtTheEnd() {
        try (ToyNamesrv one = new ToyNamesrv(0);
                ToyNamesrv two = new ToyNamesrv(0)) {
            String brokerAddress;
            try (BrokerFixture broker =
                    new BrokerFixture(
                            directory, "namesrvAddr=" + one.address() + ";" + two.address())) {
                brokerAddress = broker.address();
                await().until(() -> broker.broker().registeredCount() == 2);

                for (ToyNamesrv each : List.of(one, two)) {
                    Registration first = each.registrations.get(0);
                    assertEquals("brk-a", first.header().brokerName());
                    assertEquals("SampleCluster", first.header().clusterName());
                    assertEquals(brokerAddress, first.header().brokerAddr());
                    assertEquals(0, first.header().brokerId());
                    assertTrue(first.isFull());
                    assertEquals(7, first.body().topicTable().topics().get("TBW102").perm());
                }
            }
            assertEquals(List.of(brokerAddress), one.unregistered);
            assertEquals(List.of(brokerAddress), two.unregistered);
        }
    }

    @Test
    void asksToBeDroppedAfterTenSecondsWithoutAHeartbeat() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(directory, "namesrvAddr=" + namesrv.address())) {
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> namesrv.heard.contains(broker.address()));

            assertEquals(10_000, namesrv.registrations.get(0).header().heartbeatTimeoutMillis());
        }
    }

    @Test
    void registersOnlyANewTopicAtOnce() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(directory, "namesrvAddr=" + namesrv.address())) {
            await().until(() -> broker.broker().registeredCount() == 1);

            broker.createTopic("Fresh", 2, 6);

            assertEquals(
                    List.of("Fresh" + List.of(new QueueData("brk-a", 2, 2, 6, 0))),
                    namesrv.addedTopics,
                    "registered before the answer");
            assertEquals(1, namesrv.registrations.size());
        }
    }

    @Test
    void registersAllTopicsIfASingleOneIsRejected() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(directory, "namesrvAddr=" + namesrv.address())) {
            await().until(() -> broker.broker().registeredCount() == 1);
            namesrv.isOfRelease4 = true;

            broker.createTopic("Fresh", 2, 6);

            Registration second = namesrv.registrations.get(1);
            assertTrue(second.isFull());
            assertTrue(second.body().topicTable().topics().containsKey("Fresh"));
        }
    }

    @Test
    void answersWhoeverCreatesATopicThoughANameServerIsSilent() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(directory, "namesrvAddr=" + namesrv.address())) {
            await().until(() -> broker.broker().registeredCount() == 1);
            namesrv.isSilent = true;

            assertEquals(ResponseCode.SUCCESS, broker.createTopic("Fresh", 2, 6).code());

            assertEquals(1, namesrv.addedTopics.size(), "received the topic, and did not answer");
        }
    }

    @Test
    void registersMoreTopicsThanAFrameHoldsAsJson() throws IOException {
        Path file = BrokerFixture.config(directory).configDir().resolve("topics.json");
        Files.createDirectories(file.getParent());
        List<TopicConfig> topics = new ArrayList<>();
        Map<String, String> large = Map.of("note", "long".repeat(5_000));
        for (int i = 0; i < 900; i++) {
            topics.add(TopicConfig.of("T" + i, 4, 4, 6).withAttributes(large));
        }
        Files.write(file, TopicConfigTable.of(DataVersion.NONE, topics).toJson());
        assertTrue(Files.size(file) > FrameDecoder.MAX_FRAME_BYTES);

        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(directory, "namesrvAddr=" + namesrv.address())) {
            await().until(() -> broker.broker().registeredCount() == 1);

            Registration first = namesrv.registrations.get(0);
            assertTrue(first.header().compressed());
            assertTrue(first.isFull());
            assertTrue(first.body().topicTable().topics().size() > topics.size());
        }
    }

    @Test
    void registersAtARestartedNameServerWithinSeconds() {
        int port = TestPorts.next();
        try (BrokerFixture broker =
                BrokerFixture.registeringOften(directory, "namesrvAddr=127.0.0.1:" + port)) {
            assertEquals(0, broker.broker().registeredCount());

            try (ToyNamesrv late = new ToyNamesrv(port)) {
                await().atMost(15, SECONDS).until(() -> broker.broker().registeredCount() == 1);
                assertTrue(late.registrations.get(0).isFull());
            }
            try (ToyNamesrv restarted = new ToyNamesrv(port)) {
                await().atMost(15, SECONDS).until(() -> restarted.registrations.size() >= 1);
                assertTrue(restarted.registrations.get(0).isFull());
            }
        }
    }

    @Test
    void sendsEverythingAgainAfterARefusal() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0)) {
            namesrv.answer = ResponseCode.SYSTEM_ERROR;
            try (BrokerFixture broker =
                    BrokerFixture.registeringOften(directory, "namesrvAddr=" + namesrv.address())) {
                await().until(() -> !namesrv.registrations.isEmpty());
                namesrv.answer = ResponseCode.SUCCESS;

                await().until(() -> broker.broker().registeredCount() == 1);

                assertTrue(namesrv.registrations.get(1).isFull());
            }
        }
    }

    @Test
    @GateOnly // the shortest period is ten seconds
    void takesAnotherPeriodAtRunTime() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        new BrokerFixture(
                                directory,
                                "namesrvAddr=" + namesrv.address(),
                                "registerNameServerPeriod=60s")) {
            broker.set("registerNameServerPeriod=10s");

            await().atMost(45, SECONDS).until(() -> !namesrv.asked.isEmpty());
        }
    }

    @Test
    void asksEveryPeriodWhetherItsTopicsAreKnownAndSendsThemOnlyIfNot() {
        try (ToyNamesrv namesrv = new ToyNamesrv(0);
                BrokerFixture broker =
                        BrokerFixture.registeringOften(
                                directory,
                                "namesrvAddr=" + namesrv.address(),
                                "registerNameServerPeriod=10000")) {
            await().until(() -> broker.broker().registeredCount() == 1);
            int before = namesrv.registrations.size();

            await().atMost(30, SECONDS).until(() -> !namesrv.asked.isEmpty());
            assertEquals(before, namesrv.registrations.size());

            namesrv.comparesTopics = false; // like RocketMQ's
            await().atMost(30, SECONDS).until(() -> namesrv.registrations.size() > before);
            assertTrue(namesrv.registrations.get(before).isFull());
        }
    }
}
