package io.apogeemq.store.index;

import static io.apogeemq.store.index.IndexSize.ENTRY_BYTES;
import static io.apogeemq.store.index.IndexSize.SLOT_BYTES;
import static io.apogeemq.store.index.LinkBatch.PIECE_SLOTS;

import io.apogeemq.store.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The slots and links of one index file. Entries are linked many at a time, in one pass over the
 * slots, so the slots need no memory. A search goes through the unlinked entries one by one.
 *
 * <p>Entry 1 never has an older one. Until the file is sealed or closed, its link holds a note for
 * the start after a crash: minus the number of the first unlinked entry, or {@link #UNKNOWN}.
 *
 * <p>Threads: changed by the opening thread, then by the checkpoint thread, under {@code this}. A
 * search holds that lock while it reads its slot.
 */
final class IndexChains {

    /** The link of an entry that is in no chain yet. */
    static final int UNLINKED = -1;

    /** Instead of the first unlinked entry: the slots may hold anything. */
    static final int UNKNOWN = 0;

    /** Linking an entry costs about as much as passing it in so many searches. */
    private static final int SEARCHES_PER_LINK = 32;

    private final StoreFile file;
    private final IndexSize size;
    private final IndexEntries entries;
    private final AtomicLong passedBySearches = new AtomicLong();
    private int linkedBelow;
    private int slotsUsed;

    /** A search takes the entries from {@code linkedBelow} on, and then the chain of {@code newest}. */
    record Head(int linkedBelow, int newest) {}

    IndexChains(
            StoreFile file, IndexSize size, IndexEntries entries, int linkedBelow, int slotsUsed) {
        this.file = file;
        this.size = size;
        this.entries = entries;
        this.linkedBelow = linkedBelow;
        this.slotsUsed = slotsUsed;
    }

    /**
     * The first unlinked entry of a file that was not closed. RocketMQ and our earlier releases link
     * each entry at once without changing the note, so their traces make it {@link #UNKNOWN}.
     */
    static int afterCrash(StoreFile file, IndexSize size, IndexMark mark) throws IOException {
        int next = mark.nextEntry();
        int noted = mark.chainsForced() ? next : -entry(file, size, 1).getInt(IndexFile.OLDER);
        if (noted < 1 || noted > next || next == 1) {
            return UNKNOWN;
        }
        if (noted > 1) {
            int hash = entry(file, size, noted - 1).getInt(IndexFile.HASH);
            if (hash < 0 || slot(file, size, hash) != noted - 1) {
                return UNKNOWN;
            }
        }
        return isLinked(file, size, noted) || isLinked(file, size, next) ? UNKNOWN : noted;
    }

    private static boolean isLinked(StoreFile file, IndexSize size, int entry) throws IOException {
        ByteBuffer bytes = entry(file, size, entry);
        return bytes.getInt(IndexFile.OLDER) != UNLINKED
                && !bytes.equals(ByteBuffer.allocate(ENTRY_BYTES));
    }

    private static ByteBuffer entry(StoreFile file, IndexSize size, int entry) throws IOException {
        return IndexEntries.read(file, ByteBuffer.allocate(ENTRY_BYTES), size.entryAt(entry));
    }

    private static int slot(StoreFile file, IndexSize size, int hash) throws IOException {
        return IndexEntries.read(file, ByteBuffer.allocate(SLOT_BYTES), size.slotAt(hash)).getInt();
    }

    /** The first unlinked entry, or {@link #UNKNOWN}. */
    int linkedBelow() {
        return linkedBelow;
    }

    int slotsUsed() {
        return slotsUsed;
    }

    void writeNote(int firstUnlinked) throws IOException {
        writeInt(-firstUnlinked, size.entryAt(1) + IndexFile.OLDER);
    }

    private void writeInt(int value, int position) throws IOException {
        file.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, value), position);
    }

    synchronized Head head(StoreFile through, int hash) throws IOException {
        int newest = linkedBelow > 1 ? slot(through, size, hash) : 0;
        // Where the slot is impossible, the entries still have the answer.
        int below = newest >= 0 && newest < linkedBelow ? linkedBelow : 1;
        passedBySearches.addAndGet(entries.next() - below);
        return new Head(below, below == 1 ? 0 : newest);
    }

    // ---- linking

    /** Whether a pass over the slots is worth its cost. */
    boolean isDue(int next) {
        long waiting = passedBySearches.get() / SEARCHES_PER_LINK + next - linkedBelow;
        return linkedBelow == UNKNOWN || waiting >= worthAPass();
    }

    private int worthAPass() {
        return Math.max(8, size.slots() / 16);
    }

    /** Links the entries below a number, which must be written. After an error it begins anew. */
    void linkBelow(int end) throws IOException {
        if (linkedBelow == UNKNOWN) {
            clearSlots();
        }
        LinkBatch batch =
                new LinkBatch(file, size, Math.min(LinkBatch.MAX_ENTRIES, end - linkedBelow));
        while (linkedBelow < end) {
            link(batch, Math.min(end, linkedBelow + LinkBatch.MAX_ENTRIES));
        }
        passedBySearches.set(0);
    }

    private synchronized void clearSlots() throws IOException {
        ByteBuffer zeros = ByteBuffer.allocate(PIECE_SLOTS * SLOT_BYTES);
        ByteBuffer piece = ByteBuffer.allocate(zeros.capacity());
        for (int first = 0; first < size.slots(); first += PIECE_SLOTS) {
            LinkBatch.readPiece(file, size, first, piece);
            if (!piece.equals(zeros.clear().limit(piece.limit()))) { // a hole stays one
                file.write(zeros, size.slotAt(first));
            }
        }
        slotsUsed = 0;
        linkedBelow = 1;
    }

    private synchronized void link(LinkBatch batch, int to) throws IOException {
        int from = linkedBelow;
        linkedBelow = UNKNOWN;
        slotsUsed += batch.link(from, to);
        linkedBelow = to;
    }

    /** Takes a linked entry and all later ones out of their chains, unless linking anew is cheaper. */
    synchronized void unlinkFrom(int first) throws IOException {
        int end = linkedBelow;
        linkedBelow = UNKNOWN;
        if (end - first > worthAPass()) {
            return;
        }
        IndexEntries.Cursor cursor = entries.cursor(file, IndexEntries.SMALL_BLOCK);
        for (int entry = end - 1; entry >= first; entry--) {
            int hash = cursor.moveTo(entry).hash();
            int older = cursor.older();
            if (hash < 0 || older < 0 || older >= entry || slot(file, size, hash) != entry) {
                return;
            }
            writeInt(older, size.slotAt(hash));
            slotsUsed -= older == 0 ? 1 : 0;
        }
        linkedBelow = first;
    }
}
