package io.apogeemq.broker.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.TestSeed;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyKeys.Trait;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The properties that the messages of a batch are stored with. */
@Live
class BatchPropertiesTest {
    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new BrokerFixture(directory);
        broker.createTopic("B", 2, 6);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void areThoseOfASingleMessage() {
        long seed = TestSeed.get();
        Random random = new Random(seed);
        List<String> entries =
                new ArrayList<>(
                        List.of(
                                "MSG_REGION\1far",
                                "CLUSTER\1other",
                                "TRACE_ON\1false",
                                "INNER_NUM\1x",
                                "__CRC32#\1x",
                                "TIMER_OUT_MS\1x",
                                "__RMQ.TRANSIENT.a\1b",
                                "MAX_OFFSET\1x",
                                "TAGS\1t",
                                "KEYS\1a b",
                                "Mine\1" + "é".repeat(3000),
                                "DELAY\1",
                                "CLUSTER",
                                "\1x",
                                ""));
        List<String> sent = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            Collections.shuffle(entries, random);
            sent.add(
                    "UNIQ_KEY\1k\2"
                            + String.join(
                                    "\2", entries.subList(0, random.nextInt(entries.size()))));
            broker.send("B", 1, sent.get(i));
        }

        sendBatch(sent);
        broker.restart();

        for (int i = 0; i < sent.size(); i++) {
            assertEquals(stored(1, i).asMap(), stored(0, i).asMap(), "seed " + seed);
        }
    }

    /** Clients gather single sends unless the table of properties forbids it. */
    @Test
    void everyPropertyThatClientsGatherMeansTheSameInABatch() throws IllegalAccessException {
        String later = Long.toString(System.currentTimeMillis() + 3_600_000);
        int queueOffset = 0;
        for (Field field : PropertyKeys.class.getFields()) {
            String name = (String) field.get(null);
            assertTrue(
                    PropertyKeys.isReserved(name) || Trait.FREE.names().contains(name),
                    name + " needs a row in PropertyKeys.Trait");
            for (String value :
                    Trait.BATCHED.isOf(name) ? List.of("3", "true", later) : List.<String>of()) {
                String text = "UNIQ_KEY\1k\2" + name + "\1" + value + "\2";
                Answer alone = broker.send("B", 1, text);
                sendBatch(List.of(text));

                assertEquals(ResponseCode.SUCCESS, alone.code(), text);
                assertEquals(queueOffset + 1, broker.maxOffset("B", 1), text);
                assertEquals(stored(1, queueOffset).asMap(), stored(0, queueOffset).asMap());
                queueOffset++;
            }
        }
    }

    @Test
    void loseDelaysAndTransactionsThatAreOver() {
        sendBatch(
                List.of(
                        "DELAY\0013\2REAL_TOPIC\1A\2",
                        "REAL_TOPIC\1A\2TIMER_DELAY_SEC\00160\2",
                        "TRAN_MSG\1true\2__transactionId__\1k\2"));

        assertEquals("", stored(0, 0).getOr("DELAY", ""));
        assertEquals("", stored(0, 1).getOr("TIMER_DELAY_SEC", ""));
        assertEquals("", stored(0, 2).getOr("TRAN_MSG", ""));
    }

    @Test
    void whatTheBrokerAddsCountsAgainstNoLimit() {
        String large = "x".repeat(32_740);

        sendBatch(List.of("a\1" + large + "\2"));
        sendBatch(Collections.nCopies(5000, "")); // records of 113 bytes, before it adds

        assertEquals(large, stored(0, 0).getOr("a", ""));
        assertEquals("DefaultRegion", stored(0, 5000).getOr("MSG_REGION", ""));
    }

    private MessageProperties stored(int queueId, long queueOffset) {
        MessageExt message = broker.pullStored("B", queueId, queueOffset).messages().get(0);
        return message.properties();
    }

    private void sendBatch(List<String> properties) {
        List<byte[]> texts =
                properties.stream().map(text -> text.getBytes(StandardCharsets.UTF_8)).toList();
        ByteBuffer batch =
                ByteBuffer.allocate(texts.stream().mapToInt(text -> 23 + text.length).sum());
        for (byte[] text : texts) {
            batch.putInt(23 + text.length).put(new byte[12]).putInt(1).put((byte) 'x');
            batch.putShort((short) text.length).put(text);
        }
        var header =
                new SendMessageRequestHeader(
                        "PG", "B", "TBW102", 4, 0, 0, 1_000, 0, 0, false, -1, true, "brk-a");
        Answer answer = BrokerFixture.get(broker.sendAsync(header, "", batch.array()));
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }
}
