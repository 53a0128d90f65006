package io.apogeemq.testkit;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerBuilder;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.consumer.SimpleConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.telemetry.MicrometerMetrics;
import io.apogeemq.client.telemetry.OpenTelemetrySpans;
import io.apogeemq.common.Live;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.ContextPropagators;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * An application with its own Micrometer, OpenTelemetry, slf4j and JUnit. This module has their newest versions, and {@link
 * ShadedJarsIT} runs the class again with the oldest. So it may use no other library.
 */
@WithEmbeddedBroker(topics = "orders")
@Live
class ApplicationLibrariesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final SpanContext CALLER =
            SpanContext.create(
                    "0af7651916cd43dd8448eb211c80319c",
                    "b7ad6b7169203331",
                    TraceFlags.getSampled(),
                    TraceState.getDefault());

    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final OpenTelemetrySpans spans =
            OpenTelemetrySpans.of(
                    OpenTelemetry.propagating(
                            ContextPropagators.create(W3CTraceContextPropagator.getInstance())));

    @Test
    void messagesAreDeliveredMeasuredAndTraced(EmbeddedBroker broker) throws Exception {
        var traceOfListener = new CompletableFuture<String>();
        try (Producer producer =
                Producer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group("shop")
                        .sendTimeout(PATIENCE)
                        .telemetry(MicrometerMetrics.of(meters))
                        .telemetry(spans)
                        .build()) {
            Message order = Message.builder("orders").tags("paid").keys("7").body("x").build();
            Context.root().with(Span.wrap(CALLER)).wrap(() -> producer.send(order)).call();
        }
        PushConsumer push =
                reading(PushConsumer.builder(), broker, "billing")
                        .listener(
                                message -> {
                                    traceOfListener.complete(
                                            Span.current().getSpanContext().getTraceId());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();
        try (push;
                SimpleConsumer simple =
                        reading(SimpleConsumer.builder(), broker, "shipping").build()) {
            assertEquals(CALLER.getTraceId(), traceOfListener.get(PATIENCE.toSeconds(), SECONDS));
            simple.ack(simple.receive(1, PATIENCE).get(0));
            assertEquals(2, meters.get("apogeemq.consumer.ready").gauges().size());
        }

        assertEquals(1, meters.get("messaging.client.sent.messages").counter().count());
        assertEquals(2, meters.get("messaging.client.consumed.messages").counters().size());
        assertEquals(1, meters.get("messaging.process.duration").timer().count());
        assertEquals(3, meters.get("messaging.client.operation.duration").timers().size());
        assertEquals(0, meters.find("apogeemq.consumer.ready").gauges().size());
    }

    private <B extends ConsumerBuilder<B, ?>> B reading(
            B builder, EmbeddedBroker broker, String group) {
        return builder.nameServers(broker.nameServerAddress())
                .group(group)
                .subscribe("orders")
                .consumeFrom(ConsumeFrom.CONSUME_FROM_FIRST_OFFSET)
                .telemetry(MicrometerMetrics.of(meters))
                .telemetry(spans);
    }
}
