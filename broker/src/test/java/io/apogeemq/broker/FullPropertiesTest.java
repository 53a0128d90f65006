package io.apogeemq.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.RecordDecoder;
import io.apogeemq.common.topic.TopicName;
import io.apogeemq.remoting.client.RemotingClient;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.send.SendMessageRequestHeader;
import io.apogeemq.remoting.protocol.transaction.EndTransactionRequestHeader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages whose properties leave the broker little or no room for its own. */
@Live
class FullPropertiesTest {
    private static final String LONG_NAME = "n".repeat(120);

    @TempDir static Path directory;
    private static BrokerFixture broker;

    private String value; // of the application's property "p"

    @BeforeAll
    static void start() {
        broker =
                new BrokerFixture(
                        directory,
                        "messageDelayLevel=0s",
                        "transactionTimeOut=0",
                        "transactionCheckInterval=100",
                        "transactionCheckMax=1");
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 100", "30, 1", "120, 1"})
    void isRetriedBecomesADeadLetterAndIsRedriven(int spareBytes, int groupLength) {
        String topic = "T" + spareBytes + "-" + groupLength;
        String group = topic + "g".repeat(groupLength);
        broker.createTopic(topic, 1, 6);
        sendFullest(() -> Appends.send(topic, "p\1" + value));
        value = value.substring(spareBytes);
        succeed(Appends.send(topic, "p\1" + value));
        MessageExt message = whole(topic, 1);

        for (int retry = 0; retry < 2; retry++) {
            succeed(Appends.sendBack(message, group, 2));
            message = whole("%RETRY%" + group, retry);
            assertEquals(Optional.of(topic), message.property(PropertyKeys.RETRY_TOPIC));
        }
        succeed(Appends.sendBack(message, group, 2));
        assertEquals(3, whole("%DLQ%" + group, 0).reconsumeTimes());
        succeed(Appends.redrive(group, "", 1000));

        assertEquals(message.msgId(), whole(topic, 2).msgId());
    }

    @Test
    void isADeadLetterAtOnceWithoutRoomForItsTopicAndIsRedrivenOnceAcrossARestart() {
        broker.createTopic(LONG_NAME, 1, 6);
        sendFullest(() -> Appends.batch(LONG_NAME, MessageProperties.EMPTY.with("p", value)));
        MessageExt message = whole(LONG_NAME, 0);

        succeed(Appends.sendBack(message, "Cramped", 2));
        whole("%DLQ%Cramped", 0);
        succeed(Appends.redrive("Cramped", "", 1));
        whole(LONG_NAME, 1);
        broker.restart();
        Appends.awaitRedrives(broker, "Cramped");

        assertEquals(2, broker.send(LONG_NAME, 0).number("queueOffset"));
    }

    @Test
    void bytesThatAreNoTextDoNotGrow() {
        broker.createTopic("Binary", 1, 6);
        Message message =
                Message.of("Binary", new byte[1])
                        .withProperties(MessageProperties.EMPTY.with("p", "v".repeat(20_000)));
        byte[] batch = BatchEncoder.encode(List.of(message));
        Arrays.fill(batch, batch.length - 19_000, batch.length - 1000, (byte) 0xFF);
        succeed(Appends.batch("Binary", batch));
        MessageExt stored = broker.pullStored("Binary", 0, 0).messages().get(0);
        value = stored.property("p").orElseThrow();

        succeed(Appends.sendBack(stored, "Raw", 1));
        succeed(Appends.sendBack(whole("%RETRY%Raw", 0), "Raw", 1));
        whole("%DLQ%Raw", 0);
        succeed(Appends.redrive("Raw", "", 1000));

        whole("Binary", 1);
    }

    /** Apache's orderly consumers send the whole message, with more properties than it had. */
    @ParameterizedTest
    @ValueSource(ints = {1, 119})
    void isADeadLetterWhenItsConsumerSendsItToTheRetryTopic(int nameLength) {
        String name = "o".repeat(nameLength);
        broker.createTopic(name, 1, 6);
        sendFullest(() -> Appends.send(name, "p\1" + value));
        MessageExt message = whole(name, 0);
        String properties =
                message.properties().encode()
                        + "MIN_OFFSET\0010\2MAX_OFFSET\0011\2CONSUME_START_TIME\0011700000000000\2"
                        + "RECONSUME_TIME\0012\2MAX_RECONSUME_TIMES\0011\2DELAY\0014\2RETRY_TOPIC\1"
                        + name
                        + "\2ORIGIN_MESSAGE_ID\1"
                        + message.msgId();
        var header =
                new SendMessageRequestHeader(
                        "PG", "%RETRY%" + name, "TBW102", 4, 0, 0, 1, 0, 2, false, 1, false, "");

        Answer answer = BrokerFixture.get(broker.sendAsync(header, properties, message.body()));

        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        assertEquals(message.msgId(), answer.fields().get("transactionId"));
        assertEquals(message.msgId(), whole("%DLQ%" + name, 0).msgId());
    }

    @Test
    void isCommitted() {
        broker.createTopic("Paid", 1, 6);
        Answer half = sendFullest(() -> Appends.half("Paid", "PG", "p\1" + value));

        succeed(Appends.end(half, "PG", EndTransactionRequestHeader.COMMIT));

        whole("Paid", 0);
    }

    @Test
    void isAskedAboutGivenUpAndResumed() throws InterruptedException {
        broker.createTopic("Open", 1, 6);
        BlockingQueue<byte[]> questions = new LinkedBlockingQueue<>();
        RemotingClient producer =
                Appends.producer(
                        broker,
                        "Silent",
                        RequestCode.CHECK_TRANSACTION_STATE,
                        (request, reply) -> questions.add(request.bodyBytes()));
        try (producer) {
            sendFullest(() -> Appends.half("Open", "Silent", "p\1" + value));

            MessageExt asked =
                    RecordDecoder.decode(ByteBuffer.wrap(questions.poll(60, TimeUnit.SECONDS)));
            assertEquals(Optional.of(value), asked.property("p"));
            succeed(Appends.resume(whole(TopicName.TRANSACTION_CHECK_EXHAUSTED, 0)));

            whole(TopicName.TRANSACTION_CHECK_EXHAUSTED, 1);
        }
    }

    /** Sends one message, with the longest value that the broker accepts. */
    private Answer sendFullest(Supplier<RemotingCommand> request) {
        for (int length = 32_750; length > 32_000; length--) {
            value = "v".repeat(length);
            Answer answer = broker.call(request.get());
            if (answer.code() == ResponseCode.SUCCESS) {
                return answer;
            }
        }
        throw new AssertionError("none was accepted");
    }

    private static void succeed(RemotingCommand request) {
        Answer answer = broker.call(request);
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
    }

    /** Waits for a message, which must have the application's property. */
    private MessageExt whole(String topic, long queueOffset) {
        MessageExt message = broker.pullStored(topic, 0, queueOffset).messages().get(0);
        assertTrue(message.property("p").equals(Optional.of(value)), "changed in " + topic);
        return message;
    }
}
