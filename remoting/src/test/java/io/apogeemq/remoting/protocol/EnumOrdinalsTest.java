package io.apogeemq.remoting.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.common.error.MqException;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.group.ConsumeType;
import io.apogeemq.common.group.MessageModel;
import io.apogeemq.remoting.json.JsonObject;
import io.apogeemq.remoting.json.WireJson;
import io.apogeemq.remoting.protocol.admin.ConsumeMessageDirectlyResult;
import io.apogeemq.remoting.protocol.group.SubscriptionGroupConfigJson;
import io.apogeemq.remoting.protocol.heartbeat.ConsumerData;
import io.apogeemq.remoting.protocol.pop.RequestMode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The C++ and Go clients send enums as the ordinals that they have in RocketMQ's Java classes. */
class EnumOrdinalsTest {

    @ParameterizedTest
    @CsvSource({
        "0, 0, 4, CONSUME_ACTIVELY, BROADCASTING, CONSUME_FROM_FIRST_OFFSET",
        "1, 1, 5, CONSUME_PASSIVELY, CLUSTERING, CONSUME_FROM_TIMESTAMP",
        "2, '\"0\"', 2, CONSUME_POP, BROADCASTING, CONSUME_FROM_LAST_OFFSET",
        "9, -1, 99999999999, CONSUME_PASSIVELY, CLUSTERING, CONSUME_FROM_LAST_OFFSET"
    })
    void inAHeartbeat(
            String type,
            String model,
            String from,
            ConsumeType wantedType,
            MessageModel wantedModel,
            ConsumeFrom wantedFrom) {
        ConsumerData data =
                json("{'groupName':'G','consumeType':%s,'messageModel':%s,'consumeFromWhere':%s}"
                                .formatted(type, model, from))
                        .as(ConsumerData.class);

        assertEquals(wantedType, data.consumeType());
        assertEquals(wantedModel, data.messageModel());
        assertEquals(wantedFrom, data.consumeFromWhere());
    }

    @ParameterizedTest
    @CsvSource({"0, CR_SUCCESS", "1, CR_LATER", "5, CR_RETURN_NULL", "6, 6"})
    void inTheResultOfADirectDelivery(int ordinal, String name) {
        JsonObject result = json("{'consumeResult':" + ordinal + "}");

        assertEquals(name, result.as(ConsumeMessageDirectlyResult.class).consumeResult());
    }

    @Test
    void inARequestMode() {
        assertEquals(
                RequestMode.Mode.POP,
                json("{'topic':'T','consumerGroup':'G','mode':1}").as(RequestMode.class).mode());
        assertThrows(
                MqException.class,
                () -> json("{'topic':'T','consumerGroup':'G','mode':2}").as(RequestMode.class));
    }

    @Test
    void inARetryPolicy() {
        JsonObject group = json("{'groupName':'G','groupRetryPolicy':{'type':0}}");

        assertEquals(
                "EXPONENTIAL", SubscriptionGroupConfigJson.read(group).groupRetryPolicy().type());
    }

    private static JsonObject json(String text) {
        return WireJson.object(text.replace('\'', '"').getBytes(UTF_8));
    }
}
