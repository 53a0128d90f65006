package io.apogeemq.store.archive;

import io.apogeemq.common.message.Compression;
import io.apogeemq.common.message.RecordLayout;
import io.apogeemq.store.append.BatchCheck;
import io.apogeemq.store.commitlog.RecordKeys;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.commitlog.RecordScanner.RecordCheck;
import io.apogeemq.store.time.Timeline;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Makes one object in memory from the records of a topic, which come by queue and then by offset.
 *
 * <p>Threads: confined to one.
 */
public final class ObjectBuilder {

    /** A block ends before the record that would make it larger. */
    private static final int BLOCK_BYTES = 256 << 10;

    /** The fastest of zstd's ordinary levels: archiving competes with sends for the CPU. */
    private static final int ZSTD_LEVEL = 1;

    /**
     * For blocks after one that hardly shrank, as with compressed or encrypted bodies. It takes a third of the
     * CPU time for them, and 2 % more space.
     */
    private static final int HASTY_LEVEL = -5;

    private static final double HARDLY_SHRUNK = 0.8;

    private final String topic;
    private final RecordScanner scanner = new RecordScanner();
    private final RecordKeys keys = new RecordKeys();
    private final Compression.ZstdFrames frames = new Compression.ZstdFrames();
    private final List<Block> blocks = new ArrayList<>();
    private final List<byte[]> stored = new ArrayList<>();
    private int[] keyHashes = new int[256];
    private int keyCount;
    private int level = ZSTD_LEVEL;
    private long plainBytes;
    private long messages;
    private OpenBlock open = new OpenBlock(new byte[BLOCK_BYTES]);

    private static final class OpenBlock {
        byte[] records;
        int length;
        int queueId;
        long firstOffset;
        long endOffset;
        long firstPhysicalOffset;
        long lastPhysicalOffset;
        long firstStoreTimestamp;
        long lastStoreTimestamp;

        OpenBlock(byte[] records) {
            this.records = records;
        }
    }

    public ObjectBuilder(String topic) {
        this.topic = topic;
    }

    /**
     * Adds the record at the position of a buffer, and moves the position behind it.
     *
     * @return false if there is no intact record of the topic; nothing has changed then
     */
    public boolean add(ByteBuffer records) {
        return add(records, Timeline.STRAIGHT);
    }

    /** The last time of a block is never too early, since expiry goes by it. */
    boolean add(ByteBuffer records, Timeline times) {
        int at = records.position();
        if (records.remaining() < RecordLayout.MIN_RECORD_BYTES) {
            return false;
        }
        long physicalOffset = records.getLong(at + RecordLayout.PHYSICAL_OFFSET);
        if (scanner.inspect(records, at, records.limit(), physicalOffset, true) != RecordCheck.VALID
                || !scanner.hasTopic(topic)) {
            return false;
        }
        int length = scanner.recordBytes();
        if (scanner.queueId() != open.queueId
                || scanner.queueOffset() != open.endOffset
                || times.hasStepBetween(open.lastPhysicalOffset, physicalOffset)
                || open.length + length > BLOCK_BYTES) {
            endBlock();
        }
        if (open.length == 0) {
            beginBlock(length);
        }
        records.get(open.records, open.length, length);
        open.length += length;
        open.endOffset = scanner.queueOffset() + scanner.messages();
        open.lastPhysicalOffset = physicalOffset;
        open.lastStoreTimestamp = times.latestTime(physicalOffset, scanner.storeTimestamp());
        plainBytes += length;
        messages += scanner.messages();
        addKeys();
        return true;
    }

    private void beginBlock(int firstRecordBytes) {
        if (firstRecordBytes > open.records.length) {
            open.records = new byte[firstRecordBytes];
        }
        open.queueId = scanner.queueId();
        open.firstOffset = scanner.queueOffset();
        open.firstPhysicalOffset = scanner.physicalOffset();
        open.firstStoreTimestamp = scanner.storeTimestamp();
    }

    private void addKeys() {
        keys.read(topic, scanner.propertiesArray(), 0, scanner.propertiesBytes(), BatchCheck.NONE);
        if (keyCount + keys.count() > keyHashes.length) {
            keyHashes = Arrays.copyOf(keyHashes, 2 * (keyCount + keys.count()));
        }
        for (int i = 0; i < keys.count(); i++) {
            keyHashes[keyCount++] = keys.hash(i);
        }
    }

    private void endBlock() {
        if (open.length == 0) {
            return;
        }
        byte[] bytes = frames.of(open.records, open.length, level);
        level = levelAfter(bytes.length);
        stored.add(bytes);
        blocks.add(
                new Block(
                        open.queueId,
                        open.firstOffset,
                        open.endOffset,
                        open.firstPhysicalOffset,
                        open.lastPhysicalOffset,
                        open.firstStoreTimestamp,
                        open.lastStoreTimestamp,
                        0, // not stored
                        bytes.length,
                        open.length,
                        IndexFormat.crcOf(bytes, 0, bytes.length)));
        open = new OpenBlock(open.records);
    }

    /** A small block says nothing about the bodies: it has few headers that resemble each other. */
    private int levelAfter(int storedBytes) {
        return open.length > BLOCK_BYTES / 2 && storedBytes > HARDLY_SHRUNK * open.length
                ? HASTY_LEVEL
                : ZSTD_LEVEL;
    }

    /** Size of the records so far. */
    public long plainBytes() {
        return plainBytes;
    }

    public long messages() {
        return messages;
    }

    /** Queue offset behind the record that was just added. */
    public long endOffset() {
        return open.endOffset;
    }

    /** The parts of the object, which must have a record. The first is its {@link ObjectIndex}. */
    public List<byte[]> finish(
            String name, String previous, String topicSettings, List<Long> nextOffsets) {
        endBlock();
        byte[] filter = KeyFilter.bitsOf(keyHashes, keyCount);
        int filterCrc = IndexFormat.crcOf(filter, 0, filter.length);
        var index =
                new ObjectIndex(
                        name,
                        previous,
                        topic,
                        topicSettings,
                        nextOffsets,
                        blocks,
                        filter.length,
                        filterCrc);
        List<byte[]> parts = new ArrayList<>(List.of(IndexFormat.write(index), filter));
        parts.addAll(stored);
        return parts;
    }
}
