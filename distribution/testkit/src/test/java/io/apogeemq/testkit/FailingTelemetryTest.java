package io.apogeemq.testkit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.consumer.BatchListener;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerBuilder;
import io.apogeemq.client.consumer.ConsumerTelemetry;
import io.apogeemq.client.consumer.GroupConsumer;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendInterceptor;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.producer.TransactionProducer;
import io.apogeemq.client.producer.TransactionState;
import io.apogeemq.client.telemetry.MicrometerMetrics;
import io.apogeemq.client.telemetry.OpenTelemetrySpans;
import io.apogeemq.common.CapturedLog;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.TracerProvider;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A meter or tracer that throws fails neither a message nor a start, and is logged once. */
@WithEmbeddedBroker
@Live
class FailingTelemetryTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final EmbeddedBroker broker;
    private final CapturedLog log = new CapturedLog("io.apogeemq.client");

    FailingTelemetryTest(EmbeddedBroker broker) {
        this.broker = broker;
    }

    @AfterEach
    void endCapture() {
        log.close();
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfSendSucceeds(Failing telemetry) {
        String topic = topic("sent" + telemetry);
        Message message = Message.of(topic, new byte[1]);
        Producer.Builder sending = sending().telemetry(telemetry);

        try (Producer producer = sending.build();
                TransactionProducer transactions =
                        TransactionProducer.builder()
                                .sending(sending)
                                .checker(half -> TransactionState.COMMIT)
                                .build()) {
            producer.send(message);
            producer.send(List.of(message, message));
            producer.sendAsync(message).join();
            producer.sendAsync(List.of(message, message)).join();
            producer.sendAsyncWhenRoom(message).join();
            producer.sendOneway(message);
            transactions.send(message, id -> TransactionState.COMMIT);

            await().atMost(PATIENCE).until(() -> broker.messageCount(topic) == 9);
        }
        assertEquals(1, reports());
    }

    /** The first call of the listener throws, so its outcome must survive as well as a success. */
    @ParameterizedTest
    @CsvSource({"BEFORE,false", "BEFORE,true", "AFTER,false", "AFTER,true"})
    void theListenerRunsOnceForEachDeliveryAndDecides(Failing telemetry, boolean pops) {
        String topic = withMessage("pushed" + telemetry + pops);
        List<Integer> deliveries = new CopyOnWriteArrayList<>();
        List<ConsumeResult> results = new CopyOnWriteArrayList<>();
        PushConsumer.Builder builder =
                reading(PushConsumer.builder(), topic)
                        .telemetry(
                                (group, messages, next) -> {
                                    try {
                                        results.add(next.consume(messages));
                                    } catch (IllegalStateException ofListener) {
                                        results.add(ConsumeResult.retryAfter(Duration.ZERO));
                                    }
                                    return results.get(results.size() - 1);
                                })
                        .telemetry(telemetry)
                        .listener(
                                message -> {
                                    deliveries.add(message.reconsumeTimes());
                                    if (message.reconsumeTimes() == 0) {
                                        throw new IllegalStateException("the database is down");
                                    }
                                    return ConsumeResult.SUCCESS;
                                });

        PushConsumer consumer = (pops ? builder.pop() : builder).build();
        try (consumer) {
            await().atMost(PATIENCE).until(() -> results.contains(ConsumeResult.SUCCESS));
        }

        assertEquals(List.of(0, 1), deliveries);
        assertEquals(1, reports());
    }

    @ParameterizedTest
    @EnumSource
    void pollsAndAcknowledgementsSucceed(Failing telemetry) throws InterruptedException {
        String topic = withMessage("polled" + telemetry);

        try (PullConsumer pull =
                        reading(PullConsumer.builder(), topic)
                                .group("other" + topic)
                                .telemetry(telemetry)
                                .build();
                SimpleConsumer simple =
                        reading(SimpleConsumer.builder(), topic).telemetry(telemetry).build()) {
            assertEquals(1, pull.poll(PATIENCE).size());
            simple.ack(simple.receive(1, PATIENCE).get(0));
        }

        assertEquals(2, reports());
    }

    @Test
    void ourMetersFailNothingAsInterceptorsEither() {
        String topic = topic("intercepted");
        MeterRegistry broken = new SimpleMeterRegistry();
        broken.config()
                .onMeterAdded(
                        meter -> {
                            throw new NoSuchMethodError("meter");
                        });
        MicrometerMetrics metrics = MicrometerMetrics.of(broken);
        List<Integer> deliveries = new CopyOnWriteArrayList<>();

        try (Producer producer = sending().interceptor(metrics).build()) {
            producer.send(Message.of(topic, new byte[1]));
        }
        PushConsumer consumer =
                reading(PushConsumer.builder(), topic)
                        .interceptor(metrics)
                        .listener(
                                message -> {
                                    deliveries.add(message.reconsumeTimes());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        try (consumer) {
            await().atMost(PATIENCE).until(() -> !deliveries.isEmpty());
        }

        assertEquals(List.of(0), deliveries);
        assertEquals(2, reports());
    }

    @Test
    void aBrokenOpenTelemetryGivesAnEmptyContext() throws InterruptedException {
        OpenTelemetrySpans spans =
                OpenTelemetrySpans.of(
                        new OpenTelemetry() {
                            @Override
                            public TracerProvider getTracerProvider() {
                                throw new NoSuchMethodError("tracer");
                            }

                            @Override
                            public ContextPropagators getPropagators() {
                                throw new NoSuchMethodError("propagators");
                            }
                        });

        try (PullConsumer pull = reading(PullConsumer.builder(), withMessage("traced")).build()) {
            assertEquals(Context.root(), spans.contextOf(pull.poll(PATIENCE).get(0)));
        }
        assertEquals(1, reports());
    }

    @Test
    void anExceptionOfTheListenerIsNoFailureOfTheTelemetry() {
        List<MessageExt> delivered = new CopyOnWriteArrayList<>();
        PushConsumer consumer =
                reading(PushConsumer.builder(), withMessage("thrown"))
                        .telemetry((group, messages, next) -> next.consume(messages))
                        .listener(
                                message -> {
                                    delivered.add(message);
                                    throw new IllegalStateException("the database is down");
                                })
                        .build();
        try (consumer) {
            await().atMost(PATIENCE).until(() -> !delivered.isEmpty());
        }

        assertEquals(0, reports());
    }

    private long reports() {
        return log.lines().stream().filter(line -> line.contains("telemetry failed")).count();
    }

    private String topic(String name) {
        broker.createTopic(name);
        return name;
    }

    private String withMessage(String topic) {
        try (Producer producer = sending().build()) {
            producer.send(Message.of(topic(topic), new byte[1]));
        }
        return topic;
    }

    private Producer.Builder sending() {
        return Producer.builder()
                .nameServers(broker.nameServerAddress())
                .group("shop")
                .sendTimeout(PATIENCE);
    }

    private <B extends ConsumerBuilder<B, ?>> B reading(B builder, String topic) {
        return builder.nameServers(broker.nameServerAddress())
                .group(topic)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET);
    }

    /** Throws as a library of the wrong version does: before the work that it measures, or after it. */
    enum Failing implements SendInterceptor, ConsumerTelemetry {
        BEFORE,
        AFTER;

        @Override
        public Message intercept(Message message, CompletionStage<Optional<SendReceipt>> outcome) {
            failIf(BEFORE);
            outcome.whenComplete((receipt, failure) -> failIf(AFTER));
            return message;
        }

        @Override
        public ConsumeResult intercept(String group, List<MessageExt> messages, BatchListener next)
                throws Exception {
            failIf(BEFORE);
            try {
                return next.consume(messages);
            } finally {
                failIf(AFTER);
            }
        }

        @Override
        public Registration onStart(GroupConsumer consumer) {
            failIf(BEFORE);
            return () -> failIf(AFTER);
        }

        @Override
        public void onReceive(String group, List<MessageExt> messages, Duration took) {
            failIf(this);
        }

        @Override
        public void onAck(String group, MessageExt message, CompletionStage<Void> outcome) {
            failIf(BEFORE);
            outcome.whenComplete((done, failure) -> failIf(AFTER));
        }

        private void failIf(Failing moment) {
            if (this == moment) {
                throw new NoSuchMethodError("MeterRegistry.counter");
            }
        }
    }
}
