package io.apogeemq.store.index;

import io.apogeemq.common.message.PropertyKeys;
import io.apogeemq.common.message.PropertyScanner;
import io.apogeemq.common.message.SysFlag;
import io.apogeemq.store.commitlog.KeyHash;
import io.apogeemq.store.commitlog.RecordScanner;
import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of an index file on disk, read with ordinary reads, for comparing every entry
 * with the log. Does not see entries added after it was opened.
 *
 * <p>Threads: confined to one.
 */
public final class IndexFileView implements AutoCloseable {

    private static final int BLOCK_ENTRIES = 4096;
    private static final byte[] UNIQUE_KEY =
            PropertyKeys.UNIQUE_KEY.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] KEYS = PropertyKeys.KEYS.getBytes(StandardCharsets.US_ASCII);
    private static final byte[] TAGS = PropertyKeys.TAGS.getBytes(StandardCharsets.US_ASCII);

    private final Path path;
    private final StoreFile file;
    private final IndexSize size;
    private final IndexHeader header;
    private final Optional<IndexMark> mark;
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_ENTRIES * IndexSize.ENTRY_BYTES);
    private int blockFrom = -1;

    private IndexFileView(
            Path path,
            StoreFile file,
            IndexSize size,
            IndexHeader header,
            Optional<IndexMark> mark) {
        this.path = path;
        this.file = file;
        this.size = size;
        this.header = header;
        this.mark = mark;
    }

    /** The index files of a directory, oldest first. */
    public static List<Path> paths(StoreFiles files, Path directory) throws IOException {
        List<Path> paths = new ArrayList<>();
        for (Path path : files.listFiles(directory)) {
            if (IndexLoader.isIndexName(path.getFileName().toString())) {
                paths.add(path);
            }
        }
        return paths;
    }

    /**
     * Opens a file; empty if its length or header is invalid.
     *
     * @param configured current index settings, as far as known
     */
    public static Optional<IndexFileView> open(StoreFiles files, Path path, IndexConfig configured)
            throws IOException {
        StoreFile file = files.open(path);
        boolean isTaken = false;
        try {
            IndexLoader loader =
                    new IndexLoader(
                            files,
                            path.getParent(),
                            configured.size(),
                            new LastStop(true, false, false, 0, 0, 0, false, 0),
                            offset -> -1,
                            LogReplay.ofNothing());
            ByteBuffer top = ByteBuffer.allocate(IndexSize.HEADER_BYTES);
            file.read(top, 0);
            IndexHeader header = IndexHeader.read(top);
            Optional<IndexSize> size = loader.sizeOf(file);
            if (size.isEmpty() && header.nextEntry() == 1) {
                isTaken = true; // an empty file does not tell its number of slots, and needs none
                return Optional.of(
                        new IndexFileView(
                                path, file, new IndexSize(1, 2), header, Optional.empty()));
            }
            if (size.isEmpty() || header.nextEntry() > size.get().entries()) {
                return Optional.empty();
            }
            Optional<IndexMark> mark = markOf(file, size.get());
            isTaken = true;
            return Optional.of(new IndexFileView(path, file, size.get(), header, mark));
        } finally {
            if (!isTaken) {
                file.close();
            }
        }
    }

    /** Before our first mark is written, the note of {@link IndexChains} shows that the file is not RocketMQ's. */
    private static Optional<IndexMark> markOf(StoreFile file, IndexSize size) throws IOException {
        ByteBuffer entries = ByteBuffer.allocate(2 * IndexSize.ENTRY_BYTES);
        file.read(entries, size.entryAt(0));
        boolean hasNote = entries.clear().getInt(IndexSize.ENTRY_BYTES + IndexFile.OLDER) < 0;
        return IndexMark.read(entries)
                .or(() -> hasNote ? Optional.of(new IndexMark(false, 1, 0)) : Optional.empty());
    }

    public Path path() {
        return path;
    }

    /** Number of the next entry; the first is 1. */
    public int nextEntry() {
        int counted = header.nextEntry();
        return mark.isPresent() ? Math.min(mark.get().nextEntry(), counted) : counted;
    }

    /** Every record below this offset is in this file or an older one, according to the file. */
    public long completeBelow() {
        // A checkpoint writes the header first, so it may describe entries that the mark lacks.
        boolean isHeaderValid = header.nextEntry() > 1 && header.nextEntry() == nextEntry();
        long byEntries = isHeaderValid ? header.endPhysicalOffset() : 0;
        return mark.map(m -> Math.max(m.completeBelow(), byEntries)).orElse(byEntries);
    }

    /** Whether slots and links are flushed, according to the file. */
    public boolean hasChains() {
        return mark.isEmpty() || mark.get().chainsForced();
    }

    /** Whether RocketMQ wrote the file: it also indexes tags, and may index a record twice. */
    public boolean isOfThePeer() {
        return mark.isEmpty();
    }

    public int slots() {
        return size.slots();
    }

    public int hash(int entry) throws IOException {
        return load(entry).getInt(at(entry) + IndexFile.HASH);
    }

    public long physicalOffset(int entry) throws IOException {
        return load(entry).getLong(at(entry) + IndexFile.PHYSICAL_OFFSET);
    }

    /** Number of the next older entry of the chain, 0 at its end. */
    public int older(int entry) throws IOException {
        return load(entry).getInt(at(entry) + IndexFile.OLDER);
    }

    /** Reads a part of the slot table. */
    public void readSlots(int from, int count, int[] target) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(count * IndexSize.SLOT_BYTES);
        file.read(bytes, IndexSize.HEADER_BYTES + (long) from * IndexSize.SLOT_BYTES);
        bytes.clear().asIntBuffer().get(target, 0, count);
    }

    private int at(int entry) {
        return (entry - blockFrom) * IndexSize.ENTRY_BYTES;
    }

    private ByteBuffer load(int entry) throws IOException {
        if (blockFrom < 0 || entry < blockFrom || entry >= blockFrom + BLOCK_ENTRIES) {
            block.clear();
            int most = Math.min(BLOCK_ENTRIES, size.entries() - entry);
            file.read(block.limit(most * IndexSize.ENTRY_BYTES), size.entryAt(entry));
            block.clear();
            blockFrom = entry;
        }
        return block;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }

    // ---- expected entries

    /** Hashes of a record's keys in index order: unique key, then the others. */
    public static int[] hashesOf(String topic, RecordScanner record) {
        if ((record.sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_MASK) {
            return new int[0]; // rolled back
        }
        List<Integer> hashes = new ArrayList<>();
        valueOf(record, UNIQUE_KEY).ifPresent(key -> hashes.add(KeyHash.of(topic, key)));
        valueOf(record, KEYS)
                .ifPresent(
                        keys -> {
                            for (String key : keys.split(" ", -1)) {
                                if (!key.isEmpty()) {
                                    hashes.add(KeyHash.of(topic, key));
                                }
                            }
                        });
        return hashes.stream().mapToInt(Integer::intValue).toArray();
    }

    /**
     * The hash under which newer versions of RocketMQ index the tag of a record; -1 if it has none.
     */
    public static int tagHashOf(String topic, RecordScanner record) {
        return valueOf(record, TAGS).map(tag -> KeyHash.of(topic, "T#" + tag)).orElse(-1);
    }

    private static Optional<String> valueOf(RecordScanner record, byte[] name) {
        byte[] text = record.propertiesArray();
        long found = PropertyScanner.find(text, 0, record.propertiesBytes(), name);
        return found == PropertyScanner.NOT_FOUND
                ? Optional.empty()
                : Optional.of(
                        new String(
                                text,
                                PropertyScanner.position(found),
                                PropertyScanner.length(found),
                                StandardCharsets.UTF_8));
    }
}
