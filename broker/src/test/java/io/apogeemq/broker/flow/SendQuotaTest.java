package io.apogeemq.broker.flow;

import static io.apogeemq.broker.BrokerFixture.get;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.FrameDecoder;
import io.apogeemq.remoting.command.FrameEncoder;
import io.apogeemq.remoting.command.HeaderLayouts;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.topic.TopicHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends to a topic with a quota. At one byte a second, its first message uses it up for the test. */
@Live
class SendQuotaTest {
    private static final String LIFT = "-quota.bytesPerSecond";
    private static final int LARGE = 500_000;

    @TempDir Path directory;
    private BrokerFixture broker;
    private FlowCalls calls;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory, FlowCalls.PATIENT, "autoCreateTopicEnable=false");
        calls = new FlowCalls(broker);
        calls.topic("Free", "");
        calls.topic("T", "+quota.bytesPerSecond=1");
        assertEquals(ResponseCode.SUCCESS, get(calls.send("T", 0, 10_000)).code());
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void sendsWaitInOrderUntilTheQuotaIsLiftedAndHoldUpNoOtherTopic() {
        var first = calls.send("T", 1, 8);
        broker.client().oneway(broker.address(), FlowCalls.request("T", 2, 8));
        var last = calls.send("T", 3, 8);

        assertEquals(ResponseCode.SUCCESS, get(calls.send("Free", 0, 8)).code());
        calls.awaitWaiting(3);
        assertFalse(first.isDone());

        calls.topic("T", LIFT);
        assertEquals(1, get(first).number("queueOffset"));
        assertEquals(3, get(last).number("queueOffset"));
        assertEquals(List.of(0, 1, 2, 3), calls.stored("T", 4));
        assertEquals(0, calls.status("apogee.sendsWaitingBytes"));
    }

    @Test
    void aSendIsRefusedWhenItsTimeIsOverEvenBehindAOnewaySend() {
        calls.set("waitTimeMillsInSendQueue=20");
        broker.client().oneway(broker.address(), FlowCalls.request("T", 1, 8));

        Answer answer = get(calls.send("T", 2, 8));

        assertEquals(ResponseCode.SYSTEM_BUSY, answer.code());
        assertTrue(
                answer.remark()
                        .matches(
                                "\\[TIMEOUT_CLEAN_QUEUE]broker busy.*'T' is over its quota.*period in"
                                        + " queue: \\d+ms, size of queue: 1"),
                answer.remark());
        assertEquals(1, calls.status("apogee.sendsRefusedAfterWait"));
        calls.topic("T", LIFT);
        get(calls.send("T", 3, 8));
        assertEquals(List.of(0, 1, 3), calls.stored("T", 3));
    }

    @Test
    void sendsAreSpreadOverTimeAndNoneIsRefused() {
        long start = System.nanoTime();
        calls.topic("T", LIFT + ",+quota.messagesPerSecond=500");

        var sends = IntStream.range(1, 202).mapToObj(n -> calls.send("T", n, 8)).toList();

        sends.forEach(send -> assertEquals(ResponseCode.SUCCESS, get(send).code()));
        assertTrue(System.nanoTime() - start >= 400_000_000 - RateLimit.BURST_NANOS);
        assertEquals(numbers(202), calls.stored("T", 202));
    }

    @Test
    void aBatchCountsByItsMessages() {
        calls.topic("T", LIFT + ",+quota.messagesPerSecond=1");
        calls.set("waitTimeMillsInSendQueue=20");
        BatchEncoder batch = new BatchEncoder(100);
        for (int i = 0; i < 500; i++) {
            batch.begin(0, new byte[4]);
            batch.end();
        }
        RemotingCommand request =
                RemotingCommand.request(
                        RequestCode.SEND_BATCH_MESSAGE,
                        BrokerFixture.sendHeader("T", 0).asV2(""),
                        Arrays.copyOf(batch.buffer(), batch.length()));
        ByteBuf frame = Unpooled.buffer();
        new FrameEncoder().encode(request, frame);
        RemotingCommand received = new FrameDecoder(1 << 20, new HeaderLayouts()).decode(frame);
        assertEquals(500, SendRequests.messages(received));

        assertEquals(ResponseCode.SUCCESS, broker.call(request).code());

        assertEquals(ResponseCode.SYSTEM_BUSY, get(calls.send("T", 1, 8)).code());
    }

    @Test
    void sendsBeyondTheMemoryOfTheirConnectionAreRefusedAtOnce() {
        var sends = IntStream.range(1, 40).mapToObj(n -> calls.send("T", n, LARGE)).toList();

        Answer last = get(sends.get(sends.size() - 1));

        assertEquals(ResponseCode.SYSTEM_BUSY, last.code());
        assertTrue(last.remark().startsWith("[OVERLOAD]"), last.remark());
        assertTrue(calls.status("apogee.sendsWaitingBytes") <= 12 << 20);
        assertEquals(ResponseCode.SUCCESS, get(calls.send("Free", 0, LARGE)).code());
    }

    @Test
    void onewaySendsBeyondThatMemoryStopTheirConnectionAndAreAllStored() {
        var mayLeave = new CompletableFuture<Void>();
        var written =
                CompletableFuture.runAsync(() -> sendOneway(40, any -> LARGE, mayLeave::join));
        FlowCalls.until(() -> calls.status("apogee.sendsWaiting") >= 26); // 12 MiB, and one more

        assertEquals(ResponseCode.SUCCESS, get(calls.send("Free", 0, 8)).code());
        assertEquals(26, calls.status("apogee.sendsWaiting"));

        calls.topic("T", LIFT);
        assertEquals(numbers(41), calls.stored("T", 41));
        mayLeave.complete(null);
        get(written);
    }

    @Test
    void onewaySendsOfOneUserLeaveRoomForTheSendsOfAnother() throws IOException {
        calls.topic("Other", "+quota.bytesPerSecond=1");
        get(calls.send("Other", 0, 10_000));
        InetAddress otherUser = InetAddress.getByName("127.0.0.2");
        for (int connection = 1; connection <= 102; connection++) { // more than 48 MiB
            sendOneway(otherUser, 1, any -> LARGE, () -> {});
        }
        calls.awaitWaiting(102);

        var send = calls.send("Other", 1, 8);
        FlowCalls.until(() -> send.isDone() || calls.status("apogee.sendsWaiting") == 103);
        calls.topic("Other", LIFT);

        assertEquals(ResponseCode.SUCCESS, get(send).code(), get(send).remark());
        calls.topic("T", LIFT);
        broker.awaitVisible("T", 0, 103);
    }

    @Test
    void onewaySendsThatWereNotYetHandledWhenTheirConnectionClosedAreStored() {
        // The lane takes 12 MiB: all but the last few, which fit into the socket.
        int count = 25 + 18;
        sendOnewayAndLeave(count, number -> number <= 25 ? LARGE : 4000);
        FlowCalls.until(() -> calls.status("apogee.sendsWaitingBytes") > 12 << 20);

        calls.topic("T", LIFT);

        assertEquals(numbers(count + 1), calls.stored("T", count + 1));
    }

    @Test
    void aStopStoresOnewaySendsAndKeepsTheQuota() {
        sendOnewayAndLeave(3, any -> 8);
        calls.awaitWaiting(3);

        broker.restart();

        assertEquals(numbers(4), calls.stored("T", 4));
        get(calls.send("T", 4, 10_000));
        calls.send("T", 5, 8);
        calls.awaitWaiting(1);
    }

    @Test
    void theSendsOfAClosedConnectionAreNotStored() {
        try (var other = calls.otherClient()) {
            broker.callAsync(other, FlowCalls.request("T", 1, 8));
            calls.awaitWaiting(1);
        }
        calls.awaitWaiting(0);

        calls.topic("T", LIFT);

        assertEquals(1, get(calls.send("T", 2, 8)).number("queueOffset"));
    }

    @Test
    void sendsThatWaitLearnThatTheirTopicIsDeleted() {
        var send = calls.send("T", 1, 8);
        calls.awaitWaiting(1);

        broker.call(RequestCode.DELETE_TOPIC_IN_BROKER, new TopicHeader("T"));

        assertEquals(ResponseCode.TOPIC_NOT_EXIST, get(send).code());
    }

    @Test
    void anInvalidQuotaIsRefused() {
        for (String value : List.of("0", "-1", "1k", "1.5", "100000001", "9".repeat(30))) {
            String remark = calls.topic("T", "+quota.messagesPerSecond=" + value).remark();

            assertTrue(remark.contains("expected a number from 1 to 100000000"), remark);
        }
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private void sendOnewayAndLeave(int count, IntUnaryOperator bytes) {
        sendOneway(count, bytes, () -> {});
    }

    private void sendOneway(int count, IntUnaryOperator bytes, Runnable beforeLeaving) {
        sendOneway(InetAddress.getLoopbackAddress(), count, bytes, beforeLeaving);
    }

    private void sendOneway(
            InetAddress from, int count, IntUnaryOperator bytes, Runnable beforeLeaving) {
        String address = broker.address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        FrameEncoder encoder = new FrameEncoder();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port, from, 0)) {
            for (int number = 1; number <= count; number++) {
                ByteBuf frame = Unpooled.buffer();
                encoder.encode(
                        FlowCalls.request("T", number, bytes.applyAsInt(number)).oneway(), frame);
                frame.readBytes(socket.getOutputStream(), frame.readableBytes());
            }
            beforeLeaving.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
