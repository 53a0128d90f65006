package io.apogeemq.testkit.examples;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.client.producer.Producer;
import io.apogeemq.client.telemetry.OpenTelemetrySpans;
import io.apogeemq.common.Live;
import io.apogeemq.common.message.Message;
import io.apogeemq.testkit.EmbeddedBroker;
import io.apogeemq.testkit.WithEmbeddedBroker;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.testing.junit5.OpenTelemetryExtension;
import io.opentelemetry.sdk.trace.data.SpanData;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@WithEmbeddedBroker(topics = "orders", shared = true)
@Live
class TracingTest {
    @RegisterExtension static final OpenTelemetryExtension SDK = OpenTelemetryExtension.create();

    @Test
    @SuppressWarnings("try") // the scope is only opened and closed
    void theListenerRunsInTheTraceOfTheSender(EmbeddedBroker broker) throws Exception {
        OpenTelemetry telemetry = SDK.getOpenTelemetry();
        CompletableFuture<SpanContext> inListener = new CompletableFuture<>();
        Span checkout = telemetry.getTracer("shop").spanBuilder("checkout").startSpan();
        PushConsumer consumer =
                PushConsumer.builder()
                        .nameServers(broker.nameServerAddress())
                        .group("billing")
                        .subscribe("orders")
                        .telemetry(OpenTelemetrySpans.of(telemetry))
                        .listener(
                                message -> {
                                    inListener.complete(Span.current().getSpanContext());
                                    return ConsumeResult.SUCCESS;
                                })
                        .build();

        try (Scope unused = checkout.makeCurrent();
                consumer;
                Producer producer =
                        Producer.builder()
                                .nameServers(broker.nameServerAddress())
                                .group("shop")
                                .sendTimeout(Duration.ofSeconds(30))
                                .telemetry(OpenTelemetrySpans.of(telemetry))
                                .build()) {
            producer.send(Message.builder("orders").body("paid").build());
            inListener.get(30, SECONDS);
        }

        SpanData send = span("send orders");
        SpanData process = span("process orders");
        assertEquals(checkout.getSpanContext().getSpanId(), send.getParentSpanId());
        assertEquals(send.getSpanId(), process.getParentSpanId());
        assertEquals(checkout.getSpanContext().getTraceId(), process.getTraceId());
        assertEquals(process.getSpanContext(), inListener.getNow(null));
    }

    private static SpanData span(String name) {
        return SDK.getSpans().stream()
                .filter(span -> span.getName().equals(name))
                .findAny()
                .orElseThrow();
    }
}
