package io.apogeemq.store.index;

import io.apogeemq.store.file.ForceFailed;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One index file: a hash table whose slots point to chains of entries, newest first.
 *
 * <pre>
 * header     40 bytes       {@link IndexHeader}
 * slots      4 bytes each   number of the newest entry whose hash leads here, 0: none
 * entries    20 bytes each, big-endian; number 0 holds our {@link IndexMark}
 *   0  int32  hash of topic#key, not negative
 *   4  int64  physical offset of the record
 *  12  int32  whole seconds from the store time of the first entry to that of this one, not negative
 *  16  int32  number of the next older entry of the chain, 0: none
 * </pre>
 *
 * Source: store spec, "IndexFile".
 *
 * <p>The file is not mapped, because a page fault on a hung disk would stop the whole JVM. A
 * checkpoint flushes the new entries, then the header and the mark that count them. It links them
 * when {@link IndexChains} finds that worth while, and when the file is full or closed.
 *
 * <p>Threads: written by one thread; searched by any; flushed by the checkpoint thread, with a
 * lease.
 */
final class IndexFile {

    private static final Logger log = LoggerFactory.getLogger(IndexFile.class);
    static final int HASH = 0;
    static final int PHYSICAL_OFFSET = 4;
    static final int SECONDS = 12;
    static final int OLDER = 16;

    private final Path path;
    private final IndexSize size;
    private final StoreFile file;
    private final IndexEntries entries;
    private final IndexChains chains;
    private final AtomicInteger leases = new AtomicInteger(1); // 1 for the owner

    // written by: the writing thread
    private volatile long beginTimestamp;
    private volatile long beginPhysicalOffset;
    private long endTimestamp; // published by the number of entries
    private long endPhysicalOffset; // the same

    // written by: the checkpoint thread, or by an opening one before
    private volatile boolean isSealed;
    private boolean isNameForced;
    private boolean isMarkCurrent;
    private int forcedEntries;
    private long forcedBelow;

    private IndexFile(
            Path path, IndexSize size, StoreFile file, IndexHeader header, int linkedBelow) {
        this.path = path;
        this.size = size;
        this.file = file;
        this.entries = new IndexEntries(file, size, header.nextEntry());
        this.chains = new IndexChains(file, size, entries, linkedBelow, header.slotsUsed());
        this.beginTimestamp = header.beginTimestamp();
        this.beginPhysicalOffset = header.beginPhysicalOffset();
        this.endTimestamp = header.endTimestamp();
        this.endPhysicalOffset = header.endPhysicalOffset();
        this.forcedEntries = header.nextEntry();
    }

    /** Creates an empty file; its name is durable after the first {@link #force}. */
    static IndexFile create(StoreFiles files, Path path, IndexSize size) throws IOException {
        StoreFile file = files.create(path);
        try {
            file.setLength(size.fileBytes());
            return new IndexFile(path, size, file, IndexHeader.EMPTY, 1);
        } catch (IOException e) {
            file.close();
            files.delete(path);
            throw e;
        }
    }

    /** Opens a file of the right length. */
    static IndexFile open(StoreFile file, Path path, IndexSize size, IndexLoader.ValidPart valid) {
        IndexFile opened = new IndexFile(path, size, file, valid.header(), valid.linkedBelow());
        opened.isNameForced = true;
        opened.forcedBelow = valid.completeBelow();
        opened.isSealed = valid.hasChains() && opened.isFull();
        opened.isMarkCurrent = opened.isSealed && valid.hasMark();
        return opened;
    }

    Path path() {
        return path;
    }

    // ---- writing

    boolean isFull() {
        return nextEntry() >= size.entries();
    }

    /**
     * Adds an entry. Hot: no allocation, and one write for thousands of entries.
     *
     * @throws IOException if the entries before it can't be written; nothing has changed then
     */
    void put(int hash, long physicalOffset, long storeTimestamp) throws IOException {
        entries.makeRoom();
        if (isEmpty()) {
            beginTimestamp = storeTimestamp;
            beginPhysicalOffset = physicalOffset;
        }
        endTimestamp = storeTimestamp;
        endPhysicalOffset = physicalOffset;
        entries.append(hash, physicalOffset, secondsSinceBegin(storeTimestamp));
    }

    private int secondsSinceBegin(long storeTimestamp) {
        long seconds = (storeTimestamp - beginTimestamp) / 1000;
        return seconds <= 0 ? 0 : (int) Math.min(seconds, Integer.MAX_VALUE);
    }

    /** Durably drops all entries that point to an offset or behind. Needs no room on the disk. */
    void truncate(long logEnd) throws IOException {
        IndexEntries.Cursor cursor = entries.cursor(file, IndexEntries.SMALL_BLOCK);
        int next = nextEntry();
        while (next > 1 && cursor.moveTo(next - 1).physicalOffset() >= logEnd) {
            next--;
        }
        if (next < nextEntry()) {
            if (next < chains.linkedBelow()) {
                distrustChains();
                chains.unlinkFrom(next);
            }
            endTimestamp = earliest(cursor) + 999;
            endPhysicalOffset = cursor.physicalOffset();
            entries.dropFrom(next);
            isSealed = false;
        }
        int uncounted = forcedEntries - next;
        if (uncounted > 0 || logEnd < forcedBelow) {
            flush();
            // The mark first: one that counts more than the header is taken for damage.
            writeMark(Math.min(next, forcedEntries), Math.min(logEnd, forcedBelow), isSealed);
        }
        if (uncounted > 0) {
            writeHeader(next, false);
            // A linked entry behind the end would look like another writer's.
            int cleared = Math.min(uncounted, IndexEntries.LARGE_BLOCK);
            file.write(ByteBuffer.allocate(cleared * IndexSize.ENTRY_BYTES), size.entryAt(next));
        }
    }

    // ---- durability

    /**
     * Flushes all current entries, then the header and the mark; a full file is sealed.
     *
     * @param completeBelow every record below is in this file or in an older, flushed one
     * @param whole whether to link all entries, as RocketMQ expects after a clean stop
     * @throws IOException the call can be repeated, except after {@link ForceFailed} and {@link DamagedIndex}
     */
    void force(StoreFiles files, long completeBelow, boolean whole) throws IOException {
        if (isSealed) {
            // Records without keys may follow, and no start should read them again.
            if (isMarkCurrent && completeBelow > forcedBelow) {
                writeMark(forcedEntries, completeBelow, true);
            }
            return;
        }
        int next = entries.writeOut();
        boolean all = whole || next == size.entries();
        boolean links = chains.linkedBelow() < next && (all || chains.isDue(next));
        boolean hasChanged = links || next != forcedEntries;
        if (!all && !hasChanged && isMarkCurrent && completeBelow == forcedBelow) {
            return;
        }
        if (!isNameForced) {
            flush();
            files.forceDirectory(path.toAbsolutePath().getParent());
            isNameForced = true;
        }
        isMarkCurrent = false;
        if (links) {
            distrustChains();
            chains.linkBelow(next);
        }
        flush();
        writeHeader(next, all);
        writeMark(next, completeBelow, all);
        isMarkCurrent = true;
        isSealed = next == size.entries();
    }

    /** Call before slots change: a crash may leave any part of that change. */
    private void distrustChains() throws IOException {
        chains.writeNote(IndexChains.UNKNOWN);
        writeMark(forcedEntries, forcedBelow, false);
    }

    private void writeHeader(int next, boolean isFinal) throws IOException {
        IndexHeader header = IndexHeader.EMPTY;
        if (next > 1) {
            long last = entries.cursor(file, 1).moveTo(next - 1).physicalOffset();
            header =
                    new IndexHeader(
                            beginTimestamp,
                            endTimestamp,
                            beginPhysicalOffset,
                            last,
                            chains.slotsUsed(),
                            next);
            chains.writeNote(isFinal ? IndexChains.UNKNOWN : chains.linkedBelow());
        }
        file.write(header.toBytes(), 0);
        flush();
    }

    private void writeMark(int next, long completeBelow, boolean chainsForced) throws IOException {
        file.write(new IndexMark(chainsForced, next, completeBelow).toBytes(), size.entryAt(0));
        flush();
        forcedEntries = next;
        forcedBelow = completeBelow;
    }

    private void flush() throws ForceFailed {
        try {
            file.force();
        } catch (IOException e) {
            throw new ForceFailed("index file '" + path + "' could not be flushed", e);
        }
    }

    /** Whether the file is full and flushed: only its mark may still change. */
    boolean isSealed() {
        return isSealed;
    }

    // ---- reading

    IndexEntries entries() {
        return entries;
    }

    IndexChains chains() {
        return chains;
    }

    /** Number of the next entry. */
    int nextEntry() {
        return entries.next();
    }

    boolean isEmpty() {
        return nextEntry() == 1;
    }

    long beginTimestamp() {
        return beginTimestamp;
    }

    /** Store time of the newest entry, at most a second too late; 0 without one. */
    long endTimestamp() {
        return nextEntry() == 1 ? 0 : endTimestamp;
    }

    /** Physical offset of the first entry, -1 without one. */
    long beginPhysicalOffset() {
        return nextEntry() == 1 ? -1 : beginPhysicalOffset;
    }

    /** Physical offset of the newest entry, -1 without one. */
    long endPhysicalOffset() {
        return nextEntry() == 1 ? -1 : endPhysicalOffset;
    }

    /** Lower bound of an entry's store time, which is less than a second later. */
    long earliest(IndexEntries.Cursor entry) {
        return beginTimestamp + 1000L * entry.seconds();
    }

    /** Whether two hashes share a slot. */
    boolean isSameChain(int hash, int other) {
        return other >= 0 && hash % size.slots() == other % size.slots();
    }

    /** Takes a lease; if true, the file stays open until {@link #release}. */
    boolean tryLease() {
        while (true) {
            int n = leases.get();
            if (n == 0) {
                return false;
            }
            if (leases.compareAndSet(n, n + 1)) {
                return true;
            }
        }
    }

    /** Returns a lease; the last one closes the file. */
    void release() {
        if (leases.decrementAndGet() == 0) {
            try {
                file.close();
            } catch (IOException e) {
                log.warn("index file could not be closed file={}", path, e);
            }
        }
    }

    /** Hashes of the entries of one record at the end of the file, newest first. */
    int[] hashesAtEnd(long physicalOffset) throws IOException {
        if (endPhysicalOffset() != physicalOffset) {
            return new int[0];
        }
        IndexEntries.Cursor cursor = entries.cursor(file, IndexEntries.SMALL_BLOCK);
        IntStream.Builder hashes = IntStream.builder();
        int entry = nextEntry() - 1;
        while (entry >= 1 && cursor.moveTo(entry--).physicalOffset() == physicalOffset) {
            hashes.add(cursor.hash());
        }
        return hashes.build().toArray();
    }
}
