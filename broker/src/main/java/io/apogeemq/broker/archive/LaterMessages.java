package io.apogeemq.broker.archive;

import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.broker.state.StateEntry;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.common.topic.TopicConfig;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.remoting.code.ResponseCode;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.FoundChain;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectName;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Appends to a restored topic what its original archived after the backup. The objects themselves can't join the chain:
 * timers that are due at the start have taken their queue offsets, and other records their physical ones.
 *
 * <p>Threads: one request, under the lock of {@link Upkeep}.
 *
 * <p>Errors: the chain records the progress, so a request that fails can be repeated.
 */
final class LaterMessages {

    /** Well below the time that {@code mqadmin} waits. */
    private static final long MAX_NANOS = Duration.ofMinutes(3).toNanos();

    private final Core core;
    private final MessageStore store;
    private final Archive archive;
    private final TopicConfig original;
    private final String folder;
    private final AppendReceipt receipt = new AppendReceipt();
    private final List<Long> copiedBelow = new ArrayList<>(); // the original's offsets, by queue id

    LaterMessages(Core core, Archive archive, Adoption found) {
        this.core = core;
        this.store = core.host().store();
        this.archive = archive;
        this.original = found.topic();
        this.folder = found.chain().folder();
    }

    /** Empty unless the store is restored, and the folder may be that of a topic that it has. */
    Optional<TopicConfig> restoredTopic() {
        return core.topics()
                .configs()
                .find(original.topicName())
                .filter(it -> archive.chains.isRestored() && it.layout() == original.layout())
                .filter(
                        it ->
                                archive.chains
                                        .ofTopic(it.topicName())
                                        .equals(archive.chains.inFolder(folder)));
    }

    void copy() throws IOException {
        long start = core.host().clock().nanoTime();
        core.state().journal().change(this::entriesForTopic);
        Chain own = archive.chains.inFolder(folder).orElseThrow();
        copiedBelow.addAll(own.copiedBelow().isEmpty() ? own.offsets().next() : own.copiedBelow());
        for (FoundChain.Span span : FoundChain.withHoles(archive.objects, folder)) {
            for (long number = Math.max(own.first(), span.from()); number < span.end(); number++) {
                if (!own.has(new ObjectName(folder, number, span.term()))
                        && copy(archive.reader.index(span.nameOf(number)))
                        && core.host().clock().nanoTime() - start > MAX_NANOS) {
                    throw unfinished("there is more to copy");
                }
            }
        }
    }

    /** The topic gets the queues and the longer retention that its original has got since the backup. */
    private List<StateEntry> entriesForTopic() {
        TopicConfig topic = restoredTopic().orElseThrow(() -> unfinished("it was deleted"));
        TopicConfig wanted =
                RaisedRetentions.atLeast(topic, ChainTable.retentionMillis(original))
                        .withQueueNums(
                                Math.max(topic.readQueueNums(), original.readQueueNums()),
                                Math.max(topic.writeQueueNums(), original.writeQueueNums()));
        List<StateEntry> entries = new ArrayList<>(core.topics().entriesForCreating(wanted));
        if (archive.chains.inFolder(folder).isEmpty()) {
            entries.add(
                    ChainTable.entry(
                            Chain.empty(
                                    topic.topicName(),
                                    folder,
                                    ChainTable.retentionMillis(wanted))));
        }
        return entries;
    }

    /** Returns whether that was any progress. */
    private boolean copy(ObjectIndex object) throws IOException {
        while (copiedBelow.size() < object.nextOffsets().size()) {
            copiedBelow.add(0L);
        }
        List<Block> blocks =
                object.blocks().stream()
                        .filter(it -> it.endOffset() > copiedBelow.get(it.queueId()))
                        .toList();
        try {
            for (Block block : blocks) {
                copy(archive.reader.blocks(object, List.of(block)).get(0));
            }
        } finally {
            store.publish();
            archive.chains.update(folder, it -> it.withCopiedBelow(copiedBelow));
        }
        return !blocks.isEmpty();
    }

    private void copy(ByteBuffer records) {
        if (store.state() instanceof StoreState.NotWritable closed) {
            throw unfinished(closed.detail());
        }
        if (restoredTopic().isEmpty()) {
            throw unfinished("it was deleted");
        }
        for (int at = 0; at < records.limit(); at += records.getInt(at)) {
            SourceRecord source = SourceRecord.at(records, at);
            if (source.queueOffset() >= copiedBelow.get(source.queueId())) {
                boolean isBatch = SysFlag.isInnerBatch(source.sysFlag());
                int messages =
                        isBatch ? Integer.parseInt(source.property(PropertyKeys.INNER_NUM)) : 1;
                if (!isInLog(source.physicalOffset(), records.slice(at, source.recordBytes()))) {
                    stage(source, isBatch, messages);
                }
                copiedBelow.set(source.queueId(), source.queueOffset() + messages);
            }
        }
    }

    private boolean isInLog(long physicalOffset, ByteBuffer record) {
        try (MappedSlice own = store.record(physicalOffset).orElse(null)) {
            return own != null && own.buffer().equals(record);
        }
    }

    /** A copy keeps no place of the other log: neither its source nor its offsets in light queues. */
    private void stage(SourceRecord source, boolean isBatch, int messages) {
        Copy copy =
                Copy.of(source, source.topic(), source.queueId())
                        .without(
                                PropertyKeys.INNER_MULTI_DISPATCH,
                                PropertyKeys.INNER_MULTI_QUEUE_OFFSET,
                                PropertyKeys.INNER_NUM,
                                PropertyKeys.INNER_BASE);
        var request =
                new AppendRequest(
                        copy.topic(),
                        copy.queueId(),
                        source.flag(),
                        copy.sysFlag(),
                        source.bornTimestamp(),
                        source.bornHost(),
                        core.host().identity().storeHost(),
                        copy.reconsumeTimes(),
                        0,
                        source.body(),
                        source.bodyCrc(),
                        copy.properties(),
                        0,
                        copy.properties().length);
        if (isBatch) {
            store.stagePacked(request, messages, receipt);
        } else {
            store.stage(request, receipt);
        }
        if (!receipt.isStored()) {
            throw unfinished(receipt.detail());
        }
    }

    private RequestRefused unfinished(String why) {
        return new RequestRefused(
                ResponseCode.SYSTEM_BUSY,
                "the adoption into topic '%s' is unfinished: %s. Run the command again to continue it"
                        .formatted(original.topicName(), why));
    }
}
