package io.apogeemq.broker.replication;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.broker.RecordedFrames;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.topic.QueuePermission;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.CommandHeader;
import io.apogeemq.remoting.protocol.replica.AttachReplicaRequestHeader;
import io.apogeemq.remoting.protocol.replica.HaStatus;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whoever sends nonsense to the replication port is disconnected, and nobody else notices. */
@Live
class ReplicationPortTest {
    private static final int TIMEOUT_MILLIS = 30_000;

    @TempDir Path directory;
    private BrokerFixture broker;
    private CapturedLog log;

    @BeforeEach
    void start() {
        broker = new BrokerFixture(directory);
        broker.createTopic("T", 1, QueuePermission.READ_WRITE);
        assertEquals(ResponseCode.SUCCESS, broker.send("T", 0).code());
        log = new CapturedLog();
    }

    @AfterEach
    void stop() {
        log.close();
        broker.close();
    }

    @Test
    void junkIsNoOffset() throws Exception {
        expectClosed("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aReplicaCannotBeginBehindTheLog() throws Exception {
        expectClosed(longs(logEnd() + 1));
    }

    @Test
    void aReplicaOfOursNeedsATicket() throws Exception {
        expectClosed(longs(StreamFormat.GREETING, 42));
    }

    @Test
    void aReplicaOfAnotherClusterGetsNoTicket() {
        Answer answer =
                broker.call(
                        RequestCode.ATTACH_REPLICA,
                        new AttachReplicaRequestHeader(
                                "Foreign", "brk-a", 1, "127.0.0.1:1", 0, 0, true));

        assertEquals(ResponseCode.INVALID_PARAMETER, answer.code());
        assertTrue(answer.remark().contains("'Foreign'"), answer.remark());
    }

    @Test
    void aReplicaCannotHaveMoreThanItWasSent() throws Exception {
        expectClosed(longs(logEnd(), logEnd() + 1));
    }

    @Test
    void aReplicaCannotHaveLessThanNothing() throws Exception {
        expectClosed(longs(logEnd(), -1));
    }

    @Test
    void halfAGreetingIsNotWaitedFor() throws Exception {
        expectClosed("Apog".getBytes(StandardCharsets.US_ASCII));
    }

    @Test
    void aSlaveOfRocketMq4MayBeSilentAtFirst() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", broker.broker().port() + 1)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            expectClosed("Apog".getBytes(StandardCharsets.US_ASCII)); // the short limit has passed

            socket.getOutputStream().write(longs(0));

            assertEquals(0, new DataInputStream(socket.getInputStream()).readLong());
        }
    }

    @Test
    void anEmptyReplicaGetsTheWholeLog() throws Exception {
        byte[] large = new byte[BrokerFixture.MAX_MESSAGE_BYTES - 1000];
        for (int i = 0; i < 17; i++) { // more than a file
            assertEquals(ResponseCode.SUCCESS, broker.send("T", 0, "", large).code());
        }
        try (Socket socket = new Socket("127.0.0.1", broker.broker().port() + 1)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(longs(0));

            assertEquals(0, new DataInputStream(socket.getInputStream()).readLong());
        }
    }

    @Test
    void aStrangerConfirmsNothing() throws Exception {
        broker.close();
        broker = new BrokerFixture(directory, "brokerRole=SYNC_MASTER");
        try (Socket socket = new Socket("127.0.0.1", broker.broker().port() + 1)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(longs(logEnd()));
            for (int i = 0; i < 2; i++) { // it has caught up before the second one
                CompletableFuture<Answer> sent =
                        broker.sendAsync(BrokerFixture.sendHeader("T", 0), "", new byte[10]);
                long end = followedTo(socket);
                socket.getOutputStream().write(longs(end));
                await().until(() -> status().replicas().get(0).logEnd() == end);

                assertEquals(ResponseCode.SLAVE_NOT_AVAILABLE, BrokerFixture.get(sent).code());
            }
        }
    }

    /** Reads the next part of the log like a slave; returns where it ends. */
    private static long followedTo(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
            long offset = in.readLong();
            int bytes = in.readInt();
            in.skipNBytes(bytes);
            if (bytes > 0) {
                return offset + bytes;
            }
        }
    }

    /** What RocketMQ's slaves ask for beside the tables that administrators see, too. */
    @Test
    void slavesOfRocketMqGetTheirTables() {
        long before = System.currentTimeMillis();
        for (String recorded : List.of("138-slave-consumer-offsets", "139-slave-delay-offsets")) {
            Answer answer = broker.call(RecordedFrames.request(recorded));
            assertEquals(ResponseCode.SUCCESS, answer.code(), recorded);
            assertTrue(RecordedFrames.memberNames(answer.body()).contains("offsetTable"));
        }
        Answer modes = broker.call(RecordedFrames.request("140-slave-request-modes"));
        assertEquals(Set.of("messageRequestModeMap"), RecordedFrames.memberNames(modes.body()));
        Answer timers = broker.call(RecordedFrames.request("141-slave-timer-checkpoint"));
        assertEquals(
                RecordedFrames.response("141-slave-timer-checkpoint").bodyBytes().length,
                timers.body().length);
        long deliveredBefore = ByteBuffer.wrap(timers.body()).getLong();
        assertTrue(Math.abs(deliveredBefore - before) < TIMEOUT_MILLIS, "" + deliveredBefore);
    }

    private void expectClosed(byte[] sent) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", broker.broker().port() + 1)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(sent);
            awaitEnd(socket);
        }
        await().atMost(Duration.ofMillis(TIMEOUT_MILLIS)).until(() -> ends().size() == 1);
        assertTrue(status().replicas().isEmpty());
        assertEquals(ResponseCode.SUCCESS, broker.send("T", 0).code());
        assertEquals(List.of(), log.warnings());
    }

    private static void awaitEnd(Socket socket) throws IOException {
        try {
            socket.getInputStream().readAllBytes();
        } catch (SocketException e) {
            // Closed with bytes that nobody had read: a reset, which is an end too.
        }
    }

    private List<String> ends() {
        return log.lines().stream().filter(line -> line.startsWith("slave disconnected")).toList();
    }

    private long logEnd() {
        return status().logEnd();
    }

    private HaStatus status() {
        return HaStatus.fromJson(
                broker.call(RequestCode.GET_BROKER_HA_STATUS, CommandHeader.EMPTY).body());
    }

    private static byte[] longs(long... values) {
        ByteBuffer bytes = ByteBuffer.allocate(values.length * Long.BYTES);
        for (long value : values) {
            bytes.putLong(value);
        }
        return bytes.array();
    }
}
