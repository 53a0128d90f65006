package io.apogeemq.store.index;

import static io.apogeemq.store.index.IndexSize.ENTRY_BYTES;

import io.apogeemq.store.file.StoreFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The entries of one index file. The newest wait in a buffer, where readers see them too.
 *
 * <p>Threads: one appends; any writes the buffer out or reads it, under {@code this}.
 */
final class IndexEntries {

    /** For going through many entries. */
    static final int LARGE_BLOCK = 4096;

    /** For following a chain: about a page. */
    static final int SMALL_BLOCK = 128;

    private final StoreFile file;
    private final IndexSize size;
    private final AtomicInteger next; // publishes the buffer's content
    private ByteBuffer buffer = ByteBuffer.allocate(0); // replaced under this
    private int bufferFrom; // written by the appender, under this
    private int writtenBelow; // guarded by this

    IndexEntries(StoreFile file, IndexSize size, int next) {
        this.file = file;
        this.size = size;
        this.next = new AtomicInteger(next);
        this.bufferFrom = next;
        this.writtenBelow = next;
    }

    /** Number of the next entry. */
    int next() {
        return next.getAcquire();
    }

    /** Call before {@link #append}. Hot: one comparison, unless the buffer is full. */
    void makeRoom() throws IOException {
        if ((next.getPlain() - bufferFrom) * ENTRY_BYTES == buffer.capacity()) {
            emptyBuffer();
        }
    }

    private synchronized void emptyBuffer() throws IOException {
        bufferFrom = writeOut();
        if (buffer.capacity() == 0) {
            buffer = ByteBuffer.allocate(Math.min(LARGE_BLOCK, size.entries() / 2) * ENTRY_BYTES);
        }
    }

    /** Hot: no allocation, no lock. */
    void append(int hash, long physicalOffset, int seconds) {
        int entry = next.getPlain();
        int at = (entry - bufferFrom) * ENTRY_BYTES;
        buffer.putInt(at + IndexFile.HASH, hash);
        buffer.putLong(at + IndexFile.PHYSICAL_OFFSET, physicalOffset);
        buffer.putInt(at + IndexFile.SECONDS, seconds);
        buffer.putInt(at + IndexFile.OLDER, IndexChains.UNLINKED);
        next.setRelease(entry + 1);
    }

    /** Writes the waiting entries, and returns the number behind them. */
    synchronized int writeOut() throws IOException {
        int end = next();
        if (writtenBelow < end) {
            file.write(buffered(writtenBelow, end), size.entryAt(writtenBelow));
            writtenBelow = end;
            if (end == size.entries()) {
                buffer = ByteBuffer.allocate(0);
            }
        }
        return end;
    }

    private ByteBuffer buffered(int from, int to) {
        return buffer.slice((from - bufferFrom) * ENTRY_BYTES, (to - from) * ENTRY_BYTES);
    }

    /** Forgets an entry and all later ones. */
    synchronized void dropFrom(int entry) {
        next.set(entry);
        if (entry <= writtenBelow) {
            writtenBelow = entry;
            bufferFrom = entry;
        }
    }

    /** Fills a buffer from an index file. */
    static ByteBuffer read(StoreFile file, ByteBuffer target, int position) throws IOException {
        try {
            file.read(target, position);
            return target.rewind();
        } catch (ClosedChannelException interrupted) {
            throw interrupted;
        } catch (IOException e) {
            throw new DamagedIndex(e);
        }
    }

    /** @param through an open handle of this file */
    Cursor cursor(StoreFile through, int blockEntries) {
        return new Cursor(through, Math.min(blockEntries, next()));
    }

    /** Reads entries a block at a time; confined to one thread. */
    final class Cursor {
        private final StoreFile through;
        private final ByteBuffer block;
        private int from;
        private int to;
        private int at;

        private Cursor(StoreFile through, int blockEntries) {
            this.through = through;
            this.block = ByteBuffer.allocate(blockEntries * ENTRY_BYTES);
        }

        Cursor moveTo(int entry) throws IOException {
            if (entry < from || entry >= to) {
                load(entry);
            }
            at = (entry - from) * ENTRY_BYTES;
            return this;
        }

        private void load(int entry) throws IOException {
            int count = block.capacity() / ENTRY_BYTES;
            from = entry - entry % count;
            to = Math.min(from + count, next());
            int inFile;
            synchronized (IndexEntries.this) {
                inFile = Math.max(0, Math.min(to, writtenBelow) - from);
                if (from + inFile < to) {
                    block.position(inFile * ENTRY_BYTES).put(buffered(from + inFile, to));
                }
            }
            read(through, block.slice(0, inFile * ENTRY_BYTES), size.entryAt(from));
        }

        int hash() {
            return block.getInt(at + IndexFile.HASH);
        }

        long physicalOffset() {
            return block.getLong(at + IndexFile.PHYSICAL_OFFSET);
        }

        int seconds() {
            return block.getInt(at + IndexFile.SECONDS);
        }

        int older() {
            return block.getInt(at + IndexFile.OLDER);
        }
    }
}
