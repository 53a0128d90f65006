package io.apogeemq.broker.archive;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.StoredQueues.Place;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The intact records that consumers of a topic can get, from the log or else from its chain.
 *
 * <p>Threads: any that may wait for the archive.
 */
final class KeptRecords {
    private static final Place NO_MORE = new Place(Long.MAX_VALUE, -1, 0, 0);

    private final MessageStore store;
    private final Archive archive;

    KeptRecords(MessageStore store, Archive archive) {
        this.store = store;
        this.archive = archive;
    }

    static int messagesOf(SourceRecord record) {
        return SysFlag.isInnerBatch(record.sysFlag())
                ? Integer.parseInt(record.property(PropertyKeys.INNER_NUM))
                : 1;
    }

    static List<SourceRecord> recordsOf(ByteBuffer block) {
        List<SourceRecord> all = new ArrayList<>();
        for (int at = 0; at < block.limit(); at += block.getInt(at)) {
            all.add(SourceRecord.at(block, at));
        }
        return all;
    }

    /** Shows each record between two queue offsets once, in any order. It is valid only during the call. */
    void visit(String topic, int queueId, long from, long end, Consumer<SourceRecord> visitor)
            throws IOException {
        BitSet inLog = visitLog(topic, queueId, from, end, visitor);
        long lacked = from + inLog.nextClearBit(0);
        Chain chain = archive.chains.ofTopic(topic).orElse(null);
        if (chain == null || lacked >= Math.min(end, chain.nextOffset(queueId))) {
            return;
        }
        long first =
                archive.firstObject(chain, chain.first(), it -> it.nextOffset(queueId) <= lacked);
        for (long number = first; number < chain.end(); number++) {
            ObjectIndex object = archive.index(chain, number).orElse(null);
            if (object == null) {
                continue;
            }
            for (Block block : object.blocksOf(queueId)) {
                if (block.endOffset() > lacked && block.firstOffset() < end) {
                    read(object, block).stream()
                            .filter(it -> it.queueOffset() >= from && it.queueOffset() < end)
                            .filter(it -> !inLog.get((int) (it.queueOffset() - from)))
                            .forEach(visitor);
                }
            }
            if (object.nextOffset(queueId) >= end) {
                return;
            }
        }
    }

    /** Returns a bit for each offset that the log has. */
    private BitSet visitLog(
            String topic, int queueId, long from, long end, Consumer<SourceRecord> visitor) {
        var found = new BitSet();
        long at = from;
        while (true) {
            Place place = store.storedQueues().first(topic, queueId, at, end).orElse(null);
            if (place == null) {
                return found;
            }
            at = place.queueOffset() + 1;
            try (MappedSlice slice = store.record(place.physicalOffset()).orElse(null)) {
                if (slice != null) {
                    SourceRecord record = SourceRecord.of(slice);
                    visitor.accept(record);
                    at = place.queueOffset() + messagesOf(record);
                    found.set((int) (place.queueOffset() - from), Math.toIntExact(at - from));
                }
            }
        }
    }

    /** Its queue entry proves that a record is of this log, and not of another history or a deleted topic. */
    boolean hasEntry(SourceRecord record) {
        return store.storedQueues()
                .first(
                        record.topic(),
                        record.queueId(),
                        record.queueOffset(),
                        record.queueOffset() + 1)
                .filter(
                        it ->
                                it.physicalOffset() == record.physicalOffset()
                                        && it.recordBytes() == record.recordBytes())
                .filter(
                        it ->
                                it.storeTimestamp() == 0
                                        || it.storeTimestamp() == record.storeTimestamp())
                .isPresent();
    }

    /**
     * A queue that was built from a damaged log has a gap in place of the entries of lost records. The test is for
     * the records of one object in their order, so it looks for the end of each gap once.
     */
    Predicate<SourceRecord> fitsGap() {
        Map<Integer, Place> nextByQueue = new HashMap<>();
        return record -> {
            long at = record.queueOffset();
            Place next = nextByQueue.get(record.queueId());
            if (next == null || next.queueOffset() < at) {
                next =
                        store.storedQueues()
                                .first(record.topic(), record.queueId(), at)
                                .orElse(NO_MORE);
                nextByQueue.put(record.queueId(), next);
            }
            return next.queueOffset() > at && next.physicalOffset() > record.physicalOffset();
        };
    }

    List<SourceRecord> read(ObjectIndex object, Block block) throws IOException {
        try {
            return recordsOf(archive.reader.blocks(object, List.of(block)).get(0));
        } catch (DamagedObject e) {
            return List.of(); // consumers don't get them either
        }
    }
}
