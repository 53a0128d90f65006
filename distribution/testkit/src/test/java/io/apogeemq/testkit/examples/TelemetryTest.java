package io.apogeemq.testkit.examples;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerBuilder;
import io.apogeemq.client.consumer.PullConsumer;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.error.NoRouteException;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.client.telemetry.MicrometerMetrics;
import io.apogeemq.client.telemetry.OpenTelemetrySpans;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@WithEmbeddedBroker(topics = {"polled", "pushed", "popped"})
@Live
class TelemetryTest {
    @RegisterExtension static final OpenTelemetryExtension SDK = OpenTelemetryExtension.create();

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final MeterRegistry meters = new SimpleMeterRegistry();

    static Producer observed(Producer.Builder builder, MeterRegistry registry, OpenTelemetry otel) {
        return builder.telemetry(MicrometerMetrics.of(registry))
                .telemetry(OpenTelemetrySpans.of(otel))
                .build();
    }

    @Test
    void pollsAndAcknowledgementsAreLinkedToTheSend(EmbeddedBroker broker)
            throws InterruptedException {
        String id = send(broker, "polled").messageId();
        try (PullConsumer pull =
                        reading(PullConsumer.builder(), broker, "polled").group("other").build();
                SimpleConsumer simple =
                        reading(SimpleConsumer.builder(), broker, "polled").build()) {
            MessageExt polled = pull.poll(PATIENCE).get(0);
            simple.ack(simple.receive(1, PATIENCE).get(0));

            var context = OpenTelemetrySpans.of(SDK.getOpenTelemetry()).contextOf(polled);
            assertEquals(
                    spans("send polled").get(0).getSpanId(),
                    Span.fromContext(context).getSpanContext().getSpanId());
            assertEquals(
                    1,
                    meters.get("apogeemq.consumer.ready")
                            .tag("messaging.client.id", simple.clientId())
                            .gauge()
                            .value());
        }

        SpanData send = spans("send polled").get(0);
        assertEquals(SpanKind.PRODUCER, send.getKind());
        assertEquals(id, attribute(send, "messaging.message.id"));
        for (SpanData span :
                List.of(
                        spans("receive polled").get(0),
                        spans("receive polled").get(1),
                        spans("ack polled").get(0))) {
            assertEquals(send.getSpanId(), span.getLinks().get(0).getSpanContext().getSpanId());
            assertEquals("paid", attribute(span, "messaging.rocketmq.message.tag"));
        }
        assertEquals(1, meters.get("messaging.client.sent.messages").counter().count());
        assertEquals(2, meters.get("messaging.client.consumed.messages").counters().size());
        assertEquals(
                1,
                meters.get("messaging.client.operation.duration")
                        .tag("messaging.operation.name", "ack")
                        .timer()
                        .count());
        assertNull(meters.find("apogeemq.consumer.ready").gauge());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pushed", "popped"})
    void aRetryStaysInTheTraceAndItsFailureIsCounted(String topic, EmbeddedBroker broker) {
        send(broker, topic);
        PushConsumer.Builder builder =
                reading(PushConsumer.builder(), broker, topic)
                        .listener(
                                it ->
                                        it.reconsumeTimes() == 0
                                                ? ConsumeResult.retryAfter(Duration.ZERO)
                                                : ConsumeResult.SUCCESS);
        PushConsumer consumer = (topic.equals("popped") ? builder.pop() : builder).build();
        try (consumer) {
            await().atMost(PATIENCE).until(() -> spans("process " + topic).size() == 2);
        }

        List<SpanData> calls = spans("process " + topic);
        calls.forEach(
                it ->
                        assertEquals(
                                spans("send " + topic).get(0).getSpanId(), it.getParentSpanId()));
        assertEquals(
                List.of(StatusCode.ERROR, StatusCode.UNSET),
                calls.stream().map(it -> it.getStatus().getStatusCode()).toList());
        for (String error : List.of("retry", "none")) {
            assertEquals(
                    1,
                    meters.get("messaging.process.duration")
                            .tag("error.type", error)
                            .timer()
                            .count());
        }
    }

    @Test
    void failuresHaveTheirType(EmbeddedBroker broker) {
        String type =
                assertThrows(ClientException.class, () -> send(broker, "no topic"))
                        .getClass()
                        .getName();
        SimpleConsumer consumer = reading(SimpleConsumer.builder(), broker, "missing").build();
        try (consumer) {
            await().atMost(PATIENCE)
                    .until(
                            () ->
                                    meters.find("apogeemq.consumer.errors")
                                                    .tag(
                                                            "error.type",
                                                            NoRouteException.class.getName())
                                                    .counter()
                                            != null);
        }

        assertEquals(type, attribute(spans("send no topic").get(0), "error.type"));
        assertEquals(
                1,
                meters.get("messaging.client.sent.messages")
                        .tag("error.type", type)
                        .counter()
                        .count());
    }

    private SendReceipt send(EmbeddedBroker broker, String topic) {
        Producer.Builder builder =
                Producer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group("shop")
                        .sendTimeout(PATIENCE);
        try (Producer producer = observed(builder, meters, SDK.getOpenTelemetry())) {
            return producer.send(Message.builder(topic).tags("paid").body("m").build());
        }
    }

    private <B extends ConsumerBuilder<B, ?>> B reading(
            B builder, EmbeddedBroker broker, String topic) {
        return builder.nameServers(broker.nameServerAddress())
                .group(topic)
                .subscribe(topic)
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .telemetry(MicrometerMetrics.of(meters))
                .telemetry(OpenTelemetrySpans.of(SDK.getOpenTelemetry()));
    }

    private static List<SpanData> spans(String name) {
        return SDK.getSpans().stream().filter(it -> it.getName().equals(name)).toList();
    }

    private static String attribute(SpanData span, String name) {
        return span.getAttributes().get(AttributeKey.stringKey(name));
    }
}
