package io.apogeemq.client.telemetry;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.TelemetryAdapter;
import io.apogeemq.client.connection.TelemetryFailures;
import io.apogeemq.client.consumer.BatchListener;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerTelemetry;
import io.apogeemq.client.producer.SendInterceptor;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.apogeemq.common.message.MessageProperties;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.remoting.transport.RemotingException;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Traces producers and consumers with OpenTelemetry, by its conventions for messaging. The context travels in the properties
 * of the message, where OpenTelemetry's agent puts it for Apache's clients. Needs {@code io.opentelemetry:opentelemetry-api}
 * 1.31 or newer.
 *
 * <p>Threads: safe for any thread; one serves any number of producers and consumers.
 */
public final class OpenTelemetrySpans
        implements SendInterceptor, ConsumerTelemetry, TelemetryAdapter {
    private static final String MESSAGE_ID = "messaging.message.id";
    private static final String PARTITION = "messaging.destination.partition.id";
    private static final AttributeKey<List<String>> KEYS =
            AttributeKey.stringArrayKey("messaging.rocketmq.message.keys");
    private static final PropertyGetter PROPERTIES = new PropertyGetter();

    // It is first called for a message, where a failure is caught, and not while the application
    // starts.
    private final OpenTelemetry telemetry;
    private final TelemetryFailures failures = new TelemetryFailures(OpenTelemetrySpans.class);

    private OpenTelemetrySpans(OpenTelemetry telemetry) {
        this.telemetry = requireNonNull(telemetry, "telemetry");
    }

    /** With OpenTelemetry's agent, pass {@code GlobalOpenTelemetry.get()}. */
    public static OpenTelemetrySpans of(OpenTelemetry telemetry) {
        return new OpenTelemetrySpans(telemetry);
    }

    /** The context in which a message was sent: the parent for your own work on a message that you have polled. */
    public Context contextOf(MessageExt message) {
        try {
            return senderOf(message);
        } catch (Throwable failure) { // the application calls this while it handles a message
            failures.report(failure);
            return Context.root();
        }
    }

    @Override
    public Message intercept(Message message, CompletionStage<Optional<SendReceipt>> outcome) {
        SpanBuilder builder = span("send", "send", SpanKind.PRODUCER, Optional.of(message.topic()));
        describe(builder, message.properties(), message.keys(), message.body());
        Span span = builder.startSpan();
        outcome.whenComplete(
                (receipt, failure) -> {
                    if (failure == null) {
                        receipt.ifPresent(it -> describe(span, it));
                    }
                    end(span, failure);
                });
        MessageProperties.Builder properties = message.properties().toBuilder();
        TextMapPropagator propagator = propagator();
        propagator.fields().forEach(properties::remove); // of a message that is sent on
        propagator.inject(
                Context.current().with(span),
                properties,
                (to, name, value) -> {
                    if (!value.isEmpty()) {
                        to.put(name, value);
                    }
                });
        return message.withProperties(properties.build());
    }

    /** One message continues the trace of its sender. A batch begins a trace, with links to its senders. */
    @Override
    @SuppressWarnings("try") // the scope is only opened and closed
    public ConsumeResult intercept(String group, List<MessageExt> messages, BatchListener next)
            throws Exception {
        Context parent = messages.size() == 1 ? senderOf(messages.get(0)) : Context.root();
        Span span =
                consuming("process", "process", SpanKind.CONSUMER, group, messages)
                        .setParent(parent)
                        .startSpan();
        try (Scope unused = parent.with(span).makeCurrent()) {
            ConsumeResult result = next.consume(messages);
            Conventions.errorType(result, messages.size())
                    .ifPresent(
                            type ->
                                    span.setStatus(StatusCode.ERROR)
                                            .setAttribute(Conventions.ERROR, type));
            end(span, null);
            return result;
        } catch (Exception | Error failure) {
            end(span, failure);
            throw failure;
        }
    }

    @Override
    public void onReceive(String group, List<MessageExt> messages, Duration took) {
        Instant now = Instant.now();
        consuming("receive", "receive", SpanKind.CLIENT, group, messages)
                .setStartTimestamp(now.minus(took))
                .startSpan()
                .end(now);
    }

    @Override
    public void onAck(String group, MessageExt message, CompletionStage<Void> outcome) {
        Span span =
                consuming("ack", "settle", SpanKind.CLIENT, group, List.of(message)).startSpan();
        outcome.whenComplete((done, failure) -> end(span, failure));
    }

    private Context senderOf(MessageExt message) {
        return propagator().extract(Context.root(), message.properties(), PROPERTIES);
    }

    private TextMapPropagator propagator() {
        return telemetry.getPropagators().getTextMapPropagator();
    }

    private SpanBuilder consuming(
            String operation, String type, SpanKind kind, String group, List<MessageExt> messages) {
        MessageExt first = messages.get(0);
        // A batch of retries can have several topics.
        Optional<String> topic =
                Optional.of(first.topic())
                        .filter(name -> messages.stream().allMatch(it -> it.topic().equals(name)));
        SpanBuilder span =
                span(operation, type, kind, topic).setAttribute(Conventions.GROUP, group);
        messages.forEach(it -> span.addLink(Span.fromContext(senderOf(it)).getSpanContext()));
        if (messages.size() > 1) {
            return span.setAttribute("messaging.batch.message_count", messages.size());
        }
        describe(span, first.properties(), first.keys(), first.body());
        return span.setAttribute(MESSAGE_ID, first.msgId())
                .setAttribute(PARTITION, Integer.toString(first.queueId()));
    }

    private SpanBuilder span(String operation, String type, SpanKind kind, Optional<String> topic) {
        Tracer tracer = telemetry.getTracer("io.apogeemq.client");
        SpanBuilder span =
                tracer.spanBuilder(topic.map(it -> operation + " " + it).orElse(operation));
        topic.ifPresent(it -> span.setAttribute(Conventions.DESTINATION, it));
        return span.setSpanKind(kind)
                .setAttribute(Conventions.SYSTEM, Conventions.ROCKETMQ)
                .setAttribute(Conventions.OPERATION, operation)
                .setAttribute("messaging.operation.type", type);
    }

    private static void describe(
            SpanBuilder span, MessageProperties properties, List<String> keys, byte[] body) {
        span.setAttribute("messaging.message.body.size", body.length);
        properties
                .get(PropertyKeys.TAGS)
                .ifPresent(it -> span.setAttribute("messaging.rocketmq.message.tag", it));
        properties
                .get(PropertyKeys.SHARDING_KEY)
                .ifPresent(it -> span.setAttribute("messaging.rocketmq.message.group", it));
        if (!keys.isEmpty()) {
            span.setAttribute(KEYS, keys);
        }
    }

    private static void describe(Span span, SendReceipt receipt) {
        span.setAttribute(PARTITION, Integer.toString(receipt.queue().queueId()));
        if (receipt.messageIds().size() == 1) { // the messages of a batch share their receipt
            span.setAttribute(MESSAGE_ID, receipt.messageId());
        }
    }

    private static void end(Span span, Throwable failureOrNull) {
        if (failureOrNull != null) {
            span.recordException(RemotingException.causeOf(failureOrNull))
                    .setStatus(StatusCode.ERROR)
                    .setAttribute(Conventions.ERROR, Conventions.errorType(failureOrNull));
        }
        span.end();
    }

    private static final class PropertyGetter implements TextMapGetter<MessageProperties> {
        @Override
        @SuppressWarnings("deprecation") // older versions of the API require it
        public Iterable<String> keys(MessageProperties properties) {
            return properties.asMap().keySet();
        }

        @Override
        public String get(MessageProperties properties, String name) {
            return properties.getOr(name, null);
        }
    }
}
