package io.apogeemq.broker.send;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.RecordedFrames;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.remoting.client.ClientConfig;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.PeerRequests;
import io.apogeemq.remoting.protocol.heartbeat.HeartbeatData;
import io.apogeemq.remoting.protocol.heartbeat.ProducerData;
import io.apogeemq.remoting.protocol.send.PushReplyMessageRequestHeader;
import io.apogeemq.remoting.server.ConnectionListener;
import io.apogeemq.remoting.server.ProcessorTable;
import io.apogeemq.remoting.server.Reply;
import io.apogeemq.remoting.server.RequestProcessor;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replies pass through the broker to the client that waits for them. */
@Live
class ReplyMessageTest {
    private static final String REPLY_TOPIC = "SampleCluster_REPLY_TOPIC";
    private static final byte[] BODY = "answer".getBytes(StandardCharsets.UTF_8);

    @TempDir static Path directory;
    private static BrokerFixture broker;

    private final BlockingQueue<Pushed> pushed = new LinkedBlockingQueue<>();
    private final List<RemotingClient> requesters = new ArrayList<>();

    /** A reply as the requester gets it. */
    private record Pushed(PushReplyMessageRequestHeader header, byte[] body) {
        MessageProperties properties() {
            return MessageProperties.parse(header.properties());
        }
    }

    @BeforeAll
    static void start() {
        broker = new BrokerFixture(directory);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @AfterEach
    void disconnect() {
        requesters.forEach(RemotingClient::close);
    }

    @Test
    void passesARecordedReplyOnAsRocketMqDoes() throws Exception {
        RemotingCommand recorded = RecordedFrames.request("067-j540-push-reply");
        var expected = PushReplyMessageRequestHeader.read(recorded.fields());
        connect("192.0.2.2@prod", this::take);

        Answer answer = broker.call(RecordedFrames.request("066-j540-send-reply"));

        Pushed reply = pushed.remove();
        assertArrayEquals(recorded.bodyBytes(), reply.body());
        assertEquals(expected.producerGroup(), reply.header().producerGroup());
        assertEquals(expected.topic(), reply.header().topic());
        assertEquals(expected.bornTimestamp(), reply.header().bornTimestamp());
        assertEquals(broker.address(), reply.header().storeHost());
        assertTrue(reply.header().bornHost().startsWith("127.0.0.1:"), reply.header().bornHost());
        MessageProperties wanted = MessageProperties.parse(expected.properties());
        for (String name : List.of("CORRELATION_ID", "REPLY_TO_CLIENT", "TTL", "MSG_TYPE")) {
            assertEquals(wanted.get(name), reply.properties().get(name), name);
        }
        assertTrue(reply.properties().has("PUSH_REPLY_TIME"));
        assertEquals(ResponseCode.SUCCESS, answer.code());
        assertEquals(32, answer.fields().get("msgId").length());
    }

    @Test
    void storesACopyEvenIfTheRequesterIsGone() {
        String topic = "Gone_REPLY_TOPIC";
        broker.createTopic(topic, 1, 6);

        Answer answer =
                broker.call(request(topic, "REPLY_TO_CLIENT\1gone@1\2CORRELATION_ID\1c1\2", BODY));

        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertTrue(
                answer.remark().startsWith("requester 'gone@1' is not connected to broker 'brk-a'"),
                answer.remark());
        MessageExt copy = broker.pullStored(topic, 0, 0).messages().get(0);
        assertArrayEquals(BODY, copy.body());
        assertEquals("c1", copy.property("CORRELATION_ID").orElseThrow());
    }

    @Test
    void takesTheOldFormAndStoresNothingIfToldSo(@TempDir Path other) throws Exception {
        try (BrokerFixture forgetful = new BrokerFixture(other, "storeReplyMessageEnable=false")) {
            connect(forgetful.address(), broker.loops(), "client@1", this::take);
            RemotingCommand old =
                    RemotingCommand.request(
                            RequestCode.SEND_REPLY_MESSAGE,
                            PeerRequests.sendV1(
                                    BrokerFixture.sendHeader(REPLY_TOPIC, 0),
                                    "REPLY_TO_CLIENT\1client@1"),
                            BODY);

            Answer answer = forgetful.call(old);

            assertEquals(ResponseCode.SUCCESS, answer.code());
            assertEquals("0", answer.fields().get("msgId"));
            assertArrayEquals(BODY, pushed.remove().body());
            assertEquals(0, forgetful.maxOffset(REPLY_TOPIC, 0));

            Answer tooLong =
                    forgetful.call(
                            request(
                                    REPLY_TOPIC,
                                    "REPLY_TO_CLIENT\1client@1\2",
                                    new byte[BrokerFixture.MAX_MESSAGE_BYTES + 1]));
            assertEquals(ResponseCode.MESSAGE_ILLEGAL, tooLong.code());
            assertNull(pushed.poll());
        }
    }

    @Test
    void passesTheRequestersRefusalOn() throws Exception {
        RequestProcessor refusing = (request, reply) -> reply.fail(ResponseCode.SYSTEM_BUSY, "no");
        connect("busy@1", refusing);

        Answer answer = reply("REPLY_TO_CLIENT\1busy@1\2", BODY);

        assertEquals(ResponseCode.SYSTEM_BUSY, answer.code());
        assertEquals("no", answer.remark());
    }

    @Test
    void waitsThreeSecondsAtMostForARequesterAndHoldsUpNobody() throws Exception {
        RequestProcessor silent = (request, reply) -> {};
        connect("silent@1", silent);
        long begin = System.nanoTime();
        CompletableFuture<Answer> waiting =
                broker.callAsync(request(REPLY_TOPIC, "REPLY_TO_CLIENT\1silent@1\2", BODY));

        assertEquals(ResponseCode.SUCCESS, broker.send(REPLY_TOPIC, 0).code());
        assertTrue(!waiting.isDone(), "the other request was answered first");

        Answer answer = BrokerFixture.get(waiting);
        long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
        assertEquals(ResponseCode.SYSTEM_ERROR, answer.code());
        assertTrue(answer.remark().startsWith("requester 'silent@1' did not"), answer.remark());
        assertTrue(millis >= 2000, () -> "after " + millis + " ms");
    }

    @Test
    void rejectsWhatIsNoReplyBeforeAnybodyGetsIt() throws Exception {
        connect("victim@1", this::take);
        String toVictim = "REPLY_TO_CLIENT\1victim@1\2";

        Answer toNobody = reply("CORRELATION_ID\1c\2", BODY);
        Answer empty = reply(toVictim, new byte[0]);
        Answer tooLong = reply(toVictim, new byte[BrokerFixture.MAX_MESSAGE_BYTES + 1]);
        Answer tooManyProperties = reply(toVictim + "p\1" + "x".repeat(32_767) + '\2', BODY);
        Answer longHeader = reply(toVictim + "p\1" + "x".repeat(1 << 20) + '\2', BODY);
        Answer noHeader = broker.call(RequestCode.SEND_REPLY_MESSAGE_V2, CommandHeader.EMPTY);

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, toNobody.code());
        assertTrue(toNobody.remark().contains("REPLY_TO_CLIENT"), toNobody.remark());
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, empty.code());
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, tooLong.code());
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, tooManyProperties.code());
        assertEquals(ResponseCode.MESSAGE_ILLEGAL, longHeader.code());
        assertTrue(longHeader.remark().contains("has a header of"), longHeader.remark());
        assertEquals(ResponseCode.INVALID_PARAMETER, noHeader.code());
        assertNull(pushed.poll());
    }

    @Test
    void keepsNoMoreRepliesForARequesterThatDoesNotReadThem() throws Exception {
        CountDownLatch readsAgain = new CountDownLatch(1);
        try (EventLoops own = new EventLoops("stuck-io", 1, EventLoops.Transport.AUTO)) {
            connect(broker.address(), own, "stuck@1", (request, reply) -> await(readsAgain));
            byte[] large = new byte[BrokerFixture.MAX_MESSAGE_BYTES];
            List<CompletableFuture<Answer>> answers = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                answers.add(
                        broker.callAsync(
                                request(REPLY_TOPIC, "REPLY_TO_CLIENT\1stuck@1\2", large)));
            }

            List<String> refusals = new ArrayList<>();
            for (CompletableFuture<Answer> answer : answers) {
                if (BrokerFixture.get(answer).code() == ResponseCode.SYSTEM_BUSY) {
                    refusals.add(BrokerFixture.get(answer).remark());
                }
            }
            readsAgain.countDown();

            assertTrue(refusals.size() > 20, () -> refusals.size() + " of 60 were refused");
            assertTrue(refusals.get(0).contains("'stuck@1' does not read"), refusals.get(0));
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void take(RemotingCommand request, Reply reply) {
        pushed.add(
                new Pushed(
                        PushReplyMessageRequestHeader.read(request.fields()), request.bodyBytes()));
        reply.send(RemotingCommand.response(ResponseCode.SUCCESS, null));
    }

    private static Answer reply(String properties, byte[] body) {
        return broker.call(request(REPLY_TOPIC, properties, body));
    }

    private static RemotingCommand request(String topic, String properties, byte[] body) {
        return RemotingCommand.request(
                RequestCode.SEND_REPLY_MESSAGE_V2,
                BrokerFixture.sendHeader(topic, 0).asV2(properties),
                body);
    }

    private void connect(String clientId, RequestProcessor onReply) throws Exception {
        connect(broker.address(), broker.loops(), clientId, onReply);
    }

    /** Connects a client and makes it known by a heartbeat. */
    private void connect(
            String address, EventLoops loops, String clientId, RequestProcessor onReply)
            throws Exception {
        RemotingClient client =
                new RemotingClient(
                        ClientConfig.DEFAULT,
                        loops,
                        ProcessorTable.builder()
                                .on(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT, onReply)
                                .build(),
                        ConnectionListener.NONE);
        requesters.add(client);
        HeartbeatData heartbeat =
                new HeartbeatData(clientId, List.of(new ProducerData("PG")), List.of(), 0, false);
        client.call(
                        address,
                        RemotingCommand.request(
                                RequestCode.HEART_BEAT, CommandHeader.EMPTY, heartbeat.toJson()),
                        Duration.ofSeconds(30))
                .get(30, TimeUnit.SECONDS)
                .release();
    }
}
