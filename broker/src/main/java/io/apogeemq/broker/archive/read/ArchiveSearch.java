package io.apogeemq.broker.archive.read;

import io.apogeemq.broker.archive.Chain;
import io.apogeemq.store.archive.Block;
import io.apogeemq.store.archive.ObjectIndex;
import io.apogeemq.store.archive.ObjectReader;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.file.MappedSlice;
import io.apogeemq.store.read.ArchivedQueues;
import io.apogeemq.store.read.BlockReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;

/**
 * Finds archived messages by time and by physical offset, on threads that no consumer needs.
 *
 * <p>Threads: any; only {@link #storeTimestamp} waits for the archive.
 */
final class ArchiveSearch {
    /** A message of a packed batch has the physical offset of its record plus its index. */
    private static final int MAX_INDEX = Short.MAX_VALUE;

    /** Blocks that are fetched at once in search of one message. */
    private static final int LANES = 4;

    private final ObjectReader reader;
    private final ChainIndexes indexes;
    private final RunCache cache;
    private final RunLoader loader;
    private final BlockReader records;
    private final Fetches fetches;

    ArchiveSearch(
            ObjectReader reader,
            ChainIndexes indexes,
            RunCache cache,
            RunLoader loader,
            BlockReader records,
            Fetches fetches) {
        this.reader = reader;
        this.indexes = indexes;
        this.cache = cache;
        this.loader = loader;
        this.records = records;
        this.fetches = fetches;
    }

    /** See {@link ArchivedQueues#firstSince}. The block stays in the cache: a consumer will want it. */
    CompletableFuture<Long> firstSince(Chain chain, int queueId, long timestamp) {
        return fetches.start(chain.tenant(), () -> searchTime(chain, queueId, timestamp))
                .thenCompose(it -> it);
    }

    private CompletableFuture<Long> searchTime(Chain chain, int queueId, long timestamp)
            throws IOException {
        Predicate<ObjectIndex> fits = it -> it.lastStoreTimestamp() >= timestamp;
        long number = indexes.first(chain, 0, fits);
        indexes.requireBefore(chain, number, fits);
        if (number == chain.end()) {
            return CompletableFuture.completedFuture(ArchivedQueues.NOTHING);
        }
        ObjectIndex index = indexes.get(chain, number);
        for (Block block : index.blocksOf(queueId)) {
            if (block.firstStoreTimestamp() >= timestamp) {
                return CompletableFuture.completedFuture(block.firstOffset());
            }
            if (block.lastStoreTimestamp() >= timestamp) {
                long from = block.firstOffset();
                return loader.load(chain, new Run.Queue(chain, queueId), from)
                        .thenApply(
                                run ->
                                        run.inMemory(run.blockOf(from))
                                                .orElseThrow(
                                                        () -> loader.damaged(chain, run, from)))
                        .thenApply(it -> firstSince(it, timestamp));
            }
        }
        return CompletableFuture.completedFuture(index.nextOffset(queueId));
    }

    private long firstSince(ByteBuffer block, long timestamp) {
        RecordScanner record = records.parse(block, 0);
        for (int at = record.recordBytes();
                record.storeTimestamp() < timestamp;
                at += record.recordBytes()) {
            if (at == block.limit()) { // stored after the clock was set back
                return records.parse(block, 0).queueOffset();
            }
            record = records.parse(block, at);
        }
        return record.queueOffset();
    }

    /** See {@link ArchivedQueues#storeTimestamp}. */
    long storeTimestamp(Chain chain, int queueId, long queueOffset, long absent) {
        Run run = cache.findOrNull(new Run.Queue(chain, queueId), queueOffset);
        Optional<ByteBuffer> block =
                run == null || run.blocks.isEmpty()
                        ? Optional.empty()
                        : run.inMemory(run.blockOf(queueOffset));
        if (block.isPresent()) {
            int position = BlockReader.positionOf(block.get(), queueOffset);
            return records.parse(block.get(), position).storeTimestamp();
        }
        return fetches.callOr(
                absent, chain.tenant(), () -> timeInIndex(chain, queueId, queueOffset, absent));
    }

    private long timeInIndex(Chain chain, int queueId, long queueOffset, long absent)
            throws IOException {
        long number = indexes.first(chain, 0, it -> it.nextOffset(queueId) > queueOffset);
        List<Block> blocks =
                number == chain.end() ? List.of() : indexes.get(chain, number).blocksOf(queueId);
        for (Block block : blocks) {
            if (queueOffset >= block.firstOffset() && queueOffset < block.endOffset()) {
                return queueOffset == block.endOffset() - 1
                        ? block.lastStoreTimestamp()
                        : block.firstStoreTimestamp();
            }
        }
        return absent;
    }

    /** The message with a physical offset in this broker's log. Adopted objects have those of another log. */
    CompletableFuture<Optional<MappedSlice>> message(Chain chain, long physicalOffset) {
        for (Run run : cache.of(chain.folder())) {
            for (int i = 0;
                    i < run.blocks.size()
                            && run.object >= Math.max(chain.first(), chain.ownLogFrom());
                    i++) {
                Optional<MappedSlice> found =
                        mayHave(run.blocks.get(i), physicalOffset)
                                ? run.inMemory(i).flatMap(it -> records.message(it, physicalOffset))
                                : Optional.empty();
                if (found.isPresent()) {
                    return CompletableFuture.completedFuture(found);
                }
            }
        }
        return fetches.start(chain.tenant(), () -> searchObject(chain, physicalOffset))
                .thenCompose(it -> it);
    }

    /** The queues lie interleaved in the log, so a block of each may have the message. */
    private CompletableFuture<Optional<MappedSlice>> searchObject(Chain chain, long physicalOffset)
            throws IOException {
        Predicate<ObjectIndex> fits = it -> it.logTo() > physicalOffset;
        long number = indexes.first(chain, chain.ownLogFrom(), fits);
        if (number > chain.ownLogFrom()) {
            indexes.requireBefore(chain, number, fits);
        }
        if (number == chain.end()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        ObjectIndex index = indexes.get(chain, number);
        var candidates =
                new ConcurrentLinkedQueue<>(
                        index.blocks().stream().filter(it -> mayHave(it, physicalOffset)).toList());
        var found = new CompletableFuture<Optional<MappedSlice>>();
        List<CompletableFuture<?>> lanes = new ArrayList<>();
        for (int i = Math.min(LANES, candidates.size()); i > 0; i--) {
            lanes.add(
                    fetches.start(
                            chain.tenant(),
                            () -> search(index, candidates, physicalOffset, found)));
        }
        return found.applyToEither(
                CompletableFuture.allOf(lanes.toArray(CompletableFuture<?>[]::new))
                        .thenApply(all -> found.getNow(Optional.empty())),
                it -> it);
    }

    private boolean search(
            ObjectIndex index,
            Queue<Block> candidates,
            long physicalOffset,
            CompletableFuture<Optional<MappedSlice>> found)
            throws IOException {
        for (Block block = candidates.poll();
                block != null && !found.isDone();
                block = candidates.poll()) {
            ByteBuffer bytes = reader.blocks(index, List.of(block)).get(0);
            records.message(bytes, physicalOffset).ifPresent(it -> found.complete(Optional.of(it)));
        }
        return found.isDone();
    }

    private static boolean mayHave(Block block, long physicalOffset) {
        return physicalOffset >= block.firstPhysicalOffset()
                && physicalOffset <= block.lastPhysicalOffset() + MAX_INDEX;
    }
}
