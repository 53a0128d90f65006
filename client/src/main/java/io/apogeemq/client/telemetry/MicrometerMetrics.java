package io.apogeemq.client.telemetry;

import static java.util.Objects.requireNonNull;

import io.apogeemq.client.connection.Registration;
import io.apogeemq.client.connection.TelemetryAdapter;
import io.apogeemq.client.consumer.BatchListener;
import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.ConsumerState;
import io.apogeemq.client.consumer.ConsumerTelemetry;
import io.apogeemq.client.consumer.GroupConsumer;
import io.apogeemq.client.error.ClientException;
import io.apogeemq.client.producer.SendInterceptor;
import io.apogeemq.client.producer.SendReceipt;
import io.apogeemq.common.message.Message;
import io.apogeemq.common.message.MessageExt;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Measures producers and consumers with Micrometer. Names and tags follow OpenTelemetry's conventions for messaging. Needs
 * {@code io.micrometer:micrometer-core} 1.12 or newer.
 *
 * <p>Threads: safe for any thread; one serves any number of producers and consumers.
 */
public final class MicrometerMetrics
        implements SendInterceptor, ConsumerTelemetry, TelemetryAdapter {
    /** Prometheus needs the same tags on all meters of one name. */
    private static final String NONE = "none";

    private static final String OPERATION_TIME = "messaging.client.operation.duration";

    private final MeterRegistry registry;

    // Building tags for each message would cost more than measuring it.
    private final Map<Series, Timer> timers = new ConcurrentHashMap<>();
    private final Map<Series, Counter> counters = new ConcurrentHashMap<>();

    private record Series(String name, String operation, String topic, String group, String error) {
        Tags tags() {
            return Tags.of(Conventions.SYSTEM, Conventions.ROCKETMQ)
                    .and(Conventions.OPERATION, operation)
                    .and(Conventions.DESTINATION, topic)
                    .and(Conventions.GROUP, group)
                    .and(Conventions.ERROR, error);
        }
    }

    private MicrometerMetrics(MeterRegistry registry) {
        this.registry = requireNonNull(registry, "registry");
    }

    /** Registers its meters there when it first needs them. */
    public static MicrometerMetrics of(MeterRegistry registry) {
        return new MicrometerMetrics(registry);
    }

    @Override
    public Message intercept(Message message, CompletionStage<Optional<SendReceipt>> outcome) {
        Timer.Sample began = Timer.start(registry);
        outcome.whenComplete(
                (receipt, failure) -> {
                    String error = errorType(failure);
                    began.stop(
                            timer(
                                    new Series(
                                            OPERATION_TIME, "send", message.topic(), NONE, error)));
                    count(
                            new Series(
                                    "messaging.client.sent.messages",
                                    "send",
                                    message.topic(),
                                    NONE,
                                    error));
                });
        return message;
    }

    @Override
    public ConsumeResult intercept(String group, List<MessageExt> messages, BatchListener next)
            throws Exception {
        delivered("process", group, messages);
        Timer.Sample began = Timer.start(registry);
        String error = NONE;
        try {
            ConsumeResult result = next.consume(messages);
            error = Conventions.errorType(result, messages.size()).orElse(NONE);
            return result;
        } catch (Exception | Error failure) {
            error = errorType(failure);
            throw failure;
        } finally {
            began.stop(
                    timer(
                            new Series(
                                    "messaging.process.duration",
                                    "process",
                                    messages.get(0).topic(),
                                    group,
                                    error)));
        }
    }

    @Override
    public Registration onStart(GroupConsumer consumer) {
        Tags tags =
                Tags.of(
                        Conventions.GROUP,
                        consumer.group(),
                        "messaging.client.id",
                        consumer.clientId());
        List<Gauge> gauges =
                List.of(
                        Gauge.builder(
                                        "apogeemq.consumer.ready",
                                        () -> consumer.state() == ConsumerState.READY ? 1 : 0)
                                .tags(tags)
                                .register(registry),
                        Gauge.builder("apogeemq.consumer.paused", () -> consumer.isPaused() ? 1 : 0)
                                .tags(tags)
                                .register(registry));
        return () -> gauges.forEach(registry::remove);
    }

    @Override
    public void onReceive(String group, List<MessageExt> messages, Duration took) {
        delivered("receive", group, messages);
        timer(new Series(OPERATION_TIME, "receive", messages.get(0).topic(), group, NONE))
                .record(took);
    }

    @Override
    public void onAck(String group, MessageExt message, CompletionStage<Void> outcome) {
        Timer.Sample began = Timer.start(registry);
        outcome.whenComplete(
                (done, failure) ->
                        began.stop(
                                timer(
                                        new Series(
                                                OPERATION_TIME,
                                                "ack",
                                                message.topic(),
                                                group,
                                                errorType(failure)))));
    }

    @Override
    public void onError(String group, ClientException error) {
        registry.counter(
                        "apogeemq.consumer.errors",
                        Conventions.GROUP,
                        group,
                        Conventions.ERROR,
                        errorType(error))
                .increment();
    }

    private void delivered(String operation, String group, List<MessageExt> messages) {
        long now = registry.config().clock().wallTime();
        for (MessageExt message : messages) {
            count(
                    new Series(
                            "messaging.client.consumed.messages",
                            operation,
                            message.topic(),
                            group,
                            NONE));
            timer(
                            new Series(
                                    "apogeemq.consumer.message.age",
                                    operation,
                                    message.topic(),
                                    group,
                                    NONE))
                    .record(Math.max(0, now - message.storeTimestamp()), TimeUnit.MILLISECONDS);
        }
    }

    private Timer timer(Series series) {
        return timers.computeIfAbsent(series, it -> registry.timer(it.name(), it.tags()));
    }

    private void count(Series series) {
        counters.computeIfAbsent(series, it -> registry.counter(it.name(), it.tags())).increment();
    }

    private static String errorType(Throwable failureOrNull) {
        return failureOrNull == null ? NONE : Conventions.errorType(failureOrNull);
    }
}
