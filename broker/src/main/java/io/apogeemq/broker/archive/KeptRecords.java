package io.apogeemq.broker.archive;

import io.apogeemq.broker.redelivery.SourceRecord;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.MessageStore;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.DamagedObject;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.StoredQueues;
import io.apogeemq.store.file.MappedSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * The intact records that consumers of a topic can get, from the log or else from its chain.
 *
 * <p>Threads: any that may wait for the archive.
 */
final class KeptRecords {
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
            StoredQueues.Place place = store.storedQueues().first(topic, queueId, at).orElse(null);
            if (place == null || place.queueOffset() >= end) {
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
                .first(record.topic(), record.queueId(), record.queueOffset())
                .filter(
                        it ->
                                it.queueOffset() == record.queueOffset()
                                        && it.physicalOffset() == record.physicalOffset()
                                        && it.recordBytes() == record.recordBytes())
                .filter(
                        it ->
                                it.storeTimestamp() == 0
                                        || it.storeTimestamp() == record.storeTimestamp())
                .isPresent();
    }

    /** A queue that was built from a damaged log has a gap in place of the entries of lost records. */
    boolean fitsGap(SourceRecord record) {
        return store.storedQueues()
                .first(record.topic(), record.queueId(), record.queueOffset())
                .filter(
                        next ->
                                next.queueOffset() > record.queueOffset()
                                        && next.physicalOffset() > record.physicalOffset())
                .isPresent();
    }

    List<SourceRecord> read(ObjectIndex object, Block block) throws IOException {
        try {
            return recordsOf(archive.reader.blocks(object, List.of(block)).get(0));
        } catch (DamagedObject e) {
            return List.of(); // consumers don't get them either
        }
    }
}
