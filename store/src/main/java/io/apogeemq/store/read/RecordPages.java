package io.apogeemq.store.read;

import io.apogeemq.store.commitlog.RecordProbe;
import io.apogeemq.store.file.MappedFile;

/**
 * Finds out whether the records of one read are in memory, and fetches them if they are not. The files are leased.
 *
 * <p>Threads: confined to one read.
 */
final class RecordPages {
    /** The kernel looks this much up in about the time of one system call. */
    private static final int MAX_ASKED_GAP_BYTES = 64 * 1024;

    private static final int MAX_ASKED_BYTES = 4 << 20;

    /** All of a usual record. */
    private static final int MAX_HEAD_BYTES = 64 * 1024;

    private final ColdRead coldRead;
    private final ReadAhead readAhead;
    private final long recentFrom;

    // All places are physical offsets.
    private int expectedRecords;
    private long expectedEnd;
    private long cachedFrom;
    private long cachedTo;
    private long firstFetched;
    private long fetchedEnd;
    private int fetchedPlaces; // contiguous records are one place
    private long loadedEnd;

    RecordPages(ColdRead coldRead, ReadAhead readAhead) {
        this.coldRead = coldRead;
        this.readAhead = readAhead;
        this.recentFrom = coldRead.recentFrom();
    }

    /** Announces the next records, so that one system call can answer for all of them. */
    void expect(int records, long end) {
        expectedRecords = records;
        expectedEnd = end;
    }

    /** Hot: one comparison for a recent record. After a fetch, the kernel is not asked again. */
    boolean areInMemory(MappedFile file, long from, long to) {
        if (from >= recentFrom || (from >= cachedFrom && to <= cachedTo)) {
            return true;
        }
        if (fetchedPlaces > 0) {
            return false;
        }
        long end = Math.min(Math.min(expectedEnd, file.endOffset()), from + MAX_ASKED_BYTES);
        if (end > to
                && expectedEnd - from <= (long) expectedRecords * MAX_ASKED_GAP_BYTES
                && coldRead.isCached(file, from, end)) {
            cachedFrom = from;
            cachedTo = end;
            return true;
        }
        expectedRecords = 0; // what is missing may lie between the records
        return coldRead.isCached(file, from, to);
    }

    /**
     * Brings the beginning of a record into memory; false if it can't be read.
     *
     * @param length as its entry has it, which may be damaged
     */
    boolean fetchHead(RecordProbe probe, MappedFile file, long physicalOffset, int length) {
        if (fetchedPlaces == 0) {
            firstFetched = physicalOffset;
        }
        fetchedPlaces += fetchedPlaces > 0 && physicalOffset == fetchedEnd ? 0 : 1;
        fetchedEnd = physicalOffset + length;
        if (physicalOffset >= loadedEnd
                && ReadAhead.isDense(fetchedPlaces, physicalOffset - firstFetched)) {
            loadedEnd = readAhead.load(file, physicalOffset);
        }
        int position = (int) (physicalOffset - file.firstOffset());
        return probe.canRead(file, position, Math.min(length, MAX_HEAD_BYTES));
    }
}
