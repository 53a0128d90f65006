package io.apogeemq.testkit.examples;

import io.apogeemq.client.consumer.ConsumeInterceptor;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.producer.SendInterceptor;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;

/** Interceptors that carry an OpenTelemetry context from the sender to the listener. */
@SuppressWarnings("try") // a scope is only opened and closed
final class Tracing {
    private Tracing() {}

    static SendInterceptor ofSends(OpenTelemetry telemetry) {
        return (message, outcome) -> {
            Span span =
                    telemetry
                            .getTracer("apogeemq")
                            .spanBuilder("send " + message.topic())
                            .setSpanKind(SpanKind.PRODUCER)
                            .startSpan();
            outcome.whenComplete(
                    (receipt, failure) -> {
                        if (failure != null) {
                            span.recordException(failure).setStatus(StatusCode.ERROR);
                        }
                        span.end();
                    });
            MessageProperties.Builder properties = message.properties().toBuilder();
            telemetry
                    .getPropagators()
                    .getTextMapPropagator()
                    .inject(Context.current().with(span), properties, (to, k, v) -> to.put(k, v));
            return message.withProperties(properties.build());
        };
    }

    static ConsumeInterceptor ofListeners(OpenTelemetry telemetry) {
        return (group, messages, next) -> {
            MessageExt message = messages.get(0);
            Context sender =
                    telemetry
                            .getPropagators()
                            .getTextMapPropagator()
                            .extract(Context.root(), message, new PropertyGetter());
            Span span =
                    telemetry
                            .getTracer("apogeemq")
                            .spanBuilder("process " + message.topic())
                            .setSpanKind(SpanKind.CONSUMER)
                            .setAttribute("messaging.consumer.group.name", group)
                            .setParent(sender)
                            .startSpan();
            try (Scope unused = sender.with(span).makeCurrent()) {
                ConsumeResult result = next.consume(messages);
                if (result.consumedOf(messages.size()) < messages.size()) {
                    span.setStatus(StatusCode.ERROR, result.toString());
                }
                return result;
            } catch (Exception e) {
                span.recordException(e).setStatus(StatusCode.ERROR);
                throw e;
            } finally {
                span.end();
            }
        };
    }

    private static final class PropertyGetter implements TextMapGetter<MessageExt> {
        @Override
        @SuppressWarnings("deprecation") // older versions of the API require it
        public Iterable<String> keys(MessageExt message) {
            return message.properties().asMap().keySet();
        }

        @Override
        public String get(MessageExt message, String key) {
            return message.property(key).orElse(null);
        }
    }
}
