package io.apogeemq.broker.archive.read;

import io.apogeemq.broker.archive.Chain;
import io.apogeemq.store.archive.Block;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Adjacent blocks of one queue, which are fetched and cached together. A run without blocks stands for
 * offsets that were never archived.
 */
final class Run {
    /** One request for this much takes about as long to transfer as to begin. */
    static final int BYTES = 1 << 20;

    private static final int OVERHEAD_BYTES = 1024;

    /** A queue of one incarnation of a topic. */
    record Queue(String tenant, String folder, int queueId) {
        Queue(Chain chain, int queueId) {
            this(chain.tenant(), chain.folder(), queueId);
        }
    }

    final Queue queue;
    final long object; // its number in the chain
    final long from;
    final long end;
    final List<Block> blocks;
    final long bytes;

    /** The records of each block; empty for a damaged one. */
    final CompletableFuture<List<Optional<ByteBuffer>>> records = new CompletableFuture<>();

    volatile boolean wasAwaited; // by a reader, who had to wait for it
    int runsAhead = -1; // guarded by the cache; how many were wanted behind it, -1 until it is read

    boolean wasSpared; // guarded by the cache

    private Run(Queue queue, long object, long from, long end, List<Block> blocks) {
        this.queue = queue;
        this.object = object;
        this.from = from;
        this.end = end;
        this.blocks = List.copyOf(blocks);
        this.bytes = OVERHEAD_BYTES + blocks.stream().mapToLong(Block::plainBytes).sum();
    }

    static Run gap(Queue queue, long object, long from, long end) {
        return new Run(queue, object, from, end, List.of());
    }

    /** Divides the blocks that an object has of a queue, always in the same way. */
    static List<Run> of(Queue queue, long object, List<Block> blocks) {
        List<Run> runs = new ArrayList<>();
        long bytes = 0;
        int first = 0;
        for (int i = 0; i < blocks.size(); i++) {
            Block block = blocks.get(i);
            bytes += block.plainBytes();
            if (bytes >= BYTES
                    || i + 1 == blocks.size()
                    || blocks.get(i + 1).firstOffset() != block.endOffset()) {
                long from = blocks.get(first).firstOffset();
                runs.add(
                        new Run(
                                queue,
                                object,
                                from,
                                block.endOffset(),
                                blocks.subList(first, i + 1)));
                first = i + 1;
                bytes = 0;
            }
        }
        return runs;
    }

    /** Index of the block that has an offset of this run. */
    int blockOf(long queueOffset) {
        int index = 0;
        while (blocks.get(index).endOffset() <= queueOffset) {
            index++;
        }
        return index;
    }

    /** Empty unless the block is in memory. */
    Optional<ByteBuffer> inMemory(int block) {
        return records.isDone() && !records.isCompletedExceptionally()
                ? records.join().get(block)
                : Optional.empty();
    }
}
