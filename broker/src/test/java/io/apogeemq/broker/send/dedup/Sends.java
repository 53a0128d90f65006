package io.apogeemq.broker.send.dedup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.broker.BrokerFixture;
import io.apogeemq.broker.BrokerFixture.Answer;
import io.apogeemq.common.message.BatchEncoder;
import io.apogeemq.remoting.code.RequestCode;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.command.RemotingCommand;
import io.apogeemq.remoting.protocol.topic.CreateTopicRequestHeader;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Requests for tests of de-duplication. Properties are written {@code name=value name=value}. */
public final class Sends {
    public static final int QUEUES = 2;

    private Sends() {}

    public static Answer setTopic(BrokerFixture broker, String topic, String attributes) {
        return broker.call(
                RequestCode.UPDATE_AND_CREATE_TOPIC,
                new CreateTopicRequestHeader(
                        topic,
                        "TBW102",
                        QUEUES,
                        QUEUES,
                        6,
                        "SINGLE_TAG",
                        0,
                        false,
                        attributes,
                        false));
    }

    public static RemotingCommand single(String topic, int queueId, String properties) {
        return single(topic, queueId, properties, "body");
    }

    public static RemotingCommand single(
            String topic, int queueId, String properties, String body) {
        return RemotingCommand.request(
                RequestCode.SEND_MESSAGE_V2,
                BrokerFixture.sendHeader(topic, queueId).asV2(encoded(properties)),
                body.getBytes(UTF_8));
    }

    /** A batch with one message for each text of properties. */
    public static RemotingCommand batch(String topic, int queueId, String... messages) {
        return batch(topic, queueId, encodedBatch("body".getBytes(UTF_8), messages));
    }

    static RemotingCommand batch(String topic, int queueId, byte[] encoded) {
        return RemotingCommand.request(
                RequestCode.SEND_BATCH_MESSAGE,
                BrokerFixture.sendHeader(topic, queueId).asV2(""),
                encoded);
    }

    static byte[] encodedBatch(byte[] body, String... messages) {
        BatchEncoder encoder = new BatchEncoder(1024);
        for (String properties : messages) {
            encoder.begin(0, body);
            for (String property : properties.split(" ", -1)) {
                int equals = property.indexOf('=');
                encoder.property(property.substring(0, equals), property.substring(equals + 1));
            }
            encoder.end();
        }
        return Arrays.copyOf(encoder.buffer(), encoder.length());
    }

    static String encoded(String properties) {
        return properties.replace('=', '\1').replace(' ', '\2');
    }

    /** The fields of a successful answer that Apache's clients read. */
    public static Map<String, String> receipt(Answer answer) {
        assertEquals(ResponseCode.SUCCESS, answer.code(), answer.remark());
        Map<String, String> fields = new TreeMap<>(answer.fields());
        fields.remove("places");
        fields.remove("dedup");
        return fields;
    }
}
