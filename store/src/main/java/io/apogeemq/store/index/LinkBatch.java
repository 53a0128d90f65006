package io.apogeemq.store.index;

import static io.apogeemq.store.index.IndexSize.ENTRY_BYTES;
import static io.apogeemq.store.index.IndexSize.SLOT_BYTES;

import io.apogeemq.store.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Links many written entries in one pass over the slots. It sorts them by the piece of their slot,
 * swaps each with its slot, and writes the old values as links. Takes up to 4 MiB of heap.
 *
 * <p>Threads: confined to one.
 */
final class LinkBatch {

    // An entry's place in the batch and a slot's place in its piece share an int.
    private static final int ENTRY_BITS = 19;
    private static final int PIECE_BITS = Integer.SIZE - ENTRY_BITS;
    static final int MAX_ENTRIES = 1 << ENTRY_BITS;
    static final int PIECE_SLOTS = 1 << PIECE_BITS;

    private final StoreFile file;
    private final IndexSize size;
    private final int[] slots; // of each entry
    private final int[] sorted; // by piece: first entry and slot, then the link
    private final ByteBuffer block;
    private final ByteBuffer piece;

    LinkBatch(StoreFile file, IndexSize size, int capacity) {
        this.file = file;
        this.size = size;
        this.slots = new int[capacity];
        this.sorted = new int[capacity];
        this.block =
                ByteBuffer.allocate(Math.min(capacity, IndexEntries.LARGE_BLOCK) * ENTRY_BYTES);
        this.piece = ByteBuffer.allocate(Math.min(size.slots(), PIECE_SLOTS) * SLOT_BYTES);
    }

    /** Returns how many of their slots were empty before. */
    int link(int from, int to) throws IOException {
        for (int entry = from; entry < to; entry += IndexEntries.LARGE_BLOCK) {
            findSlots(entry, entry - from, readBlock(entry, to));
        }
        int[] starts = sort(to - from);
        int wereEmpty = 0;
        for (int i = 0; i < starts.length - 1; i++) {
            if (starts[i] < starts[i + 1]) {
                readPiece(file, size, i * PIECE_SLOTS, piece);
                wereEmpty += swap(from, starts[i], starts[i + 1]);
                file.write(piece, size.slotAt(i * PIECE_SLOTS));
            }
        }
        for (int entry = from; entry < to; entry += IndexEntries.LARGE_BLOCK) {
            if (setLinks(entry - from, readBlock(entry, to), starts)) {
                file.write(block, size.entryAt(entry));
            }
        }
        return wereEmpty;
    }

    static void readPiece(StoreFile file, IndexSize size, int firstSlot, ByteBuffer piece)
            throws IOException {
        piece.clear().limit(Math.min(PIECE_SLOTS, size.slots() - firstSlot) * SLOT_BYTES);
        IndexEntries.read(file, piece, size.slotAt(firstSlot));
    }

    private int readBlock(int entry, int end) throws IOException {
        int count = Math.min(IndexEntries.LARGE_BLOCK, end - entry);
        IndexEntries.read(file, block.clear().limit(count * ENTRY_BYTES), size.entryAt(entry));
        return count;
    }

    private void findSlots(int entry, int place, int count) throws DamagedIndex {
        long before = 0;
        for (int i = 0; i < count; i++) {
            int at = i * ENTRY_BYTES;
            int hash = block.getInt(at + IndexFile.HASH);
            long physicalOffset = block.getLong(at + IndexFile.PHYSICAL_OFFSET);
            if (hash < 0 || physicalOffset < before || block.getInt(at + IndexFile.SECONDS) < 0) {
                throw new DamagedIndex(entry + i);
            }
            before = physicalOffset;
            slots[place + i] = hash % size.slots();
        }
    }

    /** Returns where each piece begins, and where the last ends. */
    private int[] sort(int count) {
        int[] starts = new int[(size.slots() - 1) / PIECE_SLOTS + 2];
        for (int i = 0; i < count; i++) {
            starts[slots[i] >>> PIECE_BITS]++;
        }
        for (int i = 1; i < starts.length; i++) {
            starts[i] += starts[i - 1];
        }
        for (int i = count - 1; i >= 0; i--) {
            sorted[--starts[slots[i] >>> PIECE_BITS]] = (slots[i] << ENTRY_BITS) | i;
        }
        return starts;
    }

    private int swap(int firstEntry, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            int newest = piece.getInt((sorted[i] >>> ENTRY_BITS) * SLOT_BYTES);
            if (newest < 0 || newest >= firstEntry) {
                throw new IOException("an index slot is impossible, so all keys are linked again");
            }
        }
        int wereEmpty = 0;
        for (int i = from; i < to; i++) {
            int at = (sorted[i] >>> ENTRY_BITS) * SLOT_BYTES;
            int older = piece.getInt(at);
            piece.putInt(at, firstEntry + (sorted[i] & (MAX_ENTRIES - 1)));
            sorted[i] = older;
            wereEmpty += older == 0 ? 1 : 0;
        }
        return wereEmpty;
    }

    /** Returns whether the block has changed. */
    private boolean setLinks(int place, int count, int[] nextOfPiece) {
        int changed = 0;
        for (int i = 0; i < count; i++) {
            int at = i * ENTRY_BYTES + IndexFile.OLDER;
            int older = sorted[nextOfPiece[slots[place + i] >>> PIECE_BITS]++];
            changed |= block.getInt(at) ^ older;
            block.putInt(at, older);
        }
        return changed != 0;
    }
}
