package io.apogeemq.broker.archive;

import io.apogeemq.broker.archive.ForeignTable.Copied;
import io.apogeemq.broker.core.Core;
import io.apogeemq.broker.redelivery.Copy;
import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.remoting.code.RequestRefused;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.StoreState;
import io.apogeemq.store.append.AppendReceipt;
import io.apogeemq.store.append.AppendRequest;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectIndex;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Appends to a topic those messages of one foreign object that its consumers can't get. The object itself can't join the
 * chain: other messages may have got its offsets, and consumers may have passed them.
 *
 * <p>Threads: confined to one, under the lock of {@link Upkeep}.
 *
 * <p>Errors: it finds its earlier copies, so it can be repeated after any failure.
 */
final class ObjectCopy {
    private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(5);

    /** Tells a record from another one that has got its queue offset. */
    private record Original(long physicalOffset, long storeTimestamp, Content content) {
        static Original of(SourceRecord record) {
            return new Original(
                    record.physicalOffset(), record.storeTimestamp(), Content.of(record));
        }
    }

    /** What a copy shares with its original. */
    private record Content(long bornTimestamp, int bodyCrc, int idHash) {
        static Content of(SourceRecord record) {
            return new Content(
                    record.bornTimestamp(),
                    record.bodyCrc(),
                    record.property(PropertyKeys.UNIQUE_KEY).hashCode());
        }
    }

    private final Core core;
    private final MessageStore store;
    private final Archive archive;
    private final ObjectIndex object;
    private final String topic;
    private final KeptRecords kept;
    private final List<Copied> earlier;
    private final AppendReceipt receipt = new AppendReceipt();
    private long copied;

    ObjectCopy(Core core, Archive archive, ObjectIndex object) {
        this.core = core;
        this.store = core.host().store();
        this.archive = archive;
        this.object = object;
        this.topic = object.topic();
        this.kept = new KeptRecords(store, archive);
        this.earlier = archive.foreign.copied().filter(it -> it.mayInclude(object)).toList();
    }

    /**
     * Returns the number of messages that it has appended.
     *
     * @param expiresBefore a store time; older blocks are left out
     */
    long run(long expiresBefore, Predicate<SourceRecord> isWanted) throws IOException {
        awaitEarlierCopies();
        List<Long> from = nextOffsets();
        try {
            for (int queueId = 0; queueId < from.size(); queueId++) {
                Map<Content, Integer> copies = copiesIn(queueId);
                for (Block block : object.blocksOf(queueId)) {
                    if (block.lastStoreTimestamp() >= expiresBefore) {
                        copy(block, copies, isWanted);
                    }
                }
            }
        } finally {
            if (copied > 0) {
                store.publish();
                note(from, nextOffsets());
            }
        }
        return copied;
    }

    /** A copy that can't be read yet would be made again. */
    private void awaitEarlierCopies() {
        if (!earlier.isEmpty()) {
            long end = store.offsets().max();
            var readable =
                    CompletableFuture.allOf(
                            store.dispatched().reach(end), store.confirmed().reach(end));
            core.host().clock().awaitEnd(readable, CONFIRM_TIMEOUT);
            if (!readable.isDone()) {
                throw unfinished("the earlier copies are not confirmed yet");
            }
        }
    }

    private List<Long> nextOffsets() {
        return IntStream.range(0, object.nextOffsets().size())
                .mapToObj(id -> store.nextOffset(topic, id))
                .toList();
    }

    /** How often each content is there. */
    private Map<Content, Integer> copiesIn(int queueId) throws IOException {
        Map<Content, Integer> copies = new HashMap<>();
        for (Copied place : earlier) {
            if (queueId < place.from().size()) {
                kept.visit(
                        topic,
                        queueId,
                        place.from().get(queueId),
                        place.end().get(queueId),
                        it -> copies.merge(Content.of(it), 1, Integer::sum));
            }
        }
        return copies;
    }

    private void copy(Block block, Map<Content, Integer> copies, Predicate<SourceRecord> isWanted)
            throws IOException {
        Set<Original> inPlace = new HashSet<>();
        kept.visit(
                topic,
                block.queueId(),
                block.firstOffset(),
                block.endOffset(),
                it -> inPlace.add(Original.of(it)));
        for (SourceRecord source :
                KeptRecords.recordsOf(archive.reader.blocks(object, List.of(block)).get(0))) {
            if (isWanted.test(source)
                    && !inPlace.contains(Original.of(source))
                    && !takeOne(copies, Content.of(source))) {
                requireRoom();
                stage(source);
                copied += KeptRecords.messagesOf(source);
            }
        }
    }

    private static boolean takeOne(Map<Content, Integer> copies, Content content) {
        return copies.containsKey(content) && copies.merge(content, -1, Integer::sum) >= 0;
    }

    private void requireRoom() {
        if (store.state() instanceof StoreState.NotWritable closed) {
            throw unfinished(closed.detail());
        }
        if (store.retention().room().isShort()) {
            throw unfinished("the disk has no room for more");
        }
        if (core.topics().configs().find(topic).isEmpty()) {
            throw unfinished("it was deleted");
        }
    }

    /** A copy keeps no place of the other log: neither its source nor its offsets in light queues. */
    private void stage(SourceRecord source) {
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
        if (SysFlag.isInnerBatch(source.sysFlag())) {
            store.stagePacked(request, KeptRecords.messagesOf(source), receipt);
        } else {
            store.stage(request, receipt);
        }
        if (!receipt.isStored()) {
            throw unfinished(receipt.detail());
        }
    }

    private void note(List<Long> from, List<Long> end) {
        var place =
                new Copied(
                        object.name(),
                        store.offsets().max(),
                        topic,
                        object.logFrom(),
                        object.logTo(),
                        from,
                        end);
        core.state().journal().change(() -> List.of(place.entry()));
    }

    private RequestRefused unfinished(String why) {
        return unfinished(topic, why);
    }

    static RequestRefused unfinished(String topic, String why) {
        return RequestRefused.busy(
                "the adoption into topic '%s' is unfinished: %s. Run 'mqadmin archiveAdopt' again to continue it"
                        .formatted(topic, why));
    }
}
