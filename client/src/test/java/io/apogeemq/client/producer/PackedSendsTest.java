package io.apogeemq.client.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.client.fake.FakeBroker;
import io.apogeemq.client.fake.FakeNameServer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.CompressionType;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PackedBatch;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageResponseHeader;
import io.apogeemq.remoting.transport.EventLoops;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a producer sends to a topic that stores whole batches. */
@Live
class PackedSendsTest {
    private static final Message MESSAGE = Message.of("logs", new byte[100]);
    private static final List<Message> THREE = Collections.nCopies(3, MESSAGE);
    private static final String HOST = "7F00000100002A9F";
    private static final int COMPRESSED =
            SysFlag.withCompression(PackedBatch.FLAGS, CompressionType.ZSTD);

    private final EventLoops loops = new EventLoops("fake-io", 1, EventLoops.Transport.AUTO);
    private final FakeNameServer nameServer = new FakeNameServer(loops);
    private final FakeBroker broker = new FakeBroker("broker-a", loops);
    private Producer producer;

    @BeforeEach
    void start() {
        nameServer.addTopic("logs", 1, broker);
        var header =
                new SendMessageResponseHeader(
                        HOST + "00000001000000FF", 0, 7, "", "", "", "", false);
        broker.always(
                (request, reply) ->
                        reply.send(
                                RemotingCommand.response(
                                        0,
                                        null,
                                        out -> {
                                            header.write(out);
                                            out.put(SendMessageResponseHeader.PACKED, true);
                                        })));
    }

    @AfterEach
    void stop() {
        producer.close();
        broker.close();
        nameServer.close();
        loops.close();
    }

    @Test
    void compressesWholeBatchesOnceAReceiptSaysThatTheTopicIsPacked() {
        producer = builder().build();

        producer.send(THREE);
        SendReceipt receipt = producer.send(THREE);

        assertEquals(List.of(0, COMPRESSED), sysFlags());
        FakeBroker.Received sent = broker.sends().get(1);
        assertEquals(
                "3", MessageProperties.parse(sent.properties()).getOr(PropertyKeys.INNER_NUM, ""));
        PackedBatch.check(COMPRESSED, ByteBuffer.wrap(sent.body()), 3, 1000);
        assertEquals(
                HOST + "00000001000000FF," + HOST + "0000000100000100," + HOST + "0000000100000101",
                receipt.offsetMessageId());
    }

    @Test
    void eachMessageOfAnAutomaticBatchHasItsOwnOffsets() {
        producer = builder().linger(Duration.ofSeconds(30)).build();
        producer.send(THREE);

        List<CompletableFuture<SendReceipt>> sends =
                THREE.stream().map(producer::sendAsync).toList();
        producer.close();

        assertEquals(List.of(0, COMPRESSED), sysFlags());
        assertEquals(9, sends.get(2).join().queueOffset());
        assertEquals(HOST + "0000000100000101", sends.get(2).join().offsetMessageId());
    }

    @Test
    void sendsThePlainBatchIfTheTopicIsNoLongerPacked() {
        producer = builder().retries(0).build();
        producer.send(THREE);
        broker.always(broker.store(0));
        broker.next(FakeBroker.refuse(ResponseCode.MESSAGE_ILLEGAL, "not packed"));

        producer.send(THREE);
        producer.send(THREE);

        assertEquals(List.of(0, COMPRESSED, 0, 0), sysFlags());
    }

    @Test
    void aBatchThatShrinksMoreThanBrokersAllowIsNotCompressed() {
        producer = builder().build();
        producer.send(THREE);

        producer.send(List.of(MESSAGE, Message.of("logs", new byte[1 << 20])));

        assertEquals(List.of(0, PackedBatch.FLAGS), sysFlags());
        assertTrue(broker.sends().get(1).body().length > 1 << 20);
    }

    private Producer.Builder builder() {
        return Producer.builder()
                .nameServers(nameServer.address())
                .group("g")
                .sendTimeout(Duration.ofSeconds(60))
                .batchCompression(CompressionType.ZSTD);
    }

    private List<Integer> sysFlags() {
        return broker.sends().stream().map(it -> it.fields().requireInt("f")).toList();
    }
}
