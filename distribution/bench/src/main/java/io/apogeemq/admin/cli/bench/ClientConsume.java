package io.apogeemq.admin.cli.bench;

import io.apogeemq.client.consumer.ConsumeResult;
import io.apogeemq.client.consumer.PushConsumer;
import io.apogeemq.common.group.ConsumeFrom;
import io.apogeemq.common.message.MessageExt;
import java.nio.ByteBuffer;
import java.util.List;

/** Consumes through the client library's push consumer. */
final class ClientConsume implements LoadRun {
    private final BenchOptions options;
    private final Meter meter;
    private final long wanted;
    private final boolean drain;
    private final List<String> brokerNames;
    private final long[][] startOffsets; // by broker and queue
    private final Pacer pacer;
    private PushConsumer consumer; // null until started

    /** Consumes until {@code wanted} messages have arrived. */
    ClientConsume(
            BenchOptions options,
            List<String> brokerNames,
            Meter meter,
            Pacer pacer,
            long[][] startOffsets,
            long wanted) {
        this.options = options;
        this.meter = meter;
        this.brokerNames = brokerNames;
        this.startOffsets = startOffsets;
        this.pacer = pacer;
        this.drain = options.load() == BenchOptions.Load.DRAIN;
        this.wanted = wanted;
    }

    @Override
    public void start() {
        consumer =
                PushConsumer.builder()
                        .nameServers(options.nameServers())
                        .credentials(options.credentials())
                        .tls(options.tls())
                        .group("bench-" + System.nanoTime()) // a new group reads what was stored
                        // before
                        .subscribe(options.topic())
                        .consumeFrom(
                                drain
                                        ? ConsumeFrom.CONSUME_FROM_FIRST_OFFSET
                                        : ConsumeFrom.CONSUME_FROM_LAST_OFFSET)
                        .listener(options.batch(), this::consume)
                        .build();
    }

    private ConsumeResult consume(List<MessageExt> messages) {
        if (drain) {
            if (options.ratePerSecond() > 0) {
                pacer.awaitTurn();
            }
            meter.done(messages.size());
            return ConsumeResult.SUCCESS;
        }
        long now = System.nanoTime();
        for (MessageExt message : messages) {
            if (!isOfEarlierRun(message)) {
                meter.latency(now - ByteBuffer.wrap(message.body()).getLong());
                meter.done(1);
            }
        }
        return ConsumeResult.SUCCESS;
    }

    /** A broker may have a new group begin before the end of a queue. */
    private boolean isOfEarlierRun(MessageExt message) {
        int broker = brokerNames.indexOf(message.queue().orElseThrow().brokerName());
        return broker < 0
                || (message.queueId() < options.queues()
                        && message.queueOffset() < startOffsets[broker][message.queueId()]);
    }

    @Override
    public boolean isFinished() {
        return meter.total() >= wanted;
    }

    @Override
    public void close() {
        if (consumer != null) {
            consumer.close();
        }
    }
}
