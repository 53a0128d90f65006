package io.apogeemq.broker.archive.read;

import io.apogeemq.broker.archive.Chain;
import io.apogeemq.common.concurrent.Clock;
import io.apogeemq.common.concurrent.Futures;
import io.apogeemq.common.error.MqException;
import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.store.MessageReads;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectReader;
import io.apogeemq.store.commitlog.KeyHash;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.query.KeyQuery;
import io.apogeemq.store.read.ArchiveNotReady;
import io.apogeemq.store.read.ArchivedQueues.Matches;
import io.apogeemq.store.read.BlockReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * One search by key, from the newest object backwards. The filter of an object says whether to read it.
 * The search ends when it has enough messages, or after two seconds; then it says how far it got.
 *
 * <p>Threads: the one that calls {@link #run} waits, and the search threads fetch.
 */
final class KeySearch {
    private static final Duration MAX_TIME = Duration.ofSeconds(2);
    private static final int OBJECTS_AT_ONCE = 8;
    private static final byte[] UNIQUE_KEY =
            PropertyKeys.UNIQUE_KEY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = PropertyKeys.KEYS.getBytes(StandardCharsets.US_ASCII);

    /** What all searches use. */
    record Parts(
            MessageReads store,
            ObjectReader reader,
            ChainIndexes indexes,
            BlockReader records,
            Fetches fetches,
            Clock clock) {}

    private record Age(long storeTimestamp, long physicalOffset) implements Comparable<Age> {
        @Override
        public int compareTo(Age other) {
            int byTime = Long.compare(storeTimestamp, other.storeTimestamp);
            return byTime != 0 ? byTime : Long.compare(physicalOffset, other.physicalOffset);
        }
    }

    private record Look(ObjectIndex index, boolean mayHaveKey) {}

    private final Parts parts;
    private final Chain chain;
    private final KeyQuery query;
    private final long deadlineNanos;
    private final long[] logBegins; // by queue id
    private final TreeMap<Age, MappedSlice> newest = new TreeMap<>(); // guarded by this
    private long bytes; // guarded by this
    private boolean isFull; // guarded by this
    private long searchedBackTo = Long.MAX_VALUE;
    private volatile boolean isOver;

    KeySearch(Parts parts, Chain chain, KeyQuery query) {
        this.parts = parts;
        this.chain = chain;
        this.query = query;
        this.deadlineNanos = parts.clock.nanoTime() + MAX_TIME.toNanos();
        this.logBegins = new long[chain.queues()];
        Arrays.setAll(logBegins, id -> parts.store.logMinOffset(query.topic(), id));
    }

    Matches run() {
        String problem = "";
        try {
            if (hasLeftTheLog()) {
                search();
            }
        } catch (ArchiveNotReady e) {
            problem =
                    searchedBackTo == Long.MAX_VALUE
                            ? e.getMessage()
                            : "the archive was searched only back to "
                                    + Instant.ofEpochMilli(searchedBackTo)
                                    + ": search again with that as the end of the time range";
        } catch (MqException e) {
            problem = e.getMessage();
        } finally {
            isOver = true;
        }
        synchronized (this) {
            return new Matches(List.copyOf(newest.values()), problem);
        }
    }

    private boolean hasLeftTheLog() {
        for (int id = 0; id < logBegins.length; id++) {
            if (parts.store.minOffset(query.topic(), id) < logBegins[id]) {
                return true;
            }
        }
        return false;
    }

    private void search() {
        ChainIndexes indexes = parts.indexes;
        long end =
                await(
                        parts.fetches.start(
                                chain.tenant(), () -> indexes.first(chain, 0, this::isTooNew)));
        while (end > chain.first()) {
            List<CompletableFuture<Look>> looks = new ArrayList<>();
            while (end > chain.first() && looks.size() < OBJECTS_AT_ONCE) {
                long number = --end;
                looks.add(parts.fetches.start(chain.tenant(), () -> look(number)));
            }
            for (CompletableFuture<Look> each : looks) {
                Look look = await(each);
                if (look.mayHaveKey) {
                    await(scan(look.index));
                }
                searchedBackTo = look.index.firstStoreTimestamp();
                if (look.index.lastStoreTimestamp() < query.beginTimestamp() || hasEnough()) {
                    return;
                }
            }
        }
    }

    private boolean isTooNew(ObjectIndex index) {
        // An object from the future says nothing about those behind it.
        return index.firstStoreTimestamp() > query.endTimestamp()
                && index.firstStoreTimestamp() <= parts.clock.millis();
    }

    private Look look(long number) throws IOException {
        ObjectIndex index = parts.indexes.get(chain, number);
        return new Look(
                index,
                !isOver
                        && index.blocks().stream().anyMatch(this::isWanted)
                        && parts.reader
                                .keys(index)
                                .mightHave(KeyHash.of(query.topic(), query.key())));
    }

    private boolean isWanted(Block block) {
        return block.firstOffset() < logBegins[block.queueId()]
                && block.lastStoreTimestamp() >= query.beginTimestamp()
                && block.firstStoreTimestamp() <= query.endTimestamp();
    }

    private CompletableFuture<Void> scan(ObjectIndex index) {
        List<List<Block>> pieces = new ArrayList<>();
        List<Block> all = index.blocks();
        for (int from = 0; from < all.size(); ) {
            int to = from;
            for (long size = 0;
                    to < all.size() && size < Run.BYTES && isWanted(all.get(to));
                    to++) {
                size += all.get(to).plainBytes();
            }
            if (to > from) {
                pieces.add(all.subList(from, to));
            }
            from = Math.max(to, from + 1);
        }
        return Futures.allOf(
                pieces.stream()
                        .map(
                                piece ->
                                        parts.fetches.start(
                                                chain.tenant(), () -> scan(index, piece))));
    }

    private boolean scan(ObjectIndex index, List<Block> piece) throws IOException {
        if (isOver) {
            return false;
        }
        for (ByteBuffer block : parts.reader.blocks(index, piece)) {
            for (int at = 0; at < block.limit(); at += block.getInt(at)) {
                RecordScanner record = parts.records.parse(block, at);
                if (matches(record)) {
                    keep(
                            new Age(record.storeTimestamp(), record.physicalOffset()),
                            BlockReader.copyOf(block, at));
                }
            }
        }
        return true;
    }

    private boolean matches(RecordScanner record) {
        boolean hasKey =
                record.property(UNIQUE_KEY).equals(query.key())
                        || (!query.uniqueOnly()
                                && Arrays.asList(record.property(KEYS).split(" ", -1))
                                        .contains(query.key()));
        return hasKey
                && record.storeTimestamp() >= query.beginTimestamp()
                && record.storeTimestamp() <= query.endTimestamp()
                && record.queueOffset() < logBegins[record.queueId()]
                && record.queueOffset() >= parts.store.minOffset(query.topic(), record.queueId());
    }

    private synchronized void keep(Age age, MappedSlice record) {
        newest.put(age, record);
        bytes += record.length();
        while (newest.size() > query.mostMessages()
                || (bytes > query.mostBytes() && newest.size() > 1)) {
            bytes -= newest.pollFirstEntry().getValue().length();
            isFull = true;
        }
    }

    private synchronized boolean hasEnough() {
        return isFull || newest.size() >= (query.uniqueOnly() ? 1 : query.mostMessages());
    }

    private <T> T await(CompletableFuture<T> result) {
        long left = Math.max(0, deadlineNanos - parts.clock.nanoTime());
        return parts.fetches.await(result, Duration.ofNanos(left));
    }
}
