package io.apogeemq.client.consumer;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.error.ClientConfigException;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.topic.MessageQueue;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.remoting.protocol.heartbeat.SubscriptionData;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditions are checked and evaluated by the broker. */
@Live
class SqlFilterTest {
    private static final String TOPIC = "orders";
    private static final MessageQueue QUEUE = ScriptedBroker.queue(TOPIC, 0);
    private static final FilterExpression FILTER = FilterExpression.sql("amount > 100");

    private final ScriptedBroker broker = new ScriptedBroker();

    @BeforeEach
    void addTopic() {
        broker.addTopic(TOPIC, 1);
        broker.send(TOPIC, 0, "tagged");
    }

    @AfterEach
    void closeBroker() {
        broker.close();
    }

    @Test
    void aPushConsumerAnnouncesTheConditionAndTakesWhatComes() {
        List<String> consumed = new CopyOnWriteArrayList<>();

        PushConsumer consumer =
                push().listener(
                                message -> {
                                    consumed.add(message.msgId());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        await().until(() -> consumed.size() == 1);
        consumer.close();

        SubscriptionData announced =
                broker.lastConsumerData().subscriptionDataSet().stream()
                        .filter(it -> it.topic().equals(TOPIC))
                        .findAny()
                        .orElseThrow();
        assertEquals(SubscriptionData.SQL92, announced.expressionType());
        assertEquals("amount > 100", announced.subString());
        assertEquals("amount > 100", broker.checks.get(0).subString());
        assertEquals(SubscriptionData.SQL92, broker.pulls.get(0).expressionType());
    }

    @Test
    void aPullConsumerSendsTheConditionWithEachPull() throws InterruptedException {
        try (PullConsumer consumer = pull()) {
            consumer.assign(List.of(QUEUE), FILTER);
            await().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }

        assertEquals("amount > 100", broker.pulls.get(0).subscription());
        assertEquals(SubscriptionData.SQL92, broker.pulls.get(0).expressionType());
    }

    @ParameterizedTest
    @CsvSource({
        ResponseCode.SUBSCRIPTION_PARSE_FAILED + ", because",
        ResponseCode.SYSTEM_ERROR + ", because (RocketMQ needs enablePropertyFilter=true)"
    })
    void aRefusedConditionIsAnErrorAtTheStart(int code, String reason) {
        broker.checkCode = code;
        String message =
                "the filter \"amount > 100\" of topic 'orders' is refused by broker '"
                        + broker.address()
                        + "': "
                        + reason;

        PushConsumer.Builder push = push().listener(ignored -> ConsumeResult.SUCCESS);
        ClientConfigException pushing = assertThrows(ClientConfigException.class, push::build);
        try (PullConsumer consumer = pull()) {
            ClientConfigException pulling =
                    assertThrows(
                            ClientConfigException.class,
                            () -> consumer.assign(List.of(QUEUE), FILTER));
            assertEquals(message, pulling.getMessage());
        }

        assertEquals(message, pushing.getMessage());
        assertEquals(List.of(), broker.pulls);
    }

    @Test
    void refusesAnEmptyCondition() {
        assertThrows(ClientConfigException.class, () -> FilterExpression.sql(" "));
    }

    private PushConsumer.Builder push() {
        return PushConsumer.builder()
                .nameServers(broker.address())
                .group("billing")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .subscribe(TOPIC, FILTER);
    }

    private PullConsumer pull() {
        return PullConsumer.builder()
                .nameServers(broker.address())
                .group("export")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .build();
    }
}
