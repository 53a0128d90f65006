package io.apogeemq.store.index;

import io.apogeemq.store.dispatch.LastStop;
import io.apogeemq.store.dispatch.LogReplay;
import io.apogeemq.store.file.StoreFile;
import io.apogeemq.store.file.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the valid index files. The first invalid one and all newer ones are deleted and rebuilt
 * from the log.
 *
 * <pre>
 * after             a file with our mark                    a file of the peer
 *   a clean stop    as its header says                      as its header says
 *   a crash         the entries the mark counts             only if the checkpoint's time covers it
 * </pre>
 *
 * <p>Threads: the opening thread.
 */
final class IndexLoader {

    private static final Logger log = LoggerFactory.getLogger(IndexLoader.class);
    private static final int NAME_DIGITS = 17;
    private static final int MARK_SEARCH_BYTES = IndexSize.ENTRY_BYTES << 12;
    private static final int ENTRIES_CHECKED = 64;
    private static final int MAX_BYTES_WITHOUT_KEYS = 16 << 20;

    private final StoreFiles files;
    private final Path directory;
    private final IndexSize configured;
    private final LastStop stop;
    private final LongUnaryOperator storeTimes;
    private final LogReplay replay;
    private long completeBelow; // by the files loaded so far
    private boolean isOfThisLog;
    private IndexSize otherSize; // of the last file that had not the configured one, or null

    /**
     * The loaded files.
     *
     * @param completeBelow every record below is in the files
     * @param wasDamaged whether a file was missing or invalid, and no crash explains that
     */
    record Loaded(List<IndexFile> files, long completeBelow, boolean wasDamaged) {}

    /**
     * The valid part of a file.
     *
     * @param hasChains whether it was sealed or closed, so that no entry is missing or unlinked
     */
    record ValidPart(
            IndexHeader header,
            boolean hasMark,
            boolean hasChains,
            int linkedBelow,
            long completeBelow) {}

    /**
     * @param storeTimes store time of the record at a physical offset, negative if unknown
     * @param replay to check for keys between two files
     */
    IndexLoader(
            StoreFiles files,
            Path directory,
            IndexSize configured,
            LastStop stop,
            LongUnaryOperator storeTimes,
            LogReplay replay) {
        this.files = files;
        this.directory = directory;
        this.configured = configured;
        this.stop = stop;
        this.storeTimes = storeTimes;
        this.replay = replay;
    }

    static boolean isIndexName(String name) {
        return name.length() == NAME_DIGITS && name.chars().allMatch(c -> c >= '0' && c <= '9');
    }

    Loaded load() throws IOException {
        List<Path> paths = new ArrayList<>();
        for (Path path : files.listFiles(directory)) {
            if (isIndexName(path.getFileName().toString())) {
                paths.add(path);
            } else {
                log.warn("not an index file, ignored file={}", path);
            }
        }
        List<IndexFile> loaded = new ArrayList<>();
        isOfThisLog = paths.size() > 1 && beginsInTheLog(paths.get(paths.size() - 1));
        boolean hasRemoved = false;
        for (int i = 0; i < paths.size(); i++) {
            StoreFile file = files.open(paths.get(i));
            boolean isTaken = false;
            boolean hasChains = false;
            if (isUnused(file)) {
                file.close();
                files.delete(paths.get(i));
                continue;
            }
            try {
                Optional<IndexSize> size = sizeOf(file);
                Optional<ValidPart> valid =
                        size.isEmpty()
                                ? Optional.empty()
                                : validate(file, paths.get(i), size.get(), lastEnd(loaded));
                if (valid.isPresent()) {
                    hasChains = valid.get().hasChains();
                    loaded.add(IndexFile.open(file, paths.get(i), size.get(), valid.get()));
                    completeBelow = Math.max(completeBelow, valid.get().completeBelow());
                    isTaken = true;
                }
            } finally {
                if (!isTaken) {
                    file.close();
                }
            }
            if (!hasChains) {
                // Entries may be missing at its end, before the next file.
                List<Path> invalid = paths.subList(isTaken ? i + 1 : i, paths.size());
                remove(invalid);
                hasRemoved = !invalid.isEmpty();
                break;
            }
        }
        // A crash may leave files unfinished, and a power cut may lose the newest one.
        boolean isExcused = stop.crashed() && (stop.mayHaveLost() || loaded.size() < paths.size());
        boolean isMissing = !isExcused && !hasRemoved && lacksNewestFile(loaded);
        if (isMissing) {
            log.warn("index file is missing, rebuilding it from the log directory={}", directory);
        }
        return new Loaded(loaded, completeBelow, isMissing || (hasRemoved && !isExcused));
    }

    private boolean beginsInTheLog(Path path) throws IOException {
        try (StoreFile file = files.openToRead(path)) {
            IndexHeader header = IndexHeader.read(bytes(file, 0, IndexSize.HEADER_BYTES));
            return header.nextEntry() > 1
                    && header.beginPhysicalOffset() >= 0
                    && storeTimes.applyAsLong(header.beginPhysicalOffset())
                            == header.beginTimestamp();
        }
    }

    /** Whether keys were dispatched for which the loaded files have no room. */
    private boolean lacksNewestFile(List<IndexFile> loaded) {
        return (loaded.isEmpty() || loaded.get(loaded.size() - 1).isFull())
                && stop.isOurs()
                && !joins(lastEnd(loaded), stop.writtenBelow());
    }

    /** Whether the file was created but never used: its number of slots does not matter. */
    private boolean isUnused(StoreFile file) throws IOException {
        if (file.length() != configured.fileBytes()) {
            return false;
        }
        ByteBuffer header = bytes(file, 0, IndexSize.HEADER_BYTES);
        ByteBuffer mark = bytes(file, configured.entryAt(0), IndexSize.ENTRY_BYTES);
        return IndexHeader.read(header).nextEntry() == 1 && IndexMark.read(mark).isEmpty();
    }

    private static long lastEnd(List<IndexFile> loaded) {
        return loaded.isEmpty() ? -1 : loaded.get(loaded.size() - 1).endPhysicalOffset();
    }

    private void remove(List<Path> paths) throws IOException {
        if (paths.isEmpty()) {
            return;
        }
        for (Path path : paths) {
            log.warn("index file is invalid, rebuilding it from the log file={}", path);
            files.delete(path);
        }
        files.forceDirectory(directory);
    }

    // ---- the valid part of a file

    private Optional<ValidPart> validate(StoreFile file, Path path, IndexSize size, long endBefore)
            throws IOException {
        IndexHeader header = IndexHeader.read(bytes(file, 0, IndexSize.HEADER_BYTES));
        Optional<IndexMark> mark =
                IndexMark.read(bytes(file, size.entryAt(0), IndexSize.ENTRY_BYTES));
        int next = header.nextEntry();
        if (mark.isEmpty() && stop.crashed() && header.endTimestamp() > stop.indexTimestamp()) {
            return Optional.empty();
        }
        if (mark.isPresent()) {
            if (mark.get().nextEntry() > next) {
                return Optional.empty();
            }
            next = stop.crashed() ? mark.get().nextEntry() : next;
        }
        if (next > size.entries()) {
            return Optional.empty();
        }
        IndexHeader valid =
                next < header.nextEntry() ? truncated(file, size, header, next) : header;
        if (!isSound(file, size, valid, endBefore)) {
            log.warn("index file has a damaged header file={}", path);
            return Optional.empty();
        }
        if (next > 1 && !joins(endBefore, valid.beginPhysicalOffset())) {
            log.warn("index file before this one is missing or outdated file={}", path);
            return Optional.empty();
        }
        boolean hasChains = hasChains(mark, size, next);
        int linkedBelow = hasChains ? next : IndexChains.afterCrash(file, size, mark.orElseThrow());
        return Optional.of(
                new ValidPart(
                        valid, mark.isPresent(), hasChains, linkedBelow, complete(mark, valid)));
    }

    /**
     * Whether no keys are missing between two files. Nearly every record has a key, so the first
     * one read decides; if none is found within the limit, the files are accepted.
     */
    private boolean joins(long endBefore, long begin) {
        long at = Math.max(completeBelow, stop.logMinOffset());
        long searchedBelow = Math.min(begin, at + MAX_BYTES_WITHOUT_KEYS);
        while (at < searchedBelow) {
            boolean hasKeys =
                    replay.read(at, begin)
                            && at != endBefore // its other keys may be in the next file
                            && !replay.record().isRolledBack()
                            && replay.record().keys().count() > 0;
            if (hasKeys) {
                return false;
            }
            at = replay.next();
        }
        return true;
    }

    /** Whether all is linked: after a crash, only in a file that was full and flushed. */
    private boolean hasChains(Optional<IndexMark> mark, IndexSize size, int next) {
        if (mark.isEmpty()) {
            return true;
        }
        boolean wereForced = mark.get().chainsForced() && mark.get().nextEntry() == next;
        return wereForced && (!stop.crashed() || next == size.entries());
    }

    private static long complete(Optional<IndexMark> mark, IndexHeader header) {
        long byEntries = header.nextEntry() == 1 ? 0 : header.endPhysicalOffset();
        return mark.map(m -> Math.max(m.completeBelow(), byEntries)).orElse(byEntries);
    }

    private static IndexHeader truncated(
            StoreFile file, IndexSize size, IndexHeader header, int next) throws IOException {
        if (next == 1) {
            return IndexHeader.EMPTY;
        }
        ByteBuffer last = bytes(file, size.entryAt(next - 1), IndexSize.ENTRY_BYTES);
        long seconds = last.getInt(IndexFile.SECONDS);
        return new IndexHeader(
                header.beginTimestamp(),
                header.beginTimestamp() + 1000 * seconds + 999,
                header.beginPhysicalOffset(),
                last.getLong(IndexFile.PHYSICAL_OFFSET),
                header.slotsUsed(),
                next);
    }

    private boolean isSound(StoreFile file, IndexSize size, IndexHeader header, long endBefore)
            throws IOException {
        if (header.nextEntry() == 1) {
            return true;
        }
        ByteBuffer first = bytes(file, size.entryAt(1), IndexSize.ENTRY_BYTES);
        ByteBuffer last = bytes(file, size.entryAt(header.nextEntry() - 1), IndexSize.ENTRY_BYTES);
        long begin = header.beginPhysicalOffset();
        long end = header.endPhysicalOffset();
        return first.getLong(IndexFile.PHYSICAL_OFFSET) == begin
                && last.getLong(IndexFile.PHYSICAL_OFFSET) == end
                && first.getInt(IndexFile.HASH) >= 0
                && last.getInt(IndexFile.HASH) >= 0
                && begin >= Math.max(0, endBefore)
                && begin <= end
                && ((isOfThisLog && timesAgree(header, last))
                        || isStoreTime(begin, header.beginTimestamp()));
    }

    /** Saves a read of the log for each old file. */
    private static boolean timesAgree(IndexHeader header, ByteBuffer last) {
        long seconds = (header.endTimestamp() - header.beginTimestamp()) / 1000;
        return header.beginTimestamp() > 0 && seconds == last.getInt(IndexFile.SECONDS);
    }

    private boolean isStoreTime(long physicalOffset, long timestamp) {
        long stored = storeTimes.applyAsLong(physicalOffset);
        return stored < 0 || stored == timestamp;
    }

    // ---- number of slots and entries

    /** The configured number of slots and entries if the length fits it, or else what the content shows. */
    Optional<IndexSize> sizeOf(StoreFile file) throws IOException {
        long length = file.length();
        if (length == configured.fileBytes()) {
            return Optional.of(configured);
        }
        if (length < IndexSize.fileBytes(1, 2) || length > Integer.MAX_VALUE) {
            return Optional.empty();
        }
        if (otherSize != null
                && otherSize.fileBytes() == length
                && IndexMark.read(bytes(file, otherSize.entryAt(0), IndexSize.ENTRY_BYTES))
                        .isPresent()) {
            return Optional.of(otherSize); // the search would read all slots
        }
        Optional<IndexSize> found = byContent(file, length);
        otherSize = found.orElse(otherSize);
        found.ifPresent(
                size -> log.debug("index file has a different size than configured size={}", size));
        return found;
    }

    /** Finds the number of slots by our mark, which follows them, or by the place of the last entry. */
    private static Optional<IndexSize> byContent(StoreFile file, long length) throws IOException {
        if (length % IndexSize.SLOT_BYTES != 0) {
            return Optional.empty();
        }
        IndexHeader header = IndexHeader.read(bytes(file, 0, IndexSize.HEADER_BYTES));
        long usedBytes = (header.nextEntry() - 1L) * IndexSize.ENTRY_BYTES;
        // Either is a whole number of entries before the end.
        long first = length % IndexSize.ENTRY_BYTES;
        while (first < IndexSize.HEADER_BYTES) {
            first += IndexSize.ENTRY_BYTES;
        }
        for (long from = first; from < length; from += MARK_SEARCH_BYTES) {
            ByteBuffer block = bytes(file, from, (int) Math.min(MARK_SEARCH_BYTES, length - from));
            for (int i = 0; i < block.limit(); i += IndexSize.ENTRY_BYTES) {
                if (IndexMark.read(block.slice(i, IndexSize.ENTRY_BYTES)).isPresent()) {
                    return Optional.of(withEntriesAt(from + i, length));
                }
                boolean mayBeLast =
                        block.getLong(i + IndexFile.PHYSICAL_OFFSET) == header.endPhysicalOffset()
                                && block.getInt(i + IndexFile.HASH) > 0
                                && from + i - usedBytes > IndexSize.HEADER_BYTES;
                if (mayBeLast) {
                    IndexSize size = withEntriesAt(from + i - usedBytes, length);
                    int slotAt = size.slotAt(block.getInt(i + IndexFile.HASH));
                    if (bytes(file, slotAt, IndexSize.SLOT_BYTES).getInt() == header.nextEntry() - 1
                            && fits(file, size)) {
                        return Optional.of(size);
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static IndexSize withEntriesAt(long position, long length) {
        return new IndexSize(
                (int) ((position - IndexSize.HEADER_BYTES) / IndexSize.SLOT_BYTES),
                (int) ((length - position) / IndexSize.ENTRY_BYTES));
    }

    /** Whether the first entries are valid with this number of slots. */
    private static boolean fits(StoreFile file, IndexSize size) throws IOException {
        IndexHeader header = IndexHeader.read(bytes(file, 0, IndexSize.HEADER_BYTES));
        if (header.nextEntry() > size.entries()) {
            return false;
        }
        long before = header.beginPhysicalOffset();
        int end = Math.min(header.nextEntry(), ENTRIES_CHECKED);
        for (int entry = 1; entry < end; entry++) {
            ByteBuffer bytes = bytes(file, size.entryAt(entry), IndexSize.ENTRY_BYTES);
            long physicalOffset = bytes.getLong(IndexFile.PHYSICAL_OFFSET);
            int older = bytes.getInt(IndexFile.OLDER);
            boolean isEntry =
                    bytes.getInt(IndexFile.HASH) >= 0
                            && physicalOffset >= before
                            && physicalOffset <= header.endPhysicalOffset()
                            && bytes.getInt(IndexFile.SECONDS) >= 0
                            && older >= 0
                            && older < entry
                            && (entry > 1 || physicalOffset == before);
            if (!isEntry) {
                return false;
            }
            before = physicalOffset;
        }
        return header.nextEntry() > 1;
    }

    private static ByteBuffer bytes(StoreFile file, long at, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        file.read(bytes, at);
        return bytes.clear();
    }
}
