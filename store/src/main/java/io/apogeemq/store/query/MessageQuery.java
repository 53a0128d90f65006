package io.apogeemq.store.query;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.index.IndexSearch;
import io.apogeemq.store.index.MessageIndex;
import io.apogeemq.store.read.MessageReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds messages by key. The index returns candidates; topic, key and store time of each record are
 * then checked.
 *
 * <p>Threads: any. A search may read cold parts of the log.
 */
public final class MessageQuery {

    private static final byte[] UNIQUE_KEY =
            PropertyKeys.UNIQUE_KEY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = PropertyKeys.KEYS.getBytes(StandardCharsets.US_ASCII);

    /**
     * Records of the wanted time that a query reads in vain, mostly because another key has the same hash.
     */
    private static final int MAX_CANDIDATES = 100_000;

    private final MessageIndex index;
    private final MessageReader reader;

    public MessageQuery(MessageIndex index, MessageReader reader) {
        this.index = index;
        this.reader = reader;
    }

    /** Returns the newest matching messages. */
    public QueryResult find(KeyQuery query, Predicate<MappedSlice> isMeant) {
        IndexSearch search = index.search();
        Search found = new Search(query, isMeant);
        boolean done = false;
        try {
            search.find(
                    query.topic(),
                    query.key(),
                    query.beginTimestamp(),
                    query.endTimestamp(),
                    reader.timeline(),
                    found::look);
            done = true;
        } finally {
            if (!done) {
                found.records.forEach(MappedSlice::close);
            }
        }
        return new QueryResult(
                new ArrayList<>(found.records),
                search.lastTimestamp(),
                Math.max(0, search.lastPhysicalOffset()),
                search.isCut() || found.candidates >= MAX_CANDIDATES,
                found.lacksRoom);
    }

    /** A running search; confined to its thread. */
    private final class Search {
        private final KeyQuery query;
        private final Predicate<MappedSlice> isMeant;
        private final byte[] topic;
        private final byte[] key;
        private final RecordScanner scanner = new RecordScanner();
        private final Deque<MappedSlice> records = new ArrayDeque<>();
        private long bytes;
        private int candidates;
        private boolean lacksRoom;
        private long before = Long.MAX_VALUE;

        Search(KeyQuery query, Predicate<MappedSlice> isMeant) {
            this.isMeant = isMeant;
            this.query = query;
            this.topic = query.topic().getBytes(StandardCharsets.UTF_8);
            this.key = query.key().getBytes(StandardCharsets.UTF_8);
        }

        /** Adds a record if it matches; returns whether to continue. */
        boolean look(long physicalOffset) {
            if (physicalOffset >= before) {
                return true; // the record has this key twice
            }
            before = physicalOffset;
            long stored = reader.storeTimestampAt(physicalOffset, MessageReader.NO_TIME);
            if (stored < query.beginTimestamp() || stored > query.endTimestamp()) {
                return true; // the index knows the time only to a minute
            }
            Optional<MappedSlice> record =
                    matching(reader.record(physicalOffset).flatMap(reader::firstOf))
                            // A packed batch has an id of its own, which none of its messages has.
                            .or(() -> matching(reader.record(physicalOffset)));
            if (record.isEmpty()) {
                return ++candidates < MAX_CANDIDATES;
            }
            MappedSlice slice = record.get();
            if (reader.hasExpired(scanner)) {
                slice.close();
                return true;
            }
            if (!records.isEmpty() && bytes + slice.length() > query.mostBytes()) {
                slice.close();
                lacksRoom = true;
                return false;
            }
            records.addFirst(slice);
            bytes += slice.length();
            return records.size() < query.mostMessages();
        }

        private Optional<MappedSlice> matching(Optional<MappedSlice> record) {
            if (record.isPresent() && !(fits(record.get()) && isMeant.test(record.get()))) {
                record.get().close();
                return Optional.empty();
            }
            return record;
        }

        private boolean fits(MappedSlice slice) {
            RecordCheck check =
                    scanner.inspect(
                            slice.buffer(), 0, slice.length(), slice.physicalOffset(), false);
            if (check != RecordCheck.VALID
                    || !Arrays.equals(
                            scanner.topicArray(),
                            0,
                            scanner.topicBytes(),
                            topic,
                            0,
                            topic.length)) {
                return false;
            }
            return isUniqueKey() || (!query.uniqueOnly() && isOneOfKeys());
        }

        private boolean isUniqueKey() {
            byte[] text = scanner.propertiesArray();
            long found = scanner.find(UNIQUE_KEY);
            if (found == PropertyScanner.NOT_FOUND) {
                return false;
            }
            int from = PropertyScanner.position(found);
            return isKey(text, from, from + PropertyScanner.length(found));
        }

        private boolean isOneOfKeys() {
            byte[] text = scanner.propertiesArray();
            long found = scanner.find(KEYS);
            if (found == PropertyScanner.NOT_FOUND) {
                return false;
            }
            int start = PropertyScanner.position(found);
            int end = start + PropertyScanner.length(found);
            for (int at = start; at <= end; at++) {
                if (at == end || text[at] == ' ') {
                    if (isKey(text, start, at)) {
                        return true;
                    }
                    start = at + 1;
                }
            }
            return false;
        }

        private boolean isKey(byte[] text, int from, int to) {
            return Arrays.equals(text, from, to, key, 0, key.length);
        }
    }
}
